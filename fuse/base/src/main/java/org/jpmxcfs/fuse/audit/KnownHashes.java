package org.jpmxcfs.fuse.audit;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;

/**
 * Hashes of journals that nodes remember: what this node knows of the others, and what they know of
 * it. The last one of each hour is kept, after a week that of each day, and none for longer than
 * the usual history.
 */
public final class KnownHashes {
    /** Stands before {@code INDEX:HASH} if that is of an archive's chain. */
    public static final String ARCHIVE_PREFIX = "archive:";

    private static final String FILE = "known.json";

    /** What a daemon knew at its restart. It is not synced, so a power failure may damage it. */
    private static final String PASSED_FILE = "known.passed.json";

    /** Hours of a week, and the one that has begun. Older hashes are reduced to one a day. */
    private static final int HOURS_MAX = 7 * 24 + 1;

    private static final int DAYS_MAX = 400;

    private final Path file;
    private final TreeMap<String, Known> byHour = new TreeMap<>();
    private boolean hasNewNode;
    private boolean isDamaged;

    /**
     * A hash that a node remembers.
     *
     * @param timeMillis when that node received it, in milliseconds since 1970
     * @param ofObserver whether the hash has come from an observer
     */
    public record Known(
            String by,
            String of,
            long timeMillis,
            ChainHead head,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ofObserver) {
        boolean isWhole() {
            return by != null
                    && of != null
                    && head != null
                    && head.journal() != null
                    && head.hash() != null;
        }

        private long hour() {
            return TimeUnit.MILLISECONDS.toHours(timeMillis);
        }

        private long day() {
            return TimeUnit.MILLISECONDS.toDays(timeMillis);
        }

        private String key() {
            return String.join("\t", by, of, head.journal() + (ofObserver ? "/observed" : ""));
        }
    }

    /**
     * The status value of a node: its own newest hashes, and those that it remembers.
     *
     * @param archiveHead null if it has no archive
     */
    record News(ChainHead head, ChainHead archiveHead, List<Known> known) {
        News {
            known = known == null ? List.of() : known.stream().filter(Known::isWhole).toList();
        }
    }

    private record Stored(List<Known> known) {}

    private KnownHashes(Path file) {
        this.file = file;
    }

    /** The owner that is noted for the hashes of a node's archive. No node has such a name. */
    static String archiveOf(String node) {
        return node + "/archive";
    }

    public static KnownHashes of(DataDirectory data) throws IOException {
        KnownHashes hashes = new KnownHashes(AuditChain.directoryIn(data.journal()).resolve(FILE));
        hashes.isDamaged = !hashes.addAll(hashes.file);
        hashes.addAll(hashes.file.resolveSibling(PASSED_FILE));
        return hashes;
    }

    /** Returns false if the file is damaged. */
    private boolean addAll(Path source) throws IOException {
        try {
            Optional<Stored> stored = StatusJson.findIn(source, Stored.class);
            stored.map(Stored::known).orElse(List.of()).stream()
                    .filter(known -> known != null && known.isWhole())
                    .forEach(this::add);
            return stored.isPresent();
        } catch (NoSuchFileException none) {
            return true;
        }
    }

    /** The file, if it is damaged. No hash is known then. */
    Optional<Path> damagedFile() {
        return Optional.of(file).filter(damaged -> isDamaged);
    }

    /**
     * The members of a Corosync cluster from whose service no hash has come: they run pmxcfs, or
     * have just joined. They take no part in trials, and remove nothing from their history.
     */
    public static List<String> missing(OrderStatus order, DataDirectory data) throws IOException {
        if (order.inCluster().filter(OrderStatus.Cluster::isCorosync).isEmpty()) {
            return List.of();
        }
        Set<String> known =
                of(data).all().stream()
                        .filter(hash -> !hash.ofObserver())
                        .map(Known::of)
                        .collect(Collectors.toSet());
        return order.members().stream()
                .filter(member -> !member.self() && !known.contains(member.name()))
                .map(OrderStatus.Member::name)
                .toList();
    }

    /** Adds a hash, in the place of an earlier one of the same hour. */
    synchronized void add(Known known) {
        hasNewNode |= !hasSeriesOf(known);
        byHour.merge(
                known.key() + "\t%010d".formatted(known.hour()),
                known,
                (old, fresh) -> fresh.timeMillis() >= old.timeMillis() ? fresh : old);
    }

    /** Whether there is a hash of the same journal, remembered by the same node. */
    boolean hasSeriesOf(Known known) {
        String series = known.key() + '\t';
        String first = byHour.ceilingKey(series);
        return first != null && first.startsWith(series);
    }

    /** All hashes; those of one journal, as remembered by one node, oldest first. */
    public synchronized List<Known> all() {
        return List.copyOf(byHour.values());
    }

    /** The newest hash of each journal that a node remembers; last heard of comes first. */
    List<Known> newestBy(String node) {
        Map<String, Known> newest = new HashMap<>();
        for (Known known : byHour.values()) {
            if (known.by().equals(node)) {
                // The one of more entries, whatever a clock said.
                newest.merge(
                        known.key(), known, (a, b) -> b.head.index() >= a.head.index() ? b : a);
            }
        }
        return newest.values().stream()
                .sorted(Comparator.comparingLong(Known::timeMillis).reversed())
                .toList();
    }

    /** Whether a node or journal was added since the last {@link #save}. */
    boolean hasNewNode() {
        return hasNewNode;
    }

    /**
     * Of days that are long ago, keeps only the last hash, and drops the oldest ones. Time is
     * counted in hours and days of which there is a hash, for each node that remembers them. So a
     * clock that was wrong for a while makes nothing old.
     */
    private synchronized void thin() {
        Map<String, TreeSet<Long>> hours = new HashMap<>();
        Map<String, TreeSet<Long>> days = new HashMap<>();
        for (Known known : byHour.values()) {
            hours.computeIfAbsent(known.by(), by -> new TreeSet<>()).add(known.hour());
            days.computeIfAbsent(known.by(), by -> new TreeSet<>()).add(known.day());
        }
        hours.values().forEach(all -> keepNewest(all, HOURS_MAX));
        days.values().forEach(all -> keepNewest(all, DAYS_MAX));
        Known later = null;
        Iterator<Known> newestFirst = byHour.descendingMap().values().iterator();
        while (newestFirst.hasNext()) {
            Known known = newestFirst.next();
            boolean isLastOfDay =
                    later == null || !later.key().equals(known.key()) || later.day() != known.day();
            boolean isRecent = hours.get(known.by()).contains(known.hour());
            boolean isKept = isRecent || isLastOfDay && days.get(known.by()).contains(known.day());
            if (isKept) {
                later = known;
            } else {
                newestFirst.remove();
            }
        }
    }

    private static void keepNewest(TreeSet<Long> times, int count) {
        while (times.size() > count) {
            times.pollFirst();
        }
    }

    void save() throws IOException {
        thin();
        hasNewNode = false;
        DurableFiles.replace(file, StatusJson.bytes(new Stored(all())));
        Files.deleteIfExists(file.resolveSibling(PASSED_FILE));
    }

    /** Leaves the hashes to the next daemon without a sync. Any thread. */
    void pass() throws IOException {
        Files.write(file.resolveSibling(PASSED_FILE), StatusJson.bytes(new Stored(all())));
    }
}
