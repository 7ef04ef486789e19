package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The files in which a tree differs from a later one, whose steps this node has not seen. Claims
 * explain a file if they lead from its old state to the new one without a break. Then no other
 * author has a share in the difference.
 *
 * <p>Example: {@code user.cfg} has the state A here, and C there. With the claims A to B and B to
 * C, both by alice, the difference is hers. With the second alone it is nobody's.
 */
public final class Gap {
    private final Tree from;
    private final Tree to;

    /** The files that are explained together: both paths of a guest that moved, or a single one. */
    private final Map<String, SortedSet<String>> groups = new TreeMap<>();

    /** A claim, and the id of the node that has published it. */
    public record Step(int node, Claim claim) {}

    /**
     * Files with all steps that have changed them.
     *
     * @param steps the oldest first
     */
    public record Part(List<String> paths, List<Step> steps) {
        public Step last() {
            return steps.getLast();
        }

        /** The author of all steps; unknown if there were several people. */
        public Author by() {
            Author last = last().claim.by();
            if (!steps.stream().allMatch(step -> isSamePerson(step, last()))) {
                return Author.UNKNOWN;
            }
            boolean isOneRequest =
                    authors().allMatch(by -> by.apiRequest().equals(last.apiRequest()));
            return isOneRequest ? last : last.workingFor(last.apiUser(), "");
        }

        /** The user or else the program of each author. */
        List<String> names() {
            return authors()
                    .map(by -> by.apiUser().isEmpty() ? by.program() : by.apiUser())
                    .distinct()
                    .toList();
        }

        private Stream<Author> authors() {
            return steps.stream().map(step -> step.claim.by());
        }

        private static boolean isSamePerson(Step one, Step other) {
            Author a = one.claim.by();
            Author b = other.claim.by();
            return a.apiUser().equals(b.apiUser())
                    && a.person() == b.person()
                    && (!a.apiUser().isEmpty()
                            || (one.node == other.node && a.program().equals(b.program())));
        }
    }

    /** Neither tree may change while this is used. */
    Gap(Tree from, Tree to) {
        this.from = from;
        this.to = to;
        for (Tree tree : List.of(from, to)) {
            for (Attributes file : tree.entries()) {
                String path = tree.pathOf(file.inode());
                if (isChangedFile(path)) {
                    GuestPath guest = GuestPath.parse(path);
                    String group = guest == null ? path : "/" + guest.id();
                    groups.computeIfAbsent(group, _ -> new TreeSet<>()).add(path);
                }
            }
        }
    }

    private boolean isChangedFile(String path) {
        Attributes before = from.find(path);
        Attributes after = to.find(path);
        if (before == null || after == null) {
            return !(before == null ? after : before).isDirectory() && isConfiguration(path);
        }
        return before.version() != after.version()
                && !before.isDirectory()
                && !after.isDirectory()
                && isConfiguration(path)
                && !Arrays.equals(
                        from.content(before.inode()).toBytes(),
                        to.content(after.inode()).toBytes());
    }

    private static boolean isConfiguration(String path) {
        return !BackgroundPaths.isAny(path) && !AtomicWrites.isTemporary(path);
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /** Whether the reports explain all files, and no user is still to be named. */
    boolean isExplainedBy(Map<Integer, AuthorReport> reports) {
        List<Part> parts = explainedGroups(reports);
        return parts.size() == groups.size()
                && parts.stream().flatMap(Part::authors).noneMatch(Author::awaitsUser);
    }

    /** The files that the reports explain, the oldest first. Those of one request are one part. */
    List<Part> parts(Map<Integer, AuthorReport> reports) {
        List<Part> parts = new ArrayList<>();
        for (Part next : explainedGroups(reports)) {
            Part last = parts.isEmpty() ? null : parts.getLast();
            if (last != null && isOneRequest(last, next)) {
                parts.set(
                        parts.size() - 1,
                        new Part(joined(last.paths, next.paths), joined(last.steps, next.steps)));
            } else {
                parts.add(next);
            }
        }
        return parts;
    }

    private static boolean isOneRequest(Part first, Part next) {
        return first.by().isKnown()
                && first.by().equals(next.by())
                && first.last().node == next.last().node
                && first.last().claim.hasAuthorOf(next.last().claim);
    }

    private static <T> List<T> joined(List<T> first, List<T> next) {
        return Stream.concat(first.stream(), next.stream()).toList();
    }

    private List<Part> explainedGroups(Map<Integer, AuthorReport> reports) {
        List<Step> all = new ArrayList<>();
        reports.forEach((node, report) -> report.claims().forEach(c -> all.add(new Step(node, c))));
        Comparator<Step> byVersion = Comparator.comparingLong(step -> step.claim.version());
        Map<Integer, List<Step>> byState =
                all.stream()
                        .filter(step -> step.claim.version() <= to.version())
                        .sorted(byVersion)
                        .collect(Collectors.groupingBy(step -> step.claim.before()));
        List<Part> parts = new ArrayList<>();
        for (SortedSet<String> paths : groups.values()) {
            List<List<Step>> chains = paths.stream().map(path -> chain(path, byState)).toList();
            if (chains.stream().noneMatch(List::isEmpty)) {
                List<Step> steps = chains.stream().flatMap(List::stream).sorted(byVersion).toList();
                parts.add(new Part(List.copyOf(paths), steps));
            }
        }
        parts.sort(Comparator.comparing(Part::last, byVersion));
        return parts;
    }

    /** The steps from the old state of a path to the new one; none if one of them is missing. */
    private List<Step> chain(String path, Map<Integer, List<Step>> byState) {
        List<Step> chain = new ArrayList<>();
        int state = Claim.fingerprint(from, path);
        int end = Claim.fingerprint(to, path);
        long version = from.version();
        while (state != end) {
            long after = version;
            Optional<Step> next =
                    byState.getOrDefault(state, List.of()).stream()
                            .filter(step -> step.claim.version() > after)
                            .findFirst();
            if (next.isEmpty()) {
                return List.of();
            }
            chain.add(next.get());
            state = next.get().claim.after();
            version = next.get().claim.version();
        }
        return List.copyOf(chain);
    }
}
