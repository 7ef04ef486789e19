package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.cli.InterruptedNode.Guest;
import org.jpmxcfs.fuse.cli.InterruptedNode.Outage;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Random outages, damage and steps of a clock: each answer about the past agrees with an
 * independent record of what was served, or names its gap or the clock. {@code -Dgap.seeds=N} sets
 * the number of seeds, and {@code -Dgap.first=N} the first.
 */
@Tag("slow")
class GapPropertyTest {
    private static final List<Integer> IDS = List.of(100, 101, 102);
    private static final int MOMENTS_OF_EACH_KIND = 5;
    private static final Pattern GAP =
            Pattern.compile("\\bgap\\b|removed from the history|a clock was");
    private static final Pattern ABSENT = Pattern.compile("was not there|did not exist");
    private static final Pattern ROW =
            Pattern.compile("(?m)^ *(\\d+)  [a-z]{8}  .*?  vm (\\d+) +(.*)$");

    /** Damage costs the creation of a guest, which is saved again later. */
    private static final long SEED_WITH_LOST_CREATION = 22;

    /** Damage costs the creation of a guest, and the transfer after an outage removes it. */
    private static final long SEED_WITH_GUEST_ONLY_BETWEEN_GAPS = 130;

    /** Damage costs the end of a save, and the transfer after an outage removes the guest. */
    private static final long SEED_WITH_LOST_RENAME = 176;

    @TempDir private Path directory;
    private final List<Instant> times = new ArrayList<>();
    private final List<Long> entries = new ArrayList<>();
    private final List<Integer> recordedMemories = new ArrayList<>();
    private InterruptedNode node;
    private Random random;

    /**
     * A moment as a command gets it.
     *
     * @param mayBeUnknown whether an answer may name a gap
     */
    private record Question(String moment, Map<Integer, Guest> served, boolean mayBeUnknown) {}

