/** Judges whether a node is well, for {@code jpmxcfs health} and the web UI alike. */
package org.jpmxcfs.fuse.health;
