/**
 * The binding to libfuse 2 by jnr-fuse, which only this package uses. Calls from native code become
 * calls of {@code fuse.mount.ops}, and exceptions never reach native code.
 */
package org.jpmxcfs.fuse.mount.libfuse2;
