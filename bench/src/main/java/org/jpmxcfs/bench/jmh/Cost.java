package org.jpmxcfs.bench.jmh;

/** A cost of an operation that is counted, so that it does not depend on the machine's speed. */
public enum Cost {
    /** Bytes that all threads allocate on the heap. */
    ALLOCATED_BYTES("allocatedBytes", "bytes allocated"),
    /** Bytes by which the journals grow. */
    JOURNAL_BYTES("journalBytes", "journal bytes"),
    /** Syncs of the journals. */
    SYNCS("syncs", "syncs"),
    /** Rows that SQLite inserts, updates or deletes. */
    ROWS("rows", "SQLite rows"),
    /** Messages that the members of a cluster send. */
    MESSAGES("messages", "messages");

    private final String key;
    private final String title;

    Cost(String key, String title) {
        this.key = key;
        this.title = title;
    }

    /** The name in JMH's results and in the budgets. */
    public String key() {
        return key;
    }

    public String title() {
        return title;
    }
}
