package org.jpmxcfs.materializer.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.log.model.MutationKind;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Every release computes the same from the same entries. A recording is named after the release
 * that computed its trace, and is never changed or removed.
 */
class PinnedRulesTest {
    private static final List<String> RECORDINGS = List.of("ef56f7e1", "ef56f7e1-full");

    /** Only a node gives these, to a request that has not become an entry. */
    private static final Set<Refusal> NOT_OF_THE_TREE =
            EnumSet.of(Refusal.NO_QUORUM, Refusal.IO_ERROR);

    private static final String ADVICE =
            "An entry has another effect than in released versions. Members of a mixed cluster"
                    + " would diverge, and old journals would replay to other trees. Take the change"
                    + " back, even if it fixes a defect, and do not record the trace again. A new"
                    + " rule needs a new kind of entry, which is submitted only when all members"
                    + " know it: see 'A new kind of entry' in CONTRIBUTING.md.";

    /** A prime, so that reloads fall on all steps of the journal's episodes. */
    private static final int RELOAD_EVERY_ENTRIES = 41;

    @ParameterizedTest
    @FieldSource("RECORDINGS")
    void shouldComputeTheRecordedOutcomesChecksumsAndTrees(String recording) throws IOException {
        assertTrace(recording, journal(recording).trace());
    }

    @Test
    void shouldComputeTheSameWithATreeThatIsReloadedFromTheDatabase(@TempDir Path directory)
            throws IOException {
        try (SqliteStore store = SqliteStore.open(directory.resolve("config.db"))) {
            store.setJournal(new UUID(1, 1));

            List<String> trace =
                    journal("ef56f7e1").trace(load(store), tree -> reloadIfDue(tree, store));

            assertTrace("ef56f7e1", trace);
        }
    }

    @Test
    void shouldHaveRecordedEveryKindOfEntryAndEveryRefusal() throws IOException {
        Set<MutationKind> kinds = EnumSet.allOf(MutationKind.class);
        Set<Refusal> refusals = EnumSet.complementOf(EnumSet.copyOf(NOT_OF_THE_TREE));

        for (String recording : RECORDINGS) {
            for (String line : recordedTrace(recording)) {
                String[] words = line.split(" ", -1);
                kinds.removeIf(kind -> kind.name().equals(words[1]) && words[2].startsWith("done"));
                refusals.removeIf(refusal -> refusal.name().equals(words[2]));
            }
        }

        String advice = "No recording has these. Add one: see docs/internals/testing.md";
        assertEquals(Set.of(), kinds, advice);
        assertEquals(Set.of(), refusals, advice);
    }

    private static void assertTrace(String recording, List<String> trace) throws IOException {
        List<String> recorded = recordedTrace(recording);
        for (int i = 0; i < Math.min(recorded.size(), trace.size()); i++) {
            assertEquals(recorded.get(i), trace.get(i), ADVICE);
        }
        assertEquals(recorded.size(), trace.size());
    }

    /** The database never holds an open transfer; a start would replay that. */
    private static Tree reloadIfDue(Tree tree, SqliteStore store) {
        if (tree.appliedIndex() % RELOAD_EVERY_ENTRIES != 0 || tree.openTransfer() != null) {
            return tree;
        }
        try {
            Changes changes = tree.drainChanges();
            store.flush(changes);
            return load(store);
        } catch (StoreException e) {
            throw new AssertionError(e);
        }
    }

    private static Tree load(SqliteStore store) throws StoreException {
        TreeLoader loader = new TreeLoader();
        store.load(loader);
        return loader.load(store, new LockTable(() -> 0), 0);
    }

    private static SampleJournal journal(String recording) throws IOException {
        try (InputStream in = resource(recording + ".journal")) {
            return SampleJournal.read(in);
        }
    }

    private static List<String> recordedTrace(String recording) throws IOException {
        try (InputStream in = new GZIPInputStream(resource(recording + ".trace.gz"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
    }

    private static InputStream resource(String name) {
        return PinnedRulesTest.class.getResourceAsStream("/rules/" + name);
    }
}
