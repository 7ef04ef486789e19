package org.jpmxcfs.log;

/** Consecutive entries of a journal, by their indexes; both ends are included. */
public record EntryRange(long first, long last) {}
