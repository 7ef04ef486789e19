package org.jpmxcfs.materializer.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.HistoryInternals;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.RandomWorkload;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Story;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDigest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bridged journal leads to the database's tree, and keeps the readable history. */
@Tag("slow")
class BridgePlannerTest {
    private static final int HISTORY_COUNT = Integer.getInteger("bridge.histories", 40);

    @TempDir Path directory;
    private final Story story = new Story();

    /** Entries from index 1 on, of which some cannot be read. */
    private record ListedEntries(List<Entry> entries, List<EntryRange> unreadable)
            implements EntrySource {
        boolean isReadable(long index) {
            return unreadable.stream()
                    .noneMatch(range -> range.first() <= index && index <= range.last());
        }

        @Override
        public long firstIndex() {
            return 1;
        }

        @Override
        public long lastIndex() {
            return entries.size();
        }

        @Override
        public boolean holds(long index, RecordPosition position) {
            return isReadable(index);
        }

        @Override
        public JournalReader reader(long fromIndex, RecordPosition near) {
            return new JournalReader() {
                private long index = fromIndex - 1;

                @Override
                public Entry next() throws JournalException {
                    if (!isReadable(++index)) {
                        throw new JournalException(
                                JournalException.Reason.DAMAGED, "entry " + index);
                    }
                    return index > entries.size() ? null : entries.get((int) index - 1);
                }

                @Override
                public RecordPosition position() {
                    return new RecordPosition(1, index);
                }

                @Override
                public void close() {}
            };
        }
    }

    @Test
    void shouldBridgeRandomDamageAtTheCostOfFewReadableEntries() throws IOException {
        Path parent = directory;
        List<Long> costs = new ArrayList<>();
        for (int i = 0; i < HISTORY_COUNT; i++) {
            long seed = TestSeed.get() + i;
            directory = Files.createDirectory(parent.resolve("history" + i));
            try {
                costs.add(bridgeRandomDamage(new Random(seed)));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }

        costs.sort(Comparator.naturalOrder());
        assertTrue(costs.get(costs.size() / 2) <= 80, costs::toString);
    }

    @Test
    void shouldFindATearAtEachEntryOfABridgeAndNowhereElse() throws IOException {
        List<Entry> entries = RandomWorkload.entries(new Random(1), 400);
        List<Bridge> bridges = plan(entries, List.of(new EntryRange(100, 200))).orElseThrow();
        Bridge bridge = bridges.getFirst();
        List<Entry> whole = bridged(entries, bridges);
        List<Entry> unmarked = new ArrayList<>(whole); // as earlier releases have written it
        unmarked.replaceAll(entry ->
                entry.requestId() < 0
                        ? new Entry(
                                entry.index(),
                                entry.term(),
                                0,
                                0,
                                entry.timeMillis(),
                                entry.mutation())
                        : entry);

        for (int index = 2; index <= entries.size(); index++) {
            assertFalse(isTorn(whole, whole, index) || isTorn(unmarked, unmarked, index));
            boolean isInside = index > bridge.firstIndex() && index <= bridge.lastIndex();
            if (isInside && !(entries.get(index - 2).mutation() instanceof Transfer)) {
                assertTrue(isTorn(entries, whole, index), "the beginning is put back");
                assertTrue(
                        isTorn(entries, unmarked, index)
                                || !(whole.get(index - 1).mutation() instanceof Transfer.Row));
            }
            if (isInside && !(entries.get(index - 1).mutation() instanceof Transfer)) {
                assertTrue(isTorn(whole, entries, index), "the end is put back");
                assertTrue(isTorn(unmarked, entries, index), "the end is put back at " + index);
            }
        }
    }

    private static boolean isTorn(List<Entry> before, List<Entry> from, int index)
            throws IOException {
        List<Entry> mixed = new ArrayList<>(before.subList(0, index - 1));
        mixed.addAll(from.subList(index - 1, from.size()));
        boolean isTorn = Bridge.isTornBefore(new ListedEntries(mixed, List.of()), index);
        assertEquals(isTorn, HistoryInternals.hasTear(mixed), "a replay agrees with the check");
        return isTorn;
    }

    /** Returns how many readable entries were replaced for each range. */
    private long bridgeRandomDamage(Random random) throws IOException {
        List<Entry> entries = RandomWorkload.entries(random, 1_500);
        if (random.nextInt(3) == 0) {
            store(entries, 1 + random.nextInt(400), "base.db");
        }
        if (random.nextBoolean()) {
            index(entries);
        }
        List<EntryRange> ranges = new ArrayList<>();
        long last = 0;
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            long first = last + 1 + random.nextInt(300);
            last = first + random.nextInt(random.nextBoolean() ? 3 : 150);
            ranges.add(new EntryRange(first, last));
        }

        List<Bridge> bridges = plan(entries, ranges).orElseThrow();

        assertSameHistory(entries, bridges);
        List<Long> replaced =
                bridges.stream()
                        .flatMap(bridge ->
                                LongStream.rangeClosed(bridge.firstIndex(), bridge.lastIndex())
                                        .boxed())
                        .toList();
        assertEquals(replaced.stream().sorted().distinct().toList(), replaced);
        long readable =
                replaced.stream().filter(new ListedEntries(entries, ranges)::isReadable).count();
        assertEquals(
                ranges.stream().mapToLong(range -> range.last() - range.first() + 1).sum(),
                replaced.size() - readable);
        return readable / ranges.size();
    }

