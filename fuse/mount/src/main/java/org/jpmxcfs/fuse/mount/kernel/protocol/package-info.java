/**
 * The messages of the kernel's FUSE protocol: requests, answers and notices, as in {@code
 * linux/fuse.h}. Pure, and safe for any input: invalid bytes give a verdict that names the problem.
 * The meaning of requests is not decided here.
 */
package org.jpmxcfs.fuse.mount.kernel.protocol;
