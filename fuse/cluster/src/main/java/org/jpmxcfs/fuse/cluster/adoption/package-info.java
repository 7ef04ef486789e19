/** Brings the guests that a node had before it joined its cluster into the cluster's tree. */
package org.jpmxcfs.fuse.cluster.adoption;