    static LongStream seeds() {
        long first = Long.getLong("gap.first", TestSeed.get() % 1_000_000);
        return LongStream.concat(
                LongStream.of(
                        SEED_WITH_LOST_CREATION,
                        SEED_WITH_GUEST_ONLY_BETWEEN_GAPS,
                        SEED_WITH_LOST_RENAME),
                LongStream.range(first, first + Integer.getInteger("gap.seeds", 8)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldAnswerWithWhatWasServedOrNameTheGap(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        try (InterruptedNode interrupted = new InterruptedNode(directory)) {
            node = interrupted;
            boolean isDamaged = seed % 2 == 0;
            live(isDamaged);
            isDamaged = isDamaged && node.lose(anyOf(recordedMemories));
            node.stop();

            for (int i = 0; i < MOMENTS_OF_EACH_KIND; i++) {
                Instant time = anyOf(times);
                judge(
                        new Question(
                                time.toString(),
                                node.servedAt(time),
                                isDamaged || node.precedesCatchUp(time)));
                long entry = anyOf(entries);
                judge(new Question(Long.toString(entry), node.servedAfter(entry), isDamaged));
            }
            judgeChanges();
        } catch (AssertionError violated) {
            throw new AssertionError(
                    "seed %d: %s%n%s".formatted(seed, violated.getMessage(), node), violated);
        }
    }

    @ParameterizedTest(name = "a clock {0} s ahead on node {1}")
    @CsvSource({"500, 0", "-500, 0", "500, 2", "-500, 2"})
    void shouldAnswerWithWhatWasServedOrNameTheClock(long errorSeconds, int wrongNode)
            throws IOException {
        long seed = TestSeed.get();
        random = new Random(seed);
        try (InterruptedNode stepped = new InterruptedNode(directory)) {
            node = stepped;
            node.save(IDS.getFirst());
            Instant longBefore = node.now();
            node.idle(2 * 86_400);
            node.save(IDS.getFirst());
            actOn(0, 0);
            actOn(wrongNode, errorSeconds);
            actOn(0, 0);
            node.save(IDS.getFirst());
            judge(new Question("now", node.servedAt(node.now()), false));
            node.idle(3_600);
            node.save(IDS.getFirst());

            for (Instant time : times) {
                judgeQuery(new Question(time.toString(), node.servedAt(time), true));
            }
            Instant any = anyOf(times);
            judge(new Question(any.toString(), node.servedAt(any), true));
            judgeQuery(new Question(node.now().toString(), node.servedAt(node.now()), false));
            judgeQuery(new Question(longBefore.toString(), node.servedAt(longBefore), false));
        } catch (AssertionError violated) {
            throw new AssertionError(
                    "seed %d: %s%n%s".formatted(seed, violated.getMessage(), node), violated);
        }
    }

    /** Begins with a save, so that the clock leaves a trace. */
    private void actOn(int nodeId, long errorSeconds) throws IOException {
        node.writeOn(nodeId, errorSeconds);
        node.save(anyOf(IDS));
        times.add(node.now());
        for (int left = random.nextInt(4); left > 0; left--) {
            act();
        }
    }

    // --- the life of the node -------------------------------------------------------------------

    /** An archive would serve what damage has cost, so a node that gets damaged has none. */
    private void live(boolean isDamaged) throws IOException {
        recordedMemories.add(node.save(IDS.getFirst()));
        for (int round = 0; round < 6; round++) {
            node.endSegment();
            for (int left = random.nextInt(2, 6); left > 0; left--) {
                act().ifPresent(recordedMemories::add);
                entries.add(node.lastIndex());
            }
            if (random.nextInt(isDamaged ? 5 : 2) == 0) {
                Outage[] causes = Outage.values();
                node.begin(causes[random.nextInt(causes.length - (isDamaged ? 1 : 0))]);
                node.write("ha/manager_status");
                for (int left = random.nextInt(5); left > 0; left--) {
                    act();
                }
                node.catchUp();
            } else if (!isDamaged && random.nextInt(3) == 0) {
                node.archive();
            }
        }
    }

    /** Does one random thing; returns the new memory if that was a save. */
    private Optional<Integer> act() throws IOException {
        int id = anyOf(IDS);
        Optional<Integer> memory = Optional.empty();
        int choice = random.nextInt(10);
        if (choice < 2 && node.has(id)) {
            node.destroy(id);
        } else if (choice == 2 && node.has(id)) {
            node.migrate(id);
        } else if (choice == 3) {
            node.log();
        } else if (choice == 4) {
            node.write("ha/manager_status");
        } else {
            memory = Optional.of(node.save(id));
        }
        times.add(node.now());
        return memory;
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // --- states ---------------------------------------------------------------------------------

    private void judge(Question question) throws IOException {
        for (int id : IDS) {
            judgeShow(question, id);
        }
        judgeDiff(question);
        judgeReplay(question);
        judgeQuery(question);
    }

    private void judgeShow(Question question, int id) throws IOException {
        Optional<Guest> served = Optional.ofNullable(question.served().get(id));
        String path = served.map(Guest::path).orElse(InterruptedNode.pathOf(id));
        CommandRun run = run("show", path, "--at=" + question.moment());
        if (namesGap(question, run)) {
            return;
        }
        if (served.isEmpty()) {
            assertTrue(ABSENT.matcher(run.err()).find(), () -> question + " " + run);
        } else {
            assertEquals(
                    served.get().text(),
                    rowsOf(run).getFirst().path("text").asString(),
                    question::toString);
        }
    }

    /** Compared with the empty tree of the first entry, all guests are new. */
    private void judgeDiff(Question question) throws IOException {
        CommandRun run = run("diff", "nodes", "--from=3", "--to=" + question.moment());
        if (namesGap(question, run)) {
            return;
        }
        Map<String, String> unlisted = new TreeMap<>();
        question.served().values().forEach(guest -> unlisted.put(guest.path(), guest.text()));
        for (JsonNode file : rowsOf(run)) {
            String served = unlisted.remove(file.get("pathAfter").asString());
            String lines = file.get("unified").asString();
            assertTrue(
                    GAP.matcher(lines).find() || lines.endsWith("+" + served),
                    () -> question + " " + file);
        }
        assertEquals(Map.of(), unlisted, question::toString);
    }

    private void judgeReplay(Question question) throws IOException {
        Path into = Files.createTempDirectory(directory, "replayed");
        CommandRun run = run("replay", "--to=" + question.moment(), "--into=" + into);
        if (namesGap(question, run)) {
            return;
        }
        assertEquals(0, run.status(), run::toString);
        for (int id : IDS) {
            Guest served = question.served().get(id);
            Path file = into.resolve(served == null ? InterruptedNode.pathOf(id) : served.path());
            assertEquals(
                    served == null ? "" : served.text(),
                    Files.exists(file) ? Files.readString(file) : "",
                    question::toString);
        }
    }

    private void judgeQuery(Question question) throws IOException {
        CommandRun run = run("query", "SELECT id, memory FROM guests", "--at=" + question.moment());
        if (!namesGap(question, run)) {
            Map<Integer, Integer> served = new TreeMap<>();
            question.served().forEach((id, guest) -> served.put(id, guest.memory()));
            Map<Integer, Integer> answered = new TreeMap<>();
            rowsOf(run)
                    .forEach(row -> answered.put(row.get("id").asInt(), row.get("memory").asInt()));
            assertEquals(served, answered, question::toString);
        }
    }

    /** Also checks that there is a gap to name, and that programs learn of it. */
    private static boolean namesGap(Question question, CommandRun run) throws IOException {
        if (!GAP.matcher(run.err()).find()) {
            return false;
        }
        assertTrue(question.mayBeUnknown(), () -> "needless: " + question + " " + run);
        if (run.status() == 0) {
            for (JsonNode row : rowsOf(run)) {
                assertTrue(GAP.matcher(row.path("warnings").toString()).find(), run::toString);
            }
        }
        return true;
    }

    // --- changes --------------------------------------------------------------------------------

    /** The words and the values of each listed change must fit the states before and after it. */
    private void judgeChanges() throws IOException {
        NavigableSet<Long> numbers = new TreeSet<>(List.of(0L));
        rowsOf(run("query", "SELECT change FROM change_names"))
                .forEach(row -> numbers.add(row.get("change").asLong()));
        String listing = CommandRun.on(node.data(), "history", "-n999").out();
        List<MatchResult> rows = ROW.matcher(listing).results().toList();
        assertFalse(rows.isEmpty(), listing);
        for (MatchResult row : rows) {
            long number = Long.parseLong(row.group(1));
            int id = Integer.parseInt(row.group(2));
            boolean wasThere = node.servedAfter(numbers.lower(number)).containsKey(id);
            boolean isThere = node.servedAfter(number).containsKey(id);
            if (row.group(3).startsWith("created")) {
                assertTrue(!wasThere && isThere, () -> row.group() + " in\n" + listing);
            } else if (row.group(3).matches("(removed|destroyed|deleted).*")) {
                assertTrue(wasThere && !isThere, () -> row.group() + " in\n" + listing);
            }
        }
        for (JsonNode edit :
                rowsOf(
                        run(
                                "query",
                                "SELECT change, id, old, new FROM changes WHERE setting = 'memory'"))) {
            long number = edit.get("change").asLong();
            int id = edit.get("id").asInt();
            assertEquals(
                    memoryAfter(numbers.lower(number), id),
                    edit.get("old").asInt(),
                    edit::toString);
            assertEquals(memoryAfter(number, id), edit.get("new").asInt(), edit::toString);
        }
    }

    /** The memory of a guest after an entry; 0 if it was not there. */
    private int memoryAfter(long index, int id) {
        return Optional.ofNullable(node.servedAfter(index).get(id)).map(Guest::memory).orElse(0);
    }

    private CommandRun run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--json");
        return CommandRun.on(node.data(), all.toArray(String[]::new));
    }

    private static List<JsonNode> rowsOf(CommandRun run) throws IOException {
        assertEquals(0, run.status(), run::toString);
        return JsonDefaults.builder()
                .build()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(run.out())
                .readAll();
    }
}
