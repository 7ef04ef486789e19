package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two clones with two branches each, and people on the node, work at random with the real git.
 *
 * <p>The model knows no merge bases, only who has seen which decision. A decision that was made
 * with another in view must win over it, without a conflict. A value that the other side has never
 * seen must win or cause a conflict. {@code -Dgit.rounds=N} runs more rounds.
 */
class GitModelTest {
    private static final int STEPS = 80;
    private static final List<String> FILES = List.of("a.cfg", "b.cfg");

    @TempDir Path root;
    private final List<String> steps = new ArrayList<>();
    private final Map<String, Decision> tree = new HashMap<>();
    private final List<Person> people = new ArrayList<>();
    private StoredNode node;
    private Random random;
    private int decisionCount;

    /**
     * The value of a file at one place.
     *
     * @param value the id of the decision that first had it
     * @param before the value to which an undo returns
     * @param seen the ids of this decision and of all that it was made in view of
     */
    private record Decision(int id, int value, int before, BitSet seen) {
        boolean hasSeen(Decision other) {
            return seen.get(other.id);
        }

        String text() {
            return value + "\n";
        }
    }

    private static final class Person {
        private final Clone clone;
        private final Map<String, Map<String, Decision>> branches = new HashMap<>();
        private String branch = "main";

        Person(Clone clone, Map<String, Decision> start) {
            this.clone = clone;
            branches.put(branch, new HashMap<>(start));
        }

