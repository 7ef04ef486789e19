package org.jpmxcfs.log.chronicle;

/**
 * How a journal appends its records. All methods write the same format.
 *
 * <p>A file system with copy-on-write always gets {@link #PLAIN}, because only that method notices
 * a full disk in time there.
 */
public enum WriteMethod {
    /**
     * As {@link #MAPPED}. After {@link ChronicleJournal#adaptToSlowDisk}, as {@link #CALLS} while
     * the machine has many dirty pages.
     */
    AUTO,

    /** By Chronicle's appender into mapped pages, whatever else the machine writes. */
    MAPPED,

    /** As on a busy disk: by system calls, into space that is allocated in advance. */
    CALLS,

    /** As on ZFS and btrfs: by system calls, at the end of a file that grows. */
    PLAIN
}
