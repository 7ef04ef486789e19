/**
 * Builds a node from its parts, starts them in order and stops them in reverse: {@link Node}, one
 * of its past states, or the tree of a stopped node. Also collects a node's status.
 */
package org.jpmxcfs.fuse.node;