    @Test
    void shouldNotLeaveASingleByteOfAPlaceholderThatPassesForText() throws IOException {
        story.create("a", "longer");
        EntryRange range = lose(() -> story.replace("a", ""));
        story.write("a", "short").delete("a");

        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();

        assertNoWrongContent(
                treeAt(written(), range.last() + 1),
                treeAt(bridged(written(), bridges), range.last() + 1));
    }

    @Test
    void shouldDateABridgeThatEndsAtAnElection() throws IOException {
        story.create("replaced", "first");
        EntryRange range = lose(() -> story.replace("replaced", "second").create("other", "text"));
        story.journal.append(new Entry(range.last() + 1, 1, 1, 0, 0, new Mutation.TermOpened()));
        story.replace("replaced", "third");

        Bridge bridge = plan(written(), List.of(range)).orElseThrow().getFirst();

        assertEquals(
                written().get((int) range.last() + 1).timeMillis(),
                bridge.entry(bridge.lastIndex()).timeMillis());
    }

    @Test
    void shouldKeepAllReadableEntriesIfTheRangeHasRoom() throws IOException {
        story.create("kept", "same").create("replaced", "first");
        EntryRange range = lose(() -> story.replace("replaced", "second").create("moved", "text"));
        story.replace("replaced", "third").rename("moved", "elsewhere");

        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();

        assertEquals(List.of(range), ranges(bridges));
        Tree after = treeAt(bridged(written(), bridges), range.last());
        assertArrayEquals(bytes("same"), content(after, "kept"));
        assertArrayEquals(bytes("text"), content(after, "moved"));
        assertTrue(RemovedContent.isAll(content(after, "replaced")));
        assertSameHistory(written(), bridges);
    }

    @Test
    void shouldLeadToAnIntactBaseAtTheEndOfABridge() throws IOException {
        story.create("a", "first");
        EntryRange range = lose(() -> story.replace("a", "second"));
        story.replace("a", "third");

        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();

        DatabaseOrigin.requireIntact(store(bridged(written(), bridges), range.last(), "later.db"));
    }

    @Test
    void shouldTakeOnlyTheRoomThatTheTransferNeeds() throws IOException {
        story.directories("d").replace("a", "lost").create("d/b", "readable");
        story.replace("d/b", "later");

        List<Bridge> bridges = plan(written(), List.of(new EntryRange(1, 4))).orElseThrow();

        assertEquals(List.of(new EntryRange(1, 6)), ranges(bridges));
        assertSameHistory(written(), bridges);
    }

    @Test
    void shouldOnlyPadARangeThatChangedNothing() throws IOException {
        story.create("a", "first");
        long index = story.add(new Mutation.VerificationAsked());
        story.replace("a", "second");
        List<EntryRange> ranges = List.of(new EntryRange(index, index));

        List<Bridge> bridges = plan(written(), ranges).orElseThrow();

        assertEquals(ranges, ranges(bridges));
        assertArrayEquals(bytes("first"), content(treeAt(bridged(written(), bridges), index), "a"));
        assertSameHistory(written(), bridges);
    }

