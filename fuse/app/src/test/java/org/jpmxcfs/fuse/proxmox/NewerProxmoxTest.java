package org.jpmxcfs.fuse.proxmox;

import static org.jpmxcfs.materializer.history.ProgressListener.NONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.git.baseline.DirectoryMerge;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.UndoPlanner;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.reversal.ApiUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.SettingMerge;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.RecordedHistory.Step;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds each {@link Novelty} to parts of recorded histories. What is unknown is shown, is kept, and
 * causes no finding and no refusal; an unknown file that tasks write is state.
 *
 * <p>A history is replayed as it was, and with the novelties. Each operation must then give the
 * same on both, apart from the novelties. {@code -Dnovelty.rounds=N} asks for more histories.
 */
class NewerProxmoxTest {
    private static final int ROUNDS = Integer.getInteger("novelty.rounds", 1);
    private static final int STEPS = 16;
    private static final String STATE = "virtual-guest/leases.cfg";

    private final Random random = TestSeed.random();
    private final List<Novelty> novelties = Novelty.all(random);
    private final String value = Novelty.word(random);

    @TempDir private Path directory;
    private final Set<Novelty> shown = new HashSet<>();
    private int undoneCount;

    @Test
    @Tag("slow")
    void shouldShowKeepAndNotJudgeWhatIsUnknown() throws IOException {
        List<Step> day = RecordedHistory.read("proxmox-day");
        List<Step> events = RecordedHistory.read("proxmox-events");
        // The first two have all formats: the end of the day, and its last HA rule.
        int withRule =
                IntStream.range(0, day.size())
                        .filter(i -> !day.get(i).tree().getOrDefault("ha/rules.cfg", "").isBlank())
                        .max()
                        .orElseThrow();
        check(day.subList(day.size() - STEPS, day.size()));
        check(day.subList(withRule + 1 - STEPS, withRule + 1));
        for (int round = 0; round < ROUNDS; round++) {
            List<Step> all = random.nextBoolean() ? day : events;
            int start = random.nextInt(all.size() - STEPS + 1);
            check(all.subList(start, start + STEPS));
        }
        assertEquals(Set.copyOf(novelties), shown);
        assertTrue(undoneCount > STEPS / 2, "only %d were undone".formatted(undoneCount));
    }

    private void check(List<Step> steps) throws IOException {
        try (Replay plain = new Replay();
                Replay newer = new Replay()) {
            compare(steps, plain, newer);
            addIdentities(plain);
            upgrade(plain.tree(), plain);
        }
    }

    // --- a history that has had the novelties from its start -------------------------------------

    private void compare(List<Step> steps, Replay plain, Replay newer) throws IOException {
        Set<String> lasting = new TreeSet<>(steps.getFirst().tree().keySet());
        steps.forEach(step -> lasting.retainAll(step.tree().keySet()));
        UnaryOperator<Map<String, String>> added = tree -> withAll(tree, lasting);
        StringBuilder leases = new StringBuilder();
        for (Step step : steps) {
            Map<String, String> tree = added.apply(step.tree());
            assertEquals(findings(step.tree()), findings(tree));
            tree.put(
                    STATE,
                    leases.append("lease: l%d\n\tby x\n\n".formatted(leases.length())).toString());
            plain.write(step.task(), step.tree());
            newer.write(step.task(), tree);
        }
        Comparison same =
                (what, old, result) -> {
                    Map<String, String> expected = added.apply(old);
                    expected.put(STATE, leases.toString());
                    assertSameLines(what, expected, result);
                };
        compareUndos(plain, newer, same);
        int past = random.nextInt(STEPS);
        same.require("restore", plain.restored(past), newer.restored(past));
        same.require("apply", plain.applied(past), newer.applied(past));
        same.require("rename", plain.renamed(), newer.renamed());
        same.require("fix", plain.fixed(), newer.fixed());
        for (String node : List.of("node1", "node2")) {
            // Of the cluster's files, only the objects that the guests need come along.
            Set<String> whole =
                    lasting.stream()
                            .filter(path -> path.matches("nodes/.*|firewall/\\d.*"))
                            .collect(Collectors.toSet());
            assertSameLines("adopt", withAll(plain.adopted(node), whole), newer.adopted(node));
        }
    }

    private interface Comparison {
        void require(String what, Map<String, String> plain, Map<String, String> newer);
    }