        Map<String, Decision> files() {
            return branches.get(branch);
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("git.rounds", 2)).map(i -> TestSeed.get() + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("slow")
    void shouldLoseNoDecisionAndBringNoneBack(long seed) throws IOException {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        try (StoredNode opened = StoredNode.open(root.resolve("data"))) {
            node = opened;
            begin();
            for (int step = 0; step < STEPS; step++) {
                step(people.get(random.nextInt(2)), FILES.get(random.nextInt(FILES.size())));
            }
            converge();
        } catch (AssertionError | UserException e) {
            steps.forEach(System.out::println);
            throw new AssertionError("with -Dseed=" + seed + ", after the steps in the output", e);
        }
    }

    private void begin() throws IOException {
        for (String file : FILES) {
            saveOnNode(file, fresh());
        }
        Clone first = new Clone(root.resolve("first"), node);
        first.pull();
        people.add(new Person(first, tree));
        people.add(new Person(first.cloneTo(root.resolve("second")), tree));
    }

    private void step(Person person, String file) throws IOException {
        Decision own = person.files().get(file);
        switch (random.nextInt(16)) {
            case 0, 1 -> commit(person, file, fresh(own));
            case 2, 3 -> commit(person, file, undoOf(own));
            case 4 -> saveOnNode(file, fresh(tree.get(file)));
            case 5 -> saveOnNode(file, undoOf(tree.get(file)));
            case 6, 7 -> pull(person);
            case 8, 9, 10 -> apply(person, FILES);
            case 11 -> apply(person, List.of(file));
            case 12 -> tryUnconfirmed(person);
            case 13 -> applyBeforeCommit(person, file);
            case 14 -> switchBranch(person);
            default -> mergeWithGit(person, people.get(random.nextInt(2)));
        }
    }

    /** In the end everybody pulls and applies, and all have the same. */
    private void converge() throws IOException {
        for (Person person : people) {
            pull(person);
            apply(person, FILES);
        }
        for (Person person : people) {
            pull(person);
            assertEquals(Map.of(), person.clone.sides());
        }
    }

    private Decision fresh(Decision... known) {
        return decide(decisionCount, known.length == 0 ? decisionCount : known[0].value, known);
    }

    private Decision undoOf(Decision last) {
        return last.before == last.value ? fresh(last) : decide(last.before, last.value, last);
    }

    private Decision decide(int value, int before, Decision... known) {
        BitSet seen = new BitSet();
        for (Decision decision : known) {
            seen.or(decision.seen);
        }
        seen.set(decisionCount);
        return new Decision(decisionCount++, value, before, seen);
    }

    private void log(Person person, String text) {
        steps.add(person.clone.directory.getFileName() + "/" + person.branch + ": " + text);
    }

    private void saveOnNode(String file, Decision decision) throws IOException {
        steps.add("node: " + file + " = " + decision.value);
        Clone.save(node, file, decision.text());
        tree.put(file, decision);
    }

    private void commit(Person person, String file, Decision decision) throws IOException {
        log(person, "commit " + file + " = " + decision.value);
        person.clone.commit(file, decision.text());
        person.files().put(file, decision);
    }

    private void switchBranch(Person person) {
        String other = person.branch.equals("main") ? "topic" : "main";
        log(person, "switch to " + other);
        if (!person.branches.containsKey(other)) {
            person.clone.git("branch", other);
            person.branches.put(other, new HashMap<>(person.files()));
        }
        person.clone.git("switch", "--quiet", other);
        person.branch = other;
    }

    private void pull(Person person) throws IOException {
        log(person, "pull");
        Set<String> conflicts = person.clone.pull();
        for (String file : FILES) {
            Decision own = person.files().get(file);
            if (conflicts.contains(file)) {
                assertTrue(mayConflict(own, tree.get(file)), "false conflict in " + file);
            } else {
                person.files().put(file, merged(own, tree.get(file), person.clone.read(file)));
            }
        }
        resolve(person, conflicts, tree);
    }

    private void resolve(Person person, Set<String> conflicts, Map<String, Decision> theirs)
            throws IOException {
        for (String file : conflicts) {
            Decision resolution = fresh(person.files().get(file), theirs.get(file));
            log(person, "resolve " + file + " = " + resolution.value);
            person.clone.write(file, resolution.text());
            person.files().put(file, resolution);
        }
        if (!conflicts.isEmpty()) {
            person.clone.git("commit", "--quiet", "--all", "--no-edit");
        }
    }

    private void apply(Person person, List<String> files) throws IOException {
        log(person, "apply " + files);
        try {
            person.clone.apply(files.equals(FILES) ? new String[0] : files.toArray(String[]::new));
        } catch (UserException refused) {
            log(person, "refused");
            assertTrue(
                    files.stream()
                            .anyMatch(it -> mayConflict(person.files().get(it), tree.get(it))),
                    "false conflict: " + refused.getMessage());
            for (String file : FILES) {
                assertEquals(tree.get(file).text(), Clone.textOn(node, file));
            }
            return;
        }
        for (String file : FILES) {
            Decision taken = files.contains(file) ? person.files().get(file) : tree.get(file);
            tree.put(file, merged(tree.get(file), taken, Clone.textOn(node, file)));
        }
    }

    /** An apply with {@code --try} whose time runs out. */
    private void tryUnconfirmed(Person person) throws IOException {
        Map<String, Decision> before = new HashMap<>(tree);
        apply(person, FILES);
        for (String file : FILES) {
            Decision tried = tree.get(file);
            if (tried.value != before.get(file).value) {
                saveOnNode(file, decide(before.get(file).value, tried.value, tried));
            }
        }
    }

    private void applyBeforeCommit(Person person, String file) throws IOException {
        Decision edit = fresh(person.files().get(file));
        log(person, "edit " + file + " = " + edit.value);
        person.clone.write(file, edit.text());
        person.files().put(file, edit);
        apply(person, FILES);
        commit(person, file, edit);
    }

    /** Git's own conflicts are not judged: it does not know what the tree has merged. */
    private void mergeWithGit(Person person, Person other) throws IOException {
        String branch =
                other.branches.containsKey("topic") && random.nextBoolean() ? "topic" : "main";
        log(person, "git pull " + other.clone.directory.getFileName() + " " + branch);
        Map<String, Decision> theirs = Map.copyOf(other.branches.get(branch));
        String from = other.clone.directory.toString();
        person.clone.tryGit("pull", "--quiet", "--no-rebase", "--no-edit", from, branch);
        Set<String> conflicts =
                Set.copyOf(
                        person.clone
                                .git("diff", "--name-only", "--diff-filter=U")
                                .lines()
                                .toList());
        boolean isMisjudged = false;
        for (String file : FILES) {
            Decision own = person.files().get(file);
            Decision their = theirs.get(file);
            if (conflicts.contains(file)) {
                continue;
            }
            Decision newer = own.hasSeen(their) ? own : their;
            if (!areConcurrent(own, their) && !newer.text().equals(person.clone.read(file))) {
                isMisjudged = true;
                person.files().put(file, newer);
            } else {
                person.files().put(file, merged(own, their, person.clone.read(file)));
            }
        }
        resolve(person, conflicts, theirs);
        if (isMisjudged) {
            log(person, "git has misjudged");
            assertThrows(UserException.class, person.clone::apply);
            pull(person);
        }
    }

    private static boolean areConcurrent(Decision one, Decision other) {
        return !one.hasSeen(other) && !other.hasSeen(one);
    }

    private static boolean mayConflict(Decision one, Decision other) {
        return areConcurrent(one, other) && one.value != other.value;
    }

    /** Judges the result of a merge without a conflict, and returns it as a decision. */
    private Decision merged(Decision own, Decision other, String result) {
        if (!areConcurrent(own, other)) {
            Decision newer = own.hasSeen(other) ? own : other;
            assertEquals(newer.text(), result, "the later decision wins");
            return newer;
        }
        Decision winner = own.text().equals(result) ? own : other;
        Decision loser = own.text().equals(result) ? other : own;
        assertEquals(winner.text(), result, "one of two decisions wins");
        assertTrue(winner.seen.get(loser.value), "a value is dropped unseen: " + loser.value);
        return decide(winner.value, winner.before, own, other);
    }
}