    @Test
    void shouldKeepTheEntriesBetweenTwoRangesWithoutACheckpoint() throws IOException {
        EntryRange first = lose(() -> story.create("a", "lost"));
        story.replace("b", "readable");
        EntryRange last = lose(() -> story.create("c", "lost"));

        List<Bridge> bridges = plan(written(), List.of(first, last)).orElseThrow();

        assertEquals(List.of(first, last), ranges(bridges));
        assertSameHistory(written(), bridges);
    }

    @Test
    void shouldCarryAnEditWithSqlThatKeptTheAttributes() throws IOException {
        story.create("a", "de");
        Attributes file = treeAt(written(), 2).find("a");
        EntryRange range =
                lose(() -> {
                    story.add(new Transfer.Begun(Transfer.Source.DATABASE, 0, file.version(), ""));
                    story.add(
                            new Transfer.Row(
                                    file.inode(),
                                    0,
                                    file.version(),
                                    file.writer(),
                                    file.mtime(),
                                    false,
                                    "a",
                                    bytes("fr")));
                    story.add(new Transfer.Committed(RemovedContent.ofSize(32)));
                });

        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();

        assertArrayEquals(
                bytes("fr"), content(treeAt(bridged(written(), bridges), range.last()), "a"));
    }

    @Test
    void shouldKeepAPlaceForTheTargetOfARenameUnlessItsCreationIsProven() throws IOException {
        story.directories("nodes", "nodes/n1", "nodes/n1/lxc", "nodes/n2", "nodes/n2/lxc");
        story.create("nodes/n1/lxc/100.conf", "cores: 1").create("often", "first");
        EntryRange range = lose(() -> story.create("edited", "lost"));
        story.replace("edited", "readable").replace("created", "readable");
        story.directories("new").replace("new/inside", "readable");
        story.add(
                new Mutation.Rename(
                        Location.of("nodes/n1/lxc/100.conf"),
                        Location.of("nodes/n2/lxc/100.conf")));
        for (int i = 0; i < 100; i++) {
            story.replace("often", "again");
        }

        assertEquals(List.of("100.conf", "created", "edited", "often"), filesAfter(range));
        index(written());
        assertEquals(List.of("100.conf", "edited", "often"), filesAfter(range));
    }

    private List<String> filesAfter(EntryRange range) throws IOException {
        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();
        assertEquals(List.of(range), ranges(bridges));
        return treeAt(bridged(written(), bridges), range.last()).entries().stream()
                .filter(row -> !row.isDirectory())
                .map(Attributes::name)
                .sorted()
                .toList();
    }

    @Test
    void shouldReachUpToATransferThatRemovesAFileOfUnknownName() throws IOException {
        EntryRange range = lose(() -> story.create("a", "lost"));
        Tree tree = treeAt(written(), range.last());
        story.add(new Transfer.Begun(Transfer.Source.DATABASE, 0, tree.version(), ""));
        story.add(new Transfer.Dropped(new long[] {tree.find("a").inode()}));
        long commit = story.add(new Transfer.Committed(RemovedContent.ofSize(32)));
        story.create("b", "readable");

        List<Bridge> bridges = plan(written(), List.of(range)).orElseThrow();

        assertEquals(List.of(new EntryRange(range.first(), commit)), ranges(bridges));
    }

    @Test
    void shouldIgnoreCheckpointsOfOtherEntries() throws IOException {
        index(RandomWorkload.entries(new Random(1), 1_000));
        List<Entry> entries = RandomWorkload.entries(new Random(2), 1_000);

        List<Bridge> bridges = plan(entries, List.of(new EntryRange(50, 150))).orElseThrow();

        assertSameHistory(entries, bridges);
    }

    @Test
    void shouldGiveUpWithoutRoom() throws IOException {
        story.create("a", "text");

        assertEquals(Optional.empty(), plan(written(), List.of(new EntryRange(2, 2))));
    }

    @Test
    void shouldGiveUpIfTheBaseIsUnusable() throws IOException {
        EntryRange range = lose(() -> story.create("a", "text"));
        Files.writeString(directory.resolve("base.db"), "no database".repeat(100));

        assertEquals(Optional.empty(), plan(written(), List.of(range)));
    }

    /** Adds entries, and enough others that their range has room for a transfer. */
    private EntryRange lose(Runnable changes) {
        long first = story.journal.lastIndex() + 1;
        changes.run();
        for (int i = 0; i < 10; i++) {
            story.add(new Mutation.VerificationAsked());
        }
        return new EntryRange(first, story.journal.lastIndex());
    }

