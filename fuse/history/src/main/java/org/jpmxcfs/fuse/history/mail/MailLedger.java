package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DurableFiles;

/** Where the daily mail keeps what it has reported. */
public sealed interface MailLedger {
    /**
     * What was reported; times are in milliseconds since 1970.
     *
     * @param dueMillis when the newest mail was due that was given to sendmail, or may have been
     * @param toldMillis changes up to this time are in a mail that sendmail has taken
     * @param findings the identities of the findings at that time
     */
    record Reported(long dueMillis, long toldMillis, List<String> findings) {
        public Reported {
            findings = findings == null ? List.of() : List.copyOf(findings);
        }
    }

    @FunctionalInterface
    interface Work {
        void run(MailLedger ledger) throws IOException;
    }

    /** Empty if there is no record, or a damaged one. */
    Optional<Reported> read() throws IOException;

    void write(Reported reported) throws IOException;

    /** Does some work while no other node uses this ledger. */
    void exclusively(Work work) throws IOException;

    /** In the tree, for all members of a cluster. */
    record InTree(SharedFiles files) implements MailLedger {
        private static final String PATH = "priv/jpmxcfs/daily-mail";

        @Override
        public Optional<Reported> read() throws IOException {
            return files.readIfFile(PATH).flatMap(json -> StatusJson.find(json, Reported.class));
        }

        @Override
        public void write(Reported reported) throws IOException {
            files.makeDirectoriesAbove(PATH);
            files.replace(PATH, StatusJson.bytes(reported));
        }

        @Override
        public void exclusively(Work work) throws IOException {
            ClusterLock.own(files, PATH, "jpmxcfs-daily-mail")
                    .hold(locked -> {
                        work.run(new InTree(locked));
                        return true;
                    });
        }
    }

    /** A ledger that continues the one from before a switch between observer and service. */
    record Continued(MailLedger own, MailLedger former, InstantSource clock) implements MailLedger {
        @Override
        public Optional<Reported> read() throws IOException {
            // Nothing overwrites the former record, so one of a clock that was ahead would stay.
            Optional<Reported> last = former.read().filter(it -> it.dueMillis() <= clock.millis());
            return Stream.concat(own.read().stream(), last.stream())
                    .max(Comparator.comparingLong(Reported::dueMillis));
        }

        @Override
        public void write(Reported reported) throws IOException {
            own.write(reported);
        }

        @Override
        public void exclusively(Work work) throws IOException {
            own.exclusively(locked -> work.run(new Continued(locked, former, clock)));
        }
    }

    /** In a file of an observer, which never writes to the tree. */
    record InFile(Path file) implements MailLedger {
        @Override
        public Optional<Reported> read() throws IOException {
            return Files.exists(file)
                    ? StatusJson.find(Files.readAllBytes(file), Reported.class)
                    : Optional.empty();
        }

        @Override
        public void write(Reported reported) throws IOException {
            DurableFiles.replace(file, StatusJson.bytes(reported));
        }

        @Override
        public void exclusively(Work work) throws IOException {
            work.run(this);
        }
    }
}
