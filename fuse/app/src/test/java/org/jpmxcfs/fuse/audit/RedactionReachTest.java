package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two nodes see the same entries, and keep different parts of them. A redaction that one of them
 * requests must clean both, and change nothing else. {@code -Dredaction.histories=N} sets the
 * number of seeds.
 */
@Tag("slow")
class RedactionReachTest {
    private static final int PERIODS = 5;
    private static final String NOTES = "update VM 100: -description ";
    private static final String NEIGHBOUR = "nodes/n1/qemu-server/200.conf";

    @TempDir private Path directory;

    @FunctionalInterface
    private interface Step {
        void run(BusyCluster node) throws IOException;
    }

    static LongStream seeds() {
        return TestSeed.random().longs(Integer.getInteger("redaction.histories", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldRemoveThePasswordAndNothingElseOnEachNode(long seed) throws IOException {
        Random random = new Random(seed);
        Instant start = BusyCluster.start().minus(Duration.ofDays(2L * PERIODS + 1));
        try (BusyCluster asked = new BusyCluster(directory.resolve("asked"), seed, start, true);
                BusyCluster other =
                        new BusyCluster(directory.resolve("other"), seed, start, true)) {
            // given a password that stays for days, and an asked node that has lost its beginning
            List<BusyCluster> both = List.of(asked, other);
            String marker = "typed" + random.nextInt(1_000_000, 10_000_000); // in each spelling
            String password = marker + List.of("", ":x", "%41", " +").get(random.nextInt(4));
            boolean isLogged = random.nextBoolean();
            for (Step step : script(password, isLogged, random)) {
                onAll(both, step);
            }
            // A log line outlasts the versions.
            int lostPeriods = 1 + random.nextInt(isLogged ? PERIODS : PERIODS - 2);
            boolean hasGap = false;
            for (int period = 1; period <= PERIODS; period++) {
                String spelling = random.nextBoolean() ? password : urlEncoded(password);
                String value = period < PERIODS - 1 ? spelling : "none";
                String request = "update VM 100: -args period" + period;
                onAll(both, BusyCluster::runHa);
                onAll(both, node -> node.serve(request, BusyCluster.STORAGES, "#" + value + "\n"));
                long last = asked.node().lastIndex();
                onAll(both, node -> node.pause(Duration.ofDays(2)));
                onAll(both, BusyCluster::editGuest);
                if (period == lostPeriods) {
                    asked.node().dropJournalUpTo(last);
                }
                hasGap |= keepSome(other, last, random, isLogged);
            }
            assertTrue(holds(other, marker));
            Map<String, String> ofAsked = textsOf(asked);
            Map<String, String> ofOther = textsOf(other);

            // when it is redacted, and again where the command asks for that
            Redaction request = asked.search(password, "n2");
            redact(both, request);
            if ((request.places().isEmpty() || hasGap) && holds(other, marker)) {
                redact(both, other.search(password, "n3"));
            }

            // then
            String sent = new String(StatusJson.bytes(request), StandardCharsets.UTF_8);
            assertFalse(sent.contains(marker), sent);
            assertFalse(holds(asked, marker));
            assertFalse(holds(other, marker));
            assertKept(ofAsked, textsOf(asked), marker);
            assertKept(ofOther, textsOf(other), marker);
        }
    }

    /** Requests of one length, which one worker serves within a few milliseconds. */
    private static List<Step> script(String password, boolean isLogged, Random random) {
        List<Step> steps = new ArrayList<>();
        String setting = isLogged ? NOTES + password : "";
        steps.add(node -> node.serve(setting, BusyCluster.STORAGES, "#" + password + "\n"));
        for (String beginning : List.of(NOTES, NOTES, "update VM 200: -description ")) {
            for (int count = random.nextInt(3); count > 0; count--) {
                String value =
                        "%020d"
                                .formatted(random.nextLong() >>> 1)
                                .substring(20 - password.length());
                steps.add(node -> node.serve(beginning + value, NEIGHBOUR, "#" + value + "\n"));
            }
        }
        Collections.shuffle(steps, random);
        return steps;
    }

    private static String urlEncoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static void redact(List<BusyCluster> nodes, Redaction request) throws IOException {
        onAll(nodes, node -> node.request(request));
        onAll(nodes, BusyCluster::carryOutRedactions);
    }

    private static void onAll(List<BusyCluster> nodes, Step step) throws IOException {
        for (BusyCluster node : nodes) {
            step.run(node);
        }
    }

    /** Keeps the journal, archives it, or loses what it has not archived yet; true then. */
    private static boolean keepSome(BusyCluster node, long last, Random random, boolean mayHaveGap)
            throws IOException {
        StoredNode stored = node.node();
        boolean mayLose = mayHaveGap && stored.archive.lastIndex() > 0;
        switch (random.nextInt(mayLose ? 4 : 3)) {
            case 1 -> stored.archiveAll();
            case 2 -> {
                stored.archiveAll();
                stored.archive.protection().storeTrees(() -> false);
                stored.dropJournalUpTo(last);
            }
            case 3 -> {
                stored.dropJournalUpTo(last);
                stored.archiveAll();
                return true;
            }
            default -> {}
        }
        return false;
    }

    /** The contents, requests and log lines of a history, by where they are. */
    private static Map<String, String> textsOf(BusyCluster node) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (OpenPast past = OpenPast.of(node.data());
                JournalReader entries = past.timeline().entries()) {
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                texts.put("request " + entry.index(), entry.by().apiRequest());
                if (entry.mutation() instanceof LogMessage line) {
                    texts.put("line " + entry.index(), line.text());
                } else if (!(entry.mutation() instanceof Transfer.Committed)) { // only a digest
                    byte[] content = RemovedContent.contentOf(entry);
                    texts.put("content " + entry.index(), Names.ofBytes(content));
                }
            }
            for (long index :
                    List.of(past.timeline().baseIndex(), past.timeline().journalBaseIndex())) {
                try (PastState base = past.at(index, ProgressListener.NONE)) {
                    addTexts("base " + index, base.tree(), texts);
                }
            }
        }
        addTexts("present", node.node().materializer.tree(), texts);
        return texts;
    }

    private static void addTexts(String name, Tree tree, Map<String, String> texts) {
        for (Attributes file : tree.entries()) {
            if (!file.isDirectory()) {
                String content = Names.ofBytes(tree.contentOnce(file.inode()).toBytes());
                texts.put(name + " " + tree.pathOf(file.inode()), content);
            }
        }
        tree.clusterLog()
                .newest(ClusterLog.LINES_MAX)
                .forEach(line -> texts.put(name + " line " + line.index(), line.text()));
    }

    private static void assertKept(
            Map<String, String> before, Map<String, String> after, String marker) {
        before.values().removeIf(text -> text.contains(marker));
        assertFalse(before.isEmpty());
        before.forEach((place, text) -> assertEquals(text, after.get(place), place));
    }

    private static boolean holds(BusyCluster node, String text) throws IOException {
        node.node().materializer.flush();
        DataDirectory data = node.data();
        String stored = StoredTexts.in(data.journal());
        return (stored + StoredTexts.ofFile(data.base()) + StoredTexts.ofFile(data.database()))
                .contains(text);
    }
}
