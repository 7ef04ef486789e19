package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;

/** Opens the journal's history for a command; inside the daemon, it takes the one kept there. */
public final class PastAccess {
    private PastAccess() {}

    /** Answers a query, which must neither close the history nor call this again. */
    public static <T> T read(DataDirectory data, OpenPast.Query<T> query) throws IOException {
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            hosted.get().requireOwn(data);
            return hosted.get().past().read(query);
        }
        try (OpenPast past = OpenPast.of(data)) {
            return query.of(past);
        }
    }

    /** As {@link #read}, for work without a result. */
    public static void use(DataDirectory data, Work work) throws IOException {
        read(
                data,
                past -> {
                    work.on(past);
                    return past;
                });
    }

    @FunctionalInterface
    public interface Work {
        void on(OpenPast past) throws IOException;
    }

    /** The last entry at a moment, which must be in reach of the history. */
    public static OptionalLong indexAt(DataDirectory data, Optional<Moment> moment)
            throws IOException {
        return moment.isEmpty()
                ? OptionalLong.empty()
                : read(data, past -> OptionalLong.of(moment.get().index(past.timeline())));
    }
}
