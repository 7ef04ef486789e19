/**
 * The binding that implements the kernel's FUSE protocol: it opens {@code /dev/fuse}, mounts, and
 * answers requests node by node. The meaning of the operations is in {@code fuse.mount.ops}, and
 * the format of requests and answers is in {@code protocol}.
 */
package org.jpmxcfs.fuse.mount.kernel;
