package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.PlanPreview;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlanner;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.repair.BridgePlanner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of a journal in which a transfer stands for lost entries. */
@Tag("slow")
class RepairedJournalTest {
    private static final String WEB = vm("node1", 100);
    private static final String MAIL = vm("node1", 101);
    private static final String BUILD = vm("node1", 102);
    private static final String AUTHORITY = "pve-root-ca.pem";

    @TempDir Path directory;
    private ClusterStory story;
    private EntryRange lost;
    private long firstEdit; // of WEB after the range, as the second
    private long secondEdit;

    @BeforeEach
    void write() throws IOException {
        story = new ClusterStory(directory.resolve("data"));
        story.makeBase();
        story.save(AUTHORITY, "first certificate\n");
        as("ann").save(WEB, "cores: 1\nmemory: 512\nname: web\nsockets: 1\n");
        as("ann").save(MAIL, "cores: 1\nname: mail\n");

        long first = story.lastIndex() + 1;
        as("bob").edit(WEB, "512", "1024");
        as("bob").edit(MAIL, "cores: 1", "cores: 8");
        as("bob").save(BUILD, "cores: 1\nname: build\n");
        lost = new EntryRange(first, story.lastIndex());

        firstEdit = as("eve").edit(WEB, "cores: 1", "cores: 2").lastIndex();
        secondEdit = as("eve").edit(WEB, "sockets: 1", "sockets: 2").lastIndex();
        story.later(worker("eve@pve", "update VM 102: -cores 4")).edit(BUILD, "1", "4");
        as("eve").save(vm("node1", 103), "name: new\n");
        as("eve").save(AUTHORITY, "second certificate\n");
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldKeepTheChangesOnBothSidesWithTheirIds() throws IOException {
        List<ChangeHead> kept =
                heads().stream()
                        .filter(head -> head.number() < lost.first() || head.number() > lost.last())
                        .toList();

        bridge(lost);

        assertEquals(7, kept.size());
        assertEquals(kept, heads().stream().filter(head -> !Coverage.isUnexplained(head)).toList());
    }

    @Test
    void shouldShowAGapAndDestroyNoGuest() throws IOException {
        bridge(lost);

        assertEquals(
                List.of(
                        "tree: the journal was damaged; files whose content was lost count as changed",
                        "vm 100 web: changed",
                        "vm 101 mail: cores 1 -> 8",
                        "vm 102: changed",
                        "vm 103: changed", // nothing proves that its later save is its first
                        "file pve-root-ca.pem: certificate changed",
                        "vm 100 web: changed",
                        "vm 100 web: sockets 1 -> 2",
                        "vm 102 build: changed",
                        "vm 103 new: changed",
                        "file pve-root-ca.pem: certificate changed"),
                story.wordsAfter(lost.first()));
        try (HistoryView view = story.view()) {
            assertEquals(1, view.coverage().gaps().size());
            assertFalse(view.coverage().gaps().getFirst().resetsVersions());
        }
    }

    @Test
    void shouldBlameNoLaterAuthorForAChangeInTheGap() throws IOException {
        bridge(lost);

        Map<String, String> users = new TreeMap<>();
        try (HistoryView view = story.view()) {
            for (Blame line : view.blame(new Subject.OfPath(WEB), story.lastIndex())) {
                users.put(line.setting(), line.setBy().map(head -> head.by().apiUser()).orElse(""));
            }
        }
        assertEquals(
                Map.of(
                        "cores", "", "memory", "", "name", "ann@pve", "node", "ann@pve", "sockets",
                        "eve@pve"),
                users);
    }

    @Test
    void shouldUndoOnlyChangesWhoseEarlierContentIsKnown() throws IOException {
        bridge(lost);

        try (StoredNode present = StoredNode.open(directory.resolve("present"));
                HistoryView view = story.view();
                OpenPast past = OpenPast.of(story.data)) {
            present.files().makeDirectoriesAbove(WEB);
            present.files().replace(WEB, Names.toBytes(story.files().get(WEB)));
            RestorationTarget target =
                    new RestorationTarget(
                            present.files(), Optional.empty(), Optional.empty(), false);
            UndoPlanner undo =
                    new UndoPlanner(
                            view, past, target, ProgressListener.NONE, new UndoOptions(false));

            String refusal =
                    assertThrows(RefusedException.class, () -> undo.of(firstEdit)).getMessage();
            assertTrue(refusal.contains("was removed from the history"), refusal);
            assertEquals(
                    List.of("sockets 2 -> 1"),
                    PlanPreview.of(undo.of(secondEdit).files()).stream()
                            .map(item -> item.what())
                            .toList());
        }
    }

    @Test
    void shouldRebuildAViewWhoseLastEntriesATransferToTheSameTreeHasReplaced() throws IOException {
        assertEquals(10, heads().size());

        bridge(new EntryRange(lost.last() + 1, story.lastIndex()));

        assertEquals(6, heads().size());
        assertTrue(Coverage.isUnexplained(heads().get(5)));
    }

    private ClusterStory as(String user) {
        return story.later(worker(user + "@pve", ""));
    }

    private List<ChangeHead> heads() throws IOException {
        return story.changesAfter(0).stream().map(Change::head).toList();
    }

    /** Replaces a range by its bridge. The view and the bounds of the changes stay as they are. */
    private void bridge(EntryRange range) throws IOException {
        Path database = directory.resolve("config.db");
        DatabaseRebuild.run(
                story.data.base(),
                database,
                story.journal,
                story.journal.id(),
                story.lastIndex(),
                ProgressListener.NONE);
        Bridge bridge =
                BridgePlanner.plan(
                                story.journal,
                                story.journal.id(),
                                story.data.base(),
                                null,
                                database,
                                List.of(range),
                                ProgressListener.NONE)
                        .orElseThrow()
                        .getFirst();
        assertEquals(range.last(), bridge.lastIndex());
        List<Entry> entries = new ArrayList<>();
        for (long index = range.first(); index <= story.lastIndex(); index++) {
            entries.add(
                    index <= range.last() ? bridge.entry(index) : story.journal.entry(index, null));
        }
        story.journal.truncateFrom(range.first());
        for (Entry entry : entries) {
            story.journal.append(entry);
        }
    }
}
