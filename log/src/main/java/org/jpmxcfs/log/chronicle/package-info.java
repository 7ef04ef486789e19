/**
 * The journal on Chronicle Queue; no other package uses that library.
 *
 * <p>Java must be started with {@code --add-opens java.base/java.lang.reflect=ALL-UNNAMED
 * --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-exports
 * java.base/jdk.internal.ref=ALL-UNNAMED}. {@code docs/internals/libraries.md} has an example.
 *
 * <p>A journal is a directory of segments, one Chronicle cycle file each. A segment begins with a
 * start record, which names the journal and the index at which it continues. A start at an earlier
 * index than the end of the previous segment truncates the entries in between. Chronicle's appender
 * writes the bytes, or {@code PlainAppender} with copy-on-write; checksums, indexes, space, syncs
 * and reading are handled here.
 *
 * <p>{@code ChronicleJournal} is the writer's side: {@code SegmentWriter} appends to the newest
 * segment, {@code GroupSync} decides when it is synced, {@code SegmentLifecycle} ends it and begins
 * the next, and {@code SegmentStore} keeps, compresses and deletes the older ones. {@code
 * ReadOnlyJournal} is what other processes see. {@code SegmentReader} reads the entries for both,
 * with plain reads, and follows the writer. {@code JournalScan} finds damage, and {@code Repair}
 * keeps the good part.
 */
package org.jpmxcfs.log.chronicle;
