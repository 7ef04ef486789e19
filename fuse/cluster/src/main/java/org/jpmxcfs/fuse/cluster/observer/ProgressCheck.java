package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorReport;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Notices that pmxcfs moves on while the tree stands still, whatever the reason. It relies on the
 * mount alone, not on the database. The counters in {@code .version} raise a suspicion; since they
 * also grow without a change, sizes and times of the files decide. One thread.
 */
final class ProgressCheck {
    /** The kernel may answer the first comparison from its cache. */
    private static final int COMPARISONS = 2;

    /** Without computed files, and without names that depend on the locale. */
    private static final Pattern COMPARED = Pattern.compile("(?!\\.)[ -~]+");

    /** What changes with a report of authors: its counter, and the start of pmxcfs. */
    private static final Pattern REPORT =
            Pattern.compile("\"(starttime|" + AuthorReport.KEY + ")\": [0-9]+");

    private static final Pattern START = Pattern.compile("\"starttime\": ([0-9]{1,12})");

    private final PmxcfsCalls pmxcfs;
    private final Path mountPoint;
    private final Supplier<Tree> tree;
    private String counters = ""; // at the last look
    private List<String> reports = List.of(); // at the last look
    private boolean haveReportsChanged; // before the last look
    private long version = -1; // of the tree then
    private int dueCount = COMPARISONS;

    private record Stamp(long size, long seconds) {}

    ProgressCheck(PmxcfsCalls pmxcfs, Supplier<Tree> tree) {
        this.pmxcfs = pmxcfs;
        this.mountPoint = pmxcfs.mountPoint();
        this.tree = tree;
    }

    /**
     * A file that differs, although the tree has not changed since the last call. It may also have
     * been changed a moment ago. Call this every few seconds.
     */
    Optional<String> differingFile() {
        try {
            String before = counters;
            readCounters();
            boolean hasMoved = version != tree.get().version();
            version = tree.get().version();
            if (hasMoved) {
                return Optional.empty();
            }
            dueCount = counters.equals(before) ? dueCount : COMPARISONS;
            Optional<String> file = dueCount > 0 ? compare() : Optional.empty();
            dueCount = file.isPresent() ? COMPARISONS : Math.max(0, dueCount - 1);
            return file;
        } catch (IOException notRunningOrChanging) {
            return Optional.empty();
        }
    }

    /** Whether the last {@link #differingFile} has seen that a node's report of authors changed. */
    boolean haveReportsChanged() {
        return haveReportsChanged;
    }

    /** When pmxcfs has started; empty if it is not running. */
    Optional<Instant> startOfPmxcfs() {
        try {
            return START.matcher(readVersions())
                    .results()
                    .findFirst()
                    .map(start -> Instant.ofEpochSecond(Long.parseLong(start.group(1))));
        } catch (IOException notRunning) {
            return Optional.empty();
        }
    }

    private String readVersions() throws IOException {
        Path file = mountPoint.resolve(".version");
        return pmxcfs.brief(() -> Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    /** Separates those of the files from those of status values, which are not in the tree. */
    private void readCounters() throws IOException {
        haveReportsChanged = false;
        String all = readVersions();
        int end = all.indexOf("\"kvstore\"");
        counters = end < 0 ? all : all.substring(0, end);
        List<String> before = reports;
        reports = REPORT.matcher(all).results().map(MatchResult::group).toList();
        haveReportsChanged = !reports.equals(before);
    }

    private Optional<String> compare() throws IOException {
        Map<String, Stamp> mounted = pmxcfs.lengthy(this::mounted);
        Map<String, Stamp> recorded = new HashMap<>();
        Tree now = tree.get();
        for (Attributes file : now.entries()) {
            String path = now.pathOf(file.inode());
            if (path != null && !file.isDirectory()) {
                recorded.put(path, new Stamp(file.size(), file.mtime()));
            }
        }
        return Stream.concat(mounted.keySet().stream(), recorded.keySet().stream())
                .filter(path -> !Objects.equals(mounted.get(path), recorded.get(path)))
                .filter(COMPARED.asMatchPredicate())
                .min(String::compareTo);
    }

    private Map<String, Stamp> mounted() throws IOException {
        Map<String, Stamp> files = new HashMap<>();
        Files.walkFileTree(
                mountPoint,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes is) {
                        if (is.isRegularFile()) {
                            long seconds = is.lastModifiedTime().to(TimeUnit.SECONDS);
                            String path = mountPoint.relativize(file).toString();
                            files.put(path, new Stamp(is.size(), seconds));
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files;
    }
}
