/**
 * Changes the engine of a running cluster. The nodes agree by files in the tree: {@link
 * org.jpmxcfs.fuse.cluster.switchover.Switchover} asks all of them to prepare, and decides.
 */
package org.jpmxcfs.fuse.cluster.switchover;