    private void compareUndos(Replay plain, Replay newer, Comparison same) throws IOException {
        List<Optional<UndoPlan>> expected = plain.undos();
        List<Optional<UndoPlan>> actual = newer.undos();
        for (int i = 1; i < STEPS; i++) {
            if (expected.get(i).filter(plan -> !plan.isEmpty()).isEmpty()) {
                continue;
            }
            String what = "undo of " + plain.words(i);
            assertTrue(actual.get(i).isPresent(), what + " is refused: " + newer.refusals);
            UndoPlan plan = actual.get(i).get();
            same.require(
                    what, plain.after(expected.get(i).get().files()), newer.after(plan.files()));
            assertEquals(
                    1, plan.notes().stream().filter(note -> note.startsWith(STATE)).count(), what);
            plan.files().actions().forEach(NewerProxmoxTest::assertCarriedByRequests);
            undoneCount++;
        }
    }

    /** A file is written directly, unless it needs the API; then requests carry what comes back. */
    private static void assertCarriedByRequests(Action action) {
        Optional<ApiUpdate> update = ApiUpdate.of(action.path(), action.present(), action.wanted());
        boolean needsApi =
                GuestPath.parse(action.path()) != null || action.path().equals(Subnet.PATH);
        assertTrue(update.isEmpty() || needsApi, action.path());
        if (update.isPresent() && marks(action.wanted()) > marks(action.present())) {
            assertTrue(update.get().requests().toString().contains(Novelty.MARK), action.path());
            assertFalse(update.get().missedIn(action.present()).isEmpty(), action.path());
        }
    }

    private static int marks(Optional<byte[]> content) {
        return content.map(Names::ofBytes).orElse("").split(Novelty.MARK, -1).length;
    }

    private Map<String, String> withAll(Map<String, String> tree, Set<String> files) {
        Map<String, String> next = tree;
        for (Novelty novelty : novelties) {
            next = novelty.addedTo(next, files, value);
        }
        return next;
    }

    // --- a history that gets them at its end -----------------------------------------------------

    /** Proxmox gives each guest a uid. That is no edit, and nothing takes it away. */
    private void addIdentities(Replay node) throws IOException {
        Map<String, String> tree = new TreeMap<>(node.tree());
        tree.replaceAll((path, text) -> GuestPath.parse(path) == null ? text : withUid(text));
        if (tree.equals(node.tree())) {
            return;
        }
        assertEquals(List.of(), node.words(node.write("", tree)));
        List<Map<String, String>> results = new ArrayList<>();
        results.add(node.restored(random.nextInt(STEPS)));
        node.undos().forEach(undo -> undo.ifPresent(plan -> results.add(node.after(plan.files()))));
        for (Map<String, String> result : results) {
            result.forEach((path, text) ->
                    assertEquals(uidIn(tree.getOrDefault(path, text)), uidIn(text), path));
        }
    }

    private String withUid(String text) {
        String uid =
                "uid="
                        + random.ints(20, 'a', 'y')
                                .mapToObj(Character::toString)
                                .collect(Collectors.joining());
        return text.split("\\n\\[", 2)[0].contains("meta: ")
                ? text.replaceFirst("(?m)^meta: .*", "$0," + uid)
                : "meta: " + uid + "\n" + text;
    }

