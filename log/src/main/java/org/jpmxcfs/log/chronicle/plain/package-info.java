/**
 * Writes Chronicle's queue files with system calls, for file systems with copy-on-write and for
 * busy disks.
 *
 * <p>Chronicle's appender stores into mapped memory, which cannot report a full disk. That is safe
 * only where blocks are allocated in advance and overwritten in place. On a full btrfs such a store
 * raises a signal; ZFS accepts it, and fails the sync after the change was acknowledged. Both
 * refuse a {@code write} for which they have no space.
 */
package org.jpmxcfs.log.chronicle.plain;
