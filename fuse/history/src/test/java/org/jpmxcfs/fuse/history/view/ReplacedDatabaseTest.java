package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No change continues across a replaced database, whose versions and locks are used again. */
@Tag("slow")
class ReplacedDatabaseTest {
    private static final String GUEST = vm("node1", 100);

    private ClusterStory story;
    private long backup; // the entry whose tree comes back

    @BeforeEach
    void begin(@TempDir Path dir) throws IOException {
        story = new ClusterStory(dir).onNode(1);
        story.save(GUEST, "cores: 1\n").save("datacenter.cfg", "keyboard: de\n");
        backup = story.lock("file-user_cfg").unlock("file-user_cfg").lastIndex();
    }

    @AfterEach
    void end() throws IOException {
        story.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheAuthorAndTimeOfAnOldChange(boolean restarts) throws IOException {
        ChangeHead old = editAsBob();
        story.after(60_000).cutOff().replaceDatabase(backup);
        if (restarts) {
            story.view().close();
        }

        createGroupAsAlice();

        assertEquals(List.of("bob@pve", "alice@pve"), authors());
        assertEquals(old, heads().getFirst());
    }

    @Test
    void shouldDivideAChangeThatWasStoredAcrossTheReplacement() throws IOException {
        ChangeHead old = editAsBob();
        story.after(60_000).cutOff().replaceDatabase(backup);
        createGroupAsAlice();
        List<ChangeHead> divided = heads();
        long newStep = divided.getLast().firstIndex();
        try (DerivedDatabase bounds = DerivedDatabase.toWrite(story.data.changeBounds())) {
            bounds.run("UPDATE steps SET change = ? WHERE entry = ?", old.firstIndex(), newStep);
        }
        DerivedDatabase.delete(story.data.view());

        assertEquals(List.of("bob@pve", "alice@pve"), authors());
        assertEquals(divided, heads());
        try (DerivedDatabase bounds = DerivedDatabase.toRead(story.data.changeBounds())) {
            assertEquals(
                    newStep, bounds.number("SELECT change FROM steps WHERE entry = ?", newStep));
        }
    }

    @Test
    void shouldNoticeAReplacementWhoseVersionsHavePassedTheOldOnes() throws IOException {
        Author task = story.task("bob@pve", "qmdestroy 100");
        story.later(task).save(GUEST, "cores: 2\n").cutOff();
        for (int i = 0; i < 5; i++) {
            story.save("datacenter.cfg", "max_workers: %d\n".formatted(i + 1));
        }

        story.replaceDatabase(backup).by(task).save("user.cfg", "group:ops:::\n");

        assertEquals(List.of("bob@pve", "bob@pve"), authors());
    }

    /** The nodes that have missed nothing show one change, too. */
    @Test
    void shouldContinueATaskAcrossAnOrdinaryStateTransfer() throws IOException {
        Author task = story.task("bob@pve", "qmdestroy 100");
        story.later(task).save(GUEST, "cores: 2\n");
        story.cutOff().save("datacenter.cfg", "keyboard: fr\n").takeOver();

        story.by(task).save("user.cfg", "group:ops:::\n");

        assertEquals(List.of("bob@pve"), authors());
    }

    private ChangeHead editAsBob() throws IOException {
        story.later(worker("bob@pve", "update VM 100: -cores 2")).save(GUEST, "cores: 2\n");
        return heads().getFirst();
    }

    /** The worker is the one that has served Bob. */
    private void createGroupAsAlice() throws IOException {
        story.later(worker("alice@pve", "POST /access/groups")).lock("file-user_cfg");
        story.save("user.cfg", "group:ops:::\n").unlock("file-user_cfg");
    }

    private List<ChangeHead> heads() throws IOException {
        return story.changesAfter(backup).stream()
                .map(Change::head)
                .filter(head -> head.takeover().isEmpty())
                .toList();
    }

    private List<String> authors() throws IOException {
        return heads().stream().map(ChangeHead::author).toList();
    }
}