    private static List<String> uidIn(String text) {
        return Pattern.compile("\\buid=\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private void upgrade(Map<String, String> last, Replay node) throws IOException {
        // One save of a file brings all its novelties, and then each gets another value.
        Map<String, String> upgraded = withAll(last, last.keySet());
        upgraded.put("later.cfg", "kind: one\n\tlevel " + value + "\n");
        upgraded.put("later.txt", value);
        node.write("", upgraded);
        for (Optional<UndoPlan> undo : node.undos().subList(1, STEPS)) {
            if (undo.isPresent()) {
                assertKept(upgraded, node.after(undo.get().files()));
            }
        }
        for (int i = 0; i < STEPS - 1; i++) {
            assertMergeKeeps(node.trees.get(i), node.trees.get(i + 1));
        }
        assertShown(last, node);
    }

    private void assertShown(Map<String, String> last, Replay node) throws IOException {
        List<String> values = new ArrayList<>(Collections.nCopies(novelties.size(), value));
        Map<Integer, Novelty> changed = new TreeMap<>();
        for (int i = 0; i < novelties.size(); i++) {
            values.set(i, Novelty.MARK + "next");
            Map<String, String> tree = last;
            for (int j = 0; j < novelties.size(); j++) {
                tree = novelties.get(j).addedTo(tree, last.keySet(), values.get(j));
            }
            Map<String, String> whole = new TreeMap<>(node.tree());
            whole.putAll(tree);
            if (!whole.equals(node.tree())) {
                changed.put(node.write("", whole), novelties.get(i));
            }
        }
        shown.addAll(changed.values());
        Map<String, String> tree = new TreeMap<>(node.tree());
        tree.replaceAll(
                (path, text) -> path.startsWith("later.") ? text.replace(value, "more") : text);
        int ofFiles = node.write("", tree);
        assertEquals(
                List.of(
                        "section later.cfg one: level " + value + " -> more",
                        "file later.txt: changed"),
                node.words(ofFiles));
        for (Map.Entry<Integer, Novelty> change : changed.entrySet()) {
            List<String> words = node.words(change.getKey());
            assertTrue(
                    !words.isEmpty()
                            && words.stream().allMatch(line -> line.contains(Novelty.MARK)),
                    change.getValue().name() + ": " + words);
        }
    }

    private static void assertKept(Map<String, String> before, Map<String, String> after) {
        Set<String> lost = new TreeSet<>(objectsWithMarks(before));
        lost.removeAll(objectsWithMarks(after));
        assertEquals(Set.of(), lost);
    }

    /** The lines with a made-up word, each by its place and its start. */
    private static Set<String> objectsWithMarks(Map<String, String> tree) {
        return Novelty.linesOf(tree).stream()
                .filter(line -> line.contains(Novelty.MARK))
                .map(line ->
                        line.replaceFirst(
                                "(.* \\| (?:acl:.:[^:]*|(?:user|token|group|pool|role):[^:]*|\\s*[^\\s:]+)).*",
                                "$1"))
                .collect(Collectors.toSet());
    }

    /** A pull merges an edit of the checkout with the upgrade of the tree, or has a conflict. */
    private void assertMergeKeeps(Map<String, String> base, Map<String, String> edited) {
        Map<String, String> upgraded = withAll(base, base.keySet());
        for (String path : base.keySet()) {
            if (ObjectFile.hasObjects(path)
                    && edited.containsKey(path)
                    && !edited.get(path).equals(base.get(path))) {
                SettingMerge merge =
                        SettingMerge.of(file(path, base), file(path, edited), file(path, upgraded));
                Map<String, String> before = Map.of(path, upgraded.get(path));
                String merged = Names.ofBytes(merge.withTheirs().content().orElseThrow());
                assertKept(before, Map.of(path, merged));
            }
        }
    }

    private static ObjectFile file(String path, Map<String, String> tree) {
        return ObjectFile.read(path, Optional.of(Names.toBytes(tree.get(path)))).orElseThrow();
    }

    // --- helpers ---------------------------------------------------------------------------------

    private static List<String> findings(Map<String, String> tree) {
        SortedMap<String, byte[]> contents = new TreeMap<>();
        tree.forEach((path, text) -> contents.put(path, Names.toBytes(text)));
        return ConfigCheck.of(contents, "node1").stream()
                .map(fault -> fault.finding().text())
                .sorted()
                .toList();
    }

    private static void assertSameLines(
            String what, Map<String, String> expected, Map<String, String> actual) {
        List<String> missing = new ArrayList<>(Novelty.linesOf(expected));
        List<String> surplus = new ArrayList<>(Novelty.linesOf(actual));
        surplus.removeIf(missing::remove);
        assertTrue(
                missing.isEmpty() && surplus.isEmpty(),
                "%s lacks %s, and adds %s".formatted(what, missing, surplus));
    }

    /** A node with a history. Operations return the tree that they would leave. */
    private final class Replay implements AutoCloseable {
        final List<Map<String, String>> trees = new ArrayList<>();
        final List<String> refusals = new ArrayList<>();
        private final List<Long> numbers = new ArrayList<>();
        private final StoredNode node =
                StoredNode.open(Files.createTempDirectory(directory, "node"));
        private Optional<HistoryView> view = Optional.empty();

        Replay() throws IOException {}

        Map<String, String> tree() {
            return trees.isEmpty() ? Map.of() : trees.getLast();
        }

        /** Makes one change, and returns its position. */
        int write(String task, Map<String, String> next) throws IOException {
            closeView();
            int position = trees.size();
            SharedFiles files =
                    node.filesBy(
                            new Author(
                                    0,
                                    Author.NO_LOGIN,
                                    1_000 + position,
                                    "task UPID:a:000",
                                    "u%d@pve".formatted(position),
                                    task.isEmpty() ? "edit" : task));
            for (String path : tree().keySet()) {
                Optional<String> moved =
                        next.keySet().stream().filter(it -> isSameGuest(path, it)).findFirst();
                if (!next.containsKey(path) && moved.isEmpty()) {
                    files.delete(path);
                } else if (!next.containsKey(path)) {
                    files.makeDirectoriesAbove(moved.get());
                    files.move(path, moved.get());
                }
            }
            for (Map.Entry<String, String> file : next.entrySet()) {
                if (!file.getValue().equals(tree().get(file.getKey()))) {
                    files.makeDirectoriesAbove(file.getKey());
                    files.replace(file.getKey(), Names.toBytes(file.getValue()));
                }
            }
            trees.add(next);
            numbers.add(node.lastIndex());
            return position;
        }

        private static boolean isSameGuest(String one, String other) {
            GuestPath first = GuestPath.parse(one);
            GuestPath second = GuestPath.parse(other);
            return first != null && second != null && first.id() == second.id();
        }

        List<String> words(int position) throws IOException {
            return ChangeWords.of(view().change(numbers.get(position)).orElseThrow()).stream()
                    .map(Object::toString)
                    .toList();
        }

        /** The plan for each change; empty where it is refused. */
        List<Optional<UndoPlan>> undos() throws IOException {
            List<Optional<UndoPlan>> plans = new ArrayList<>(List.of(Optional.empty()));
            try (OpenPast past = OpenPast.of(node.data())) {
                UndoPlanner planner =
                        new UndoPlanner(view(), past, target(), NONE, new UndoOptions(false));
                for (long number : numbers.subList(1, STEPS)) {
                    try {
                        plans.add(Optional.of(planner.of(number)));
                    } catch (RefusedException refused) {
                        refusals.add(refused.getMessage());
                        plans.add(Optional.empty());
                    }
                }
            }
            return plans;
        }

        Map<String, String> restored(int position) throws IOException {
            try (OpenPast past = OpenPast.of(node.data())) {
                Moment moment = Moment.after(numbers.get(position));
                return after(
                        RestorationPlan.of(
                                past,
                                Subject.OfPath.EVERYTHING,
                                moment,
                                target(),
                                true,
                                this::view,
                                NONE));
            }
        }

        Map<String, String> applied(int position) throws IOException {
            Path root = copyOf(trees.get(position));
            try (OpenPast past = OpenPast.of(node.data())) {
                DirectoryMerge merge =
                        new DirectoryMerge(
                                root, List.of(), node.files(), StateFiles.in(past), false, _ -> {});
                return after(merge.toWrite().plan(node.files(), true));
            }
        }

        Map<String, String> renamed() throws IOException {
            return edited(tree(), References.renamed(node.files(), "node2", "renamed"));
        }

        /** The fixes for a tree that has lost its guests. */
        Map<String, String> fixed() throws IOException {
            Map<String, String> rest = new TreeMap<>(tree());
            rest.keySet().removeIf(path -> GuestPath.parse(path) != null);
            return edited(rest, ConfigCheck.fixes(new MountedFiles(copyOf(rest))));
        }

        /** What an empty cluster gets when it adopts the guests of a node. */
        Map<String, String> adopted(String name) throws IOException {
            SharedFiles cluster = new MountedFiles(copyOf(Map.of("nodes/other/config", "")));
            return edited(
                    Map.of(),
                    AdoptionPlan.of(node.materializer.tree(), name, Map.of(), Set.of(), cluster)
                            .edits());
        }

        Map<String, String> after(RestorationPlan plan) {
            Map<String, String> result = new TreeMap<>(tree());
            for (Action action : plan.actions()) {
                if (action.refusal().isEmpty()) {
                    result.compute(
                            action.path(),
                            (_, _) -> action.wanted().map(Names::ofBytes).orElse(null));
                }
            }
            return result;
        }

        private static Map<String, String> edited(Map<String, String> tree, List<FileEdit> edits)
                throws IOException {
            Map<String, String> result = new TreeMap<>(tree);
            for (FileEdit edit : edits) {
                Optional<byte[]> present =
                        Optional.ofNullable(result.get(edit.path())).map(Names::toBytes);
                result.put(edit.path(), Names.ofBytes(edit.merge().of(present)));
            }
            return result;
        }

        private Path copyOf(Map<String, String> tree) throws IOException {
            Path root = Files.createTempDirectory(directory, "copy");
            for (Map.Entry<String, String> file : tree.entrySet()) {
                Files.createDirectories(root.resolve(file.getKey()).getParent());
                Files.write(root.resolve(file.getKey()), Names.toBytes(file.getValue()));
            }
            return root;
        }

        private RestorationTarget target() {
            return RestorationTarget.of(node.files());
        }

        private HistoryView view() throws IOException {
            if (view.isEmpty()) {
                view = Optional.of(HistoryView.ofStopped(node.data(), NONE));
            }
            return view.get();
        }

        private void closeView() throws IOException {
            if (view.isPresent()) {
                view.get().close();
            }
            view = Optional.empty();
        }

        @Override
        public void close() throws IOException {
            try (node) {
                closeView();
            }
        }
    }
}
