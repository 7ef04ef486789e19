/**
 * The order of a node's changes: {@link Ordering}, and the engine of a node that serves alone. One
 * package below it for each cluster engine.
 */
package org.jpmxcfs.fuse.cluster.ordering;
