package org.jpmxcfs.fuse.proxmox;

import java.util.function.Consumer;

/**
 * A line that has no effect in Proxmox, or that hides an earlier one. Proxmox reports it only in
 * its own log. A file can have one in each line, so readers pass them on and keep none.
 *
 * @param line its number, from 1
 */
public record Diagnostic(int line, Kind kind, String message) {
    /** For callers that want only the content of a file. */
    static final Consumer<Diagnostic> DISCARD = _ -> {};

    public enum Kind {
        IGNORED,
        INVALID_VALUE,
        MISSING_EMPTY_LINE,
        DEFINED_TWICE,
        /** Only newer versions refuse it. */
        OUTDATED
    }

    static Diagnostic ignored(int line, String reason) {
        return new Diagnostic(line, Kind.IGNORED, "Proxmox ignores it: " + reason);
    }

    static Diagnostic ignoredPart(int line, String part, String reason) {
        return new Diagnostic(line, Kind.IGNORED, "Proxmox ignores the " + part + ": " + reason);
    }

    static Diagnostic outdated(int line, String reason) {
        return new Diagnostic(
                line, Kind.OUTDATED, "it is invalid from Proxmox VE 9.3 on: " + reason);
    }

    static Diagnostic definedTwice(int line, String name) {
        String message = name + " is defined twice, and Proxmox keeps only the last";
        return new Diagnostic(line, Kind.DEFINED_TWICE, message);
    }
}
