package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jpmxcfs.transport.RareWarnings;

/**
 * Warnings that a copy of a member runs. Only the members that it dials notice it, so they tell the
 * others, including the original. Events come on the loop thread; any thread may ask.
 */
final class SecondProcesses {
    /** Key of the published value. */
    static final String KEY = "p";

    private final Consumer<byte[]> publisher;
    private final Map<Integer, String> own = new ConcurrentSkipListMap<>(); // by copied member
    private final Map<Integer, String> reported = new ConcurrentSkipListMap<>(); // by sender

    SecondProcesses(Consumer<byte[]> publisher) {
        this.publisher = publisher;
    }

    /** This node refuses a second process of a member; with an empty warning, no longer. */
    void onNoticed(int member, String warning) {
        set(own, member, warning);
        String first = own.values().stream().findFirst().orElse("");
        publisher.accept(first.getBytes(StandardCharsets.UTF_8));
    }

    void onPublished(int from, byte[] value) {
        set(reported, from, RareWarnings.oneLine(new String(value, StandardCharsets.UTF_8)));
    }

    void onRestarted(int member) {
        reported.remove(member);
    }

    /**
     * One of the warnings. A member that is not linked cannot withdraw its own, so it is skipped.
     */
    Optional<String> warning(IntPredicate isLinked) {
        return own.values().stream()
                .findFirst()
                .or(() ->
                        reported.entrySet().stream()
                                .filter(report -> isLinked.test(report.getKey()))
                                .map(Map.Entry::getValue)
                                .findFirst());
    }

    private static void set(Map<Integer, String> warnings, int id, String warning) {
        if (warning.isEmpty()) {
            warnings.remove(id);
        } else {
            warnings.put(id, warning);
        }
    }
}
