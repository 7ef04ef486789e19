package org.jpmxcfs.log;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Puts a test or a class into the long tier. {@code test --long=SUBJECT} runs one subject. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("long")
public @interface LongTest {
    /** What the test is about. */
    Subject value();

    /** A part of the product that one works on. */
    enum Subject {
        /** The journal, the database, their recovery, and full or failing disks. */
        STORAGE,
        /** The search of all states that a crash can leave. */
        CRASH,
        /** Calls on the mount, the kernel's cache, and IPC. */
        MOUNT,
        /** Raft clusters and their members. */
        RAFT,
        /** Corosync clusters, and the switch between the engines. */
        COROSYNC,
        /** The observer of pmxcfs. */
        OBSERVER,
        /** Queries of the history, undo, git, redaction, and the history process. */
        HISTORY,
        /** The web UI and the History tab. */
        WEB,
        /** The package, the launcher, systemd, and backups of nodes. */
        SERVICE,
        /** The benchmarks and the searches for faults. */
        BENCH
    }
}
