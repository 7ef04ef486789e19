package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name or number that was shown means the same entries in every later release. */
@Tag("slow")
class ChangeBoundsTest {
    /**
     * Name, first entry and number, as d4d2155e listed its recorded data. The last three are the
     * deletion of one user under one lock, which is one change in a new journal.
     */
    private static final List<String> SHOWN =
            List.of(
                    "tkdzsnqn 8 8",
                    "ggfkbjmr 11 11",
                    "cqssmlvm 17 17",
                    "hlgsprzp 20 20",
                    "dgchrzhd 23 23",
                    "gkjlmzld 24 26",
                    "wbsmplfs 30 30",
                    "gxfnbxvp 34 34",
                    "dtkmgfwp 38 38");

    private static final ChangeQuery ALL =
            ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);

    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheChangesOfTheLastRelease(boolean hasView) throws IOException {
        DataDirectory data = ReleasedData.unpack("d4d2155e", dir);
        if (!hasView) {
            DerivedDatabase.delete(data.view());
        }

        assertEquals(SHOWN, bounds(data));
        DerivedDatabase.delete(data.view());
        assertEquals(SHOWN, bounds(data));
    }

    @Test
    void shouldKeepWhatAnotherRuleHasJoinedAndSplit() throws IOException {
        DataDirectory data = ReleasedData.unpack("d4d2155e", dir);
        try (DerivedDatabase older = DerivedDatabase.toWrite(data.view())) {
            older.run("UPDATE steps SET change = 20 WHERE entry = 23");
            older.run("UPDATE steps SET change = 26 WHERE entry = 26");
        }
        List<String> shown = List.of("8 8", "11 11", "17 17", "20 23", "24 25", "26 26");

        assertEquals(shown, numbers(bounds(data)).subList(0, 6));
        DerivedDatabase.delete(data.view());
        try (HistoryView view = HistoryView.temporary(data, ProgressListener.NONE)) {
            assertEquals(shown, numbers(bounds(view)).subList(0, 6));
        }
        assertEquals(shown, numbers(bounds(data)).subList(0, 6));
    }

    @Test
    void shouldFillDamagedBoundsFromTheView() throws IOException {
        try (ClusterStory story = storyWithUsers()) {
            deleteAnn(story, worker("", ""), 900);
            List<String> shown = bounds(story.data);

            Files.writeString(story.data.changeBounds(), "not a database, but long enough for one");
            assertEquals(shown, bounds(story.data));
            DerivedDatabase.delete(story.data.view());

            assertEquals(shown, bounds(story.data));
        }
    }

    @Test
    void shouldLetALateAuthorRegroupStepsThatWereShownBeforeARebuild() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.by(worker("", "")).save("priv/shadow.cfg", "ann:x:\n");
            long last = story.save("user.cfg", "user:ann@pve:1:0::::::\n").lastIndex();
            assertEquals(2, bounds(story.data).size());

            DerivedDatabase.delete(story.data.view());
            story.name(1, last, "root@pam");

            assertEquals(List.of("1 7"), numbers(bounds(story.data)));
            DerivedDatabase.delete(story.data.view());
            assertEquals(List.of("1 7"), numbers(bounds(story.data)));
        }
    }

    @Test
    void shouldIgnoreTheBoundsOfEntriesThatOthersHaveReplaced() throws IOException {
        try (ClusterStory lost = new ClusterStory(dir.resolve("lost"));
                ClusterStory story = new ClusterStory(dir.resolve("present"))) {
            lost.write("a", "1").write("b", "1");
            assertEquals(List.of("1 2", "3 4"), numbers(bounds(lost.data)));
            Files.copy(lost.data.changeBounds(), dir.resolve("bounds"));
            DerivedDatabase.delete(story.data.changeBounds());
            Files.move(dir.resolve("bounds"), story.data.changeBounds());

            story.after(5_000).write("a", "1").append("a", "2").append("a", "3");

            assertEquals(List.of("1 4"), numbers(bounds(story.data)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldJoinTheSavesOfOneProcessUnderOneLock(boolean isKnown) throws IOException {
        try (ClusterStory story = storyWithUsers()) {
            long start = story.lastIndex();
            Author by = isKnown ? worker("", "") : Author.UNKNOWN;

            deleteAnn(story, by, 900);
            story.lock("file-user_cfg").saveAs(900, "user.cfg", "").unlock("file-user_cfg");

            assertEquals(
                    List.of("user ann@pve: removed, with secret", "user bob@pve: removed"),
                    story.wordsAfter(start));
        }
    }

    @Test
    void shouldNotJoinTheSaveOfAnotherProcessDuringALock() throws IOException {
        try (ClusterStory story = storyWithUsers()) {
            long start = story.lastIndex();

            story.later(Author.UNKNOWN).lock("file-user_cfg");
            story.saveAs(900, "user.cfg", "").saveAs(901, "datacenter.cfg", "keyboard: de\n");

            assertEquals(2, story.changesAfter(start).size());
        }
    }

    @Test
    void shouldRebuildTheViewForAnotherTableOfSettings() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.save(ClusterStory.vm("node1", 100), "cipassword: hunter2\n").view().close();
            try (DerivedDatabase older = DerivedDatabase.toWrite(story.data.view())) {
                older.run("UPDATE texts SET text = 'hunter2' WHERE text GLOB '[*]*'");
                assertEquals(1, older.number("SELECT count(*) FROM texts WHERE text = 'hunter2'"));
                older.run("UPDATE state SET settings = 'one without that secret'");
            }

            assertFalse(story.changesAfter(0).getFirst().toString().contains("hunter2"));
        }
    }

    private ClusterStory storyWithUsers() throws IOException {
        ClusterStory story = new ClusterStory(dir);
        story.save("user.cfg", "user:ann@pve:1:0::::::\nuser:bob@pve:1:0::::::\n");
        return story.save("priv/shadow.cfg", "ann:a:\nbob:b:\n");
    }

    /** As Proxmox does it. */
    private static void deleteAnn(ClusterStory story, Author by, int pid) throws IOException {
        story.later(by).lock("file-user_cfg");
        story.saveAs(pid, "user.cfg", "user:ann@pve:0:0::::::\nuser:bob@pve:1:0::::::\n");
        story.lock("file-priv_shadow_cfg").saveAs(pid, "priv/shadow.cfg", "bob:b:\n");
        story.unlock("file-priv_shadow_cfg").saveAs(pid, "priv/tfa.cfg", "{}");
        story.saveAs(pid, "user.cfg", "user:bob@pve:1:0::::::\n").unlock("file-user_cfg");
    }

    private static List<String> bounds(DataDirectory data) throws IOException {
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            return bounds(view);
        }
    }

    private static List<String> bounds(HistoryView view) throws IOException {
        return view.newest(ALL, 100).stream()
                .map(Change::head)
                .map(head -> head.label() + " " + head.firstIndex() + " " + head.number())
                .toList();
    }

    private static List<String> numbers(List<String> bounds) {
        return bounds.stream().map(line -> line.substring(line.indexOf(' ') + 1)).toList();
    }
}
