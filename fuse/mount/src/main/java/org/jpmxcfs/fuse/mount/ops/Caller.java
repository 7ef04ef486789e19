package org.jpmxcfs.fuse.mount.ops;

/**
 * The process that made a request, according to the kernel.
 *
 * @param uid user id with which it accesses the file system
 * @param pid process or thread, as seen from this process; 0 if it is not visible
 * @param hasChanged whether the change that it asks for is made already, by a process that was
 *     killed before it could answer
 */
public record Caller(int uid, int pid, boolean hasChanged) {}
