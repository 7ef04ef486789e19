/**
 * How a node is doing, as one typed value: {@link NodeStatus}. A node fills it in, in one place;
 * commands, metrics, pages and the file {@code .jpmxcfs} each render it once. Not here: where the
 * figures come from, and how they are shown.
 */
package org.jpmxcfs.fuse.status;
