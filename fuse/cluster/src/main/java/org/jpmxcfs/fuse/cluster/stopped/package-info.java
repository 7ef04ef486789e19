/**
 * A node whose daemon is stopped: its next start, and a new cluster made of it. For commands; the
 * running daemon is {@code fuse.node}.
 */
package org.jpmxcfs.fuse.cluster.stopped;