    private List<Entry> written() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (long index = 1; index <= story.journal.lastIndex(); index++) {
            entries.add(story.journal.entry(index, null));
        }
        return entries;
    }

    private void index(List<Entry> entries) throws IOException {
        HistoryIndexer indexer =
                HistoryInternals.eagerIndexer(directory, directory.resolve("base.db"));
        while (indexer.advance(new ListedEntries(entries, List.of()), Story.JOURNAL_ID)) {
            // One part at a time.
        }
        assertTrue(HistoryIndex.hasStates(HistoryIndex.in(directory)));
    }

    private Path store(List<Entry> entries, long index, String name) throws IOException {
        Path file = directory.resolve(name);
        try (SqliteStore store = SqliteStore.open(file)) {
            store.setJournal(Story.JOURNAL_ID);
            store.flush(treeAt(entries, index).drainChanges());
        }
        return file;
    }

    private Optional<List<Bridge>> plan(List<Entry> entries, List<EntryRange> ranges)
            throws IOException {
        return BridgePlanner.plan(
                new ListedEntries(entries, ranges),
                Story.JOURNAL_ID,
                directory.resolve("base.db"),
                HistoryIndex.in(directory),
                store(entries, entries.size(), "config.db"),
                ranges,
                ProgressListener.NONE);
    }

    /**
     * Each step that stays has the root, and so the change ID, that it had; no content is wrong.
     */
    private void assertSameHistory(List<Entry> entries, List<Bridge> bridges) throws IOException {
        List<Entry> repaired = bridged(entries, bridges);
        assertEquals(
                repaired.stream().sorted(Comparator.comparingLong(Entry::timeMillis)).toList(),
                repaired);
        try (Timeline timeline =
                        Timeline.open(
                                new ListedEntries(repaired, List.of()),
                                Story.JOURNAL_ID,
                                directory.resolve("base.db"),
                                null);
                Replayer replayer = timeline.replayer()) {
            Tree actual = replayer.tree();
            Tree expected = treeAt(entries, timeline.baseIndex());
            for (Entry entry : entries.subList((int) timeline.baseIndex(), entries.size())) {
                long version = expected.version();
                Entry substitute = replayer.next();
                expected.apply(entry);
                replayer.apply(substitute);
                if (entry.equals(substitute) && expected.version() != version) {
                    assertEquals(expected.root(), actual.root(), () -> "entry " + entry.index());
                    if (entry.index() % 8 == 0) {
                        assertNoWrongContent(expected, actual);
                    }
                }
            }
            assertArrayEquals(TreeDigest.of(expected), TreeDigest.of(actual));
            boolean isReplayed = bridges.getLast().lastIndex() > timeline.baseIndex();
            assertEquals(
                    isReplayed ? Tree.UNKNOWN_CHECKSUM : expected.checksum(), actual.checksum());
        }
    }

    private static void assertNoWrongContent(Tree expected, Tree actual) {
        for (Attributes file : actual.entries()) {
            String path = actual.pathOf(file.inode());
            if (!file.isDirectory() && !RemovedContent.isIn(content(actual, path))) {
                assertArrayEquals(
                        content(expected, path),
                        content(actual, path),
                        () -> path + " at " + actual.appliedIndex());
            }
        }
    }

    private static List<Entry> bridged(List<Entry> entries, List<Bridge> bridges) {
        List<Entry> repaired = new ArrayList<>(entries);
        for (Bridge bridge : bridges) {
            for (long index = bridge.firstIndex(); index <= bridge.lastIndex(); index++) {
                repaired.set((int) index - 1, bridge.entry(index));
            }
        }
        return repaired;
    }

    private static List<EntryRange> ranges(List<Bridge> bridges) {
        return bridges.stream()
                .map(bridge -> new EntryRange(bridge.firstIndex(), bridge.lastIndex()))
                .toList();
    }

    private static Tree treeAt(List<Entry> entries, long index) {
        Tree tree = RandomWorkload.emptyTree();
        entries.subList(0, (int) index).forEach(tree::apply);
        return tree;
    }

    private static byte[] content(Tree tree, String path) {
        return tree.content(tree.find(path).inode()).toBytes();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
