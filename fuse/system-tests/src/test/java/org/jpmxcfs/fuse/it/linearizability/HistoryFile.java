package org.jpmxcfs.fuse.it.linearizability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Histories as text, so that other checkers can judge them by the rules of {@link Linearizability}.
 * A line is a call, in the order in which the calls began:
 *
 * <pre>
 * 1 0 56286688 done create recorded/temporary-1
 * 3 17420011 - unknown rename recorded/f recorded/g
 * </pre>
 *
 * <p>The words are the node; begin and end in nanoseconds since the first call, with {@code -} for
 * no result; the answer; and one of {@code create PATH}, {@code remove PATH}, {@code resize PATH
 * SIZE}, {@code rename FROM TO} and {@code look PATH SIZE}, where -1 means that nothing is there.
 *
 * <p>The answer is {@code done}; {@code refused}, if a path to create exists or a path to change
 * does not; {@code either} of the two; {@code forbidden}, without quorum; or {@code unknown}, if
 * the call may take effect at any time after its begin, or never.
 *
 * <p>The state maps paths to sizes, and is empty at first. A new path has the size 0, and a rename
 * replaces its target.
 */
public final class HistoryFile {
    private static final Path DIRECTORY = Path.of("target/histories").toAbsolutePath();

    private HistoryFile() {}

    /** Writes the history that a test has recorded, and returns its file. */
    public static Path write(Class<?> test, Collection<Call> history) throws IOException {
        List<Call> calls =
                history.stream().sorted(Comparator.comparingLong(Call::beginNanos)).toList();
        long firstNanos = calls.isEmpty() ? 0 : calls.get(0).beginNanos();
        Path file = Files.createDirectories(DIRECTORY).resolve(test.getSimpleName() + ".txt");
        Stream<String> lines = calls.stream().map(call -> line(call, firstNanos));
        return Files.write(file, (Iterable<String>) lines::iterator);
    }

    static String line(Call call, long firstNanos) {
        String end =
                call.endNanos() == Call.NEVER ? "-" : Long.toString(call.endNanos() - firstNanos);
        return "%d %d %s %s %s"
                .formatted(
                        call.node(),
                        call.beginNanos() - firstNanos,
                        end,
                        call.answer().name().toLowerCase(Locale.ROOT),
                        text(call.action()));
    }

    private static String text(Action action) {
        if (action instanceof Action.Create create) {
            return "create " + create.path();
        }
        if (action instanceof Action.Remove remove) {
            return "remove " + remove.path();
        }
        if (action instanceof Action.Resize resize) {
            return "resize " + resize.path() + " " + resize.size();
        }
        if (action instanceof Action.Rename rename) {
            return "rename " + rename.from() + " " + rename.to();
        }
        Action.Look look = (Action.Look) action;
        return "look " + look.path() + " " + look.seen();
    }
}
