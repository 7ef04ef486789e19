package org.jpmxcfs.fuse.status;

/** What a number counts. */
public enum Unit {
    BYTES("Bytes"),
    MICROS("Micros"),
    MILLIS("Millis"),
    SECONDS("Seconds"),
    /** A point in time, in seconds since 1970. */
    EPOCH_SECONDS(""),
    /** A point in time, in milliseconds since 1970. */
    EPOCH_MILLIS("Millis");

    private final String suffix;

    Unit(String suffix) {
        this.suffix = suffix;
    }

    /** How the name of such a field ends, which tells programs its unit. */
    public String suffix() {
        return suffix;
    }
}
