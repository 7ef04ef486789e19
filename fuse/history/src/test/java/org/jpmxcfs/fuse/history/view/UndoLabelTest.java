package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoNote.Intent;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change is "undo of" another only where the command or the tab has said so. */
@Tag("slow")
class UndoLabelTest {
    private static final String USERS = "user.cfg";
    private static final String BOB = "user:bob@pve:1:0::::::\n";
    private static final String GRANT = "acl:1:/:bob@pve:PVEAuditor:\n";
    private static final String FIREWALL = "firewall/cluster.fw";
    private static final String REVOKED = "permission / bob@pve: PVEAuditor revoked";

    private ClusterStory story;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        story.save(USERS, BOB).later(worker("eve@pve", "")).save(USERS, BOB + GRANT);
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldNotLabelAReversalThatNobodyHasAnnounced() throws IOException {
        long start = story.lastIndex();

        story.later(worker("ann@pve", "")).save(USERS, BOB);
        story.later(worker("eve@pve", "")).save(USERS, BOB + GRANT);

        assertEquals(
                List.of(REVOKED, "permission / bob@pve: PVEAuditor granted"),
                story.wordsAfter(start));
    }

    @Test
    void shouldNameWhatTheCommandTakesBackOnEveryNode() throws IOException {
        List<ChangeHead> both = story.changesAfter(0).stream().map(Change::head).toList();
        Author undo = new Author(0, 0, 7, "jpmxcfs", "root", "undo 901-905@node3");
        UndoNote note =
                UndoNote.of(
                        undo,
                        UndoneChanges.of(both),
                        List.of(intent(USERS, BOB)),
                        Optional.empty());
        long start = story.lastIndex();

        story.later(undo.withoutApiUser()).save("priv/jpmxcfs/undo/1-a", json(note));
        story.save(USERS, BOB);

        assertEquals(
                List.of(
                        "permission / bob@pve: undo of %s, %s: PVEAuditor revoked"
                                .formatted(both.get(0).label(), both.get(1).label())),
                story.wordsAfter(start));
    }

    @Test
    void shouldLabelTheRequestOfTheTabOnceItsUserIsKnown() throws IOException {
        String name = announce(USERS, BOB);
        long start = story.lastIndex();
        story.by(worker("", "")).save(USERS, BOB);
        assertEquals(List.of(REVOKED), story.wordsAfter(start));

        story.name(start + 1, story.lastIndex(), "ann@pve");

        assertEquals(
                List.of("permission / bob@pve: undo of %s: PVEAuditor revoked".formatted(name)),
                story.wordsAfter(start));
        assertEquals("ann@pve", story.changesAfter(start).getFirst().head().author());
    }

    @Test
    void shouldShowTheRequestsThatBringARuleBackAsOneChange() throws IOException {
        String rules = "[RULES]\nIN DROP\nOUT DROP\n";
        story.later(worker("eve@pve", "")).save(FIREWALL, rules);
        story.later(worker("eve@pve", "")).save(FIREWALL, "[RULES]\nIN DROP\n");
        String name = announce(FIREWALL, rules);
        long start = story.lastIndex();

        int pid = 900;
        for (String next :
                List.of("|OUT DROP\nIN DROP", "IN DROP\n|OUT DROP", "IN DROP\nOUT DROP")) {
            story.after(3_000)
                    .by(new Author(0, Author.NO_LOGIN, pid++, "pvedaemon", "ann@pve", ""));
            story.save(FIREWALL, "[RULES]\n" + next + "\n");
        }

        assertEquals(
                List.of("firewall: undo of %s: rule added: OUT DROP".formatted(name)),
                story.wordsAfter(start));
    }

    @Test
    void shouldNotLetAnAnnouncementClaimAnotherUsersEdit() throws IOException {
        announce(USERS, BOB);
        long start = story.lastIndex();

        story.by(worker("eve@pve", "")).save(USERS, BOB);

        assertEquals(List.of(REVOKED), story.wordsAfter(start));
        assertEquals("eve@pve", story.changesAfter(start).getFirst().head().author());
    }

    @Test
    void shouldNotLetAnAnnouncementDisguiseAnotherEdit() throws IOException {
        announce(USERS, BOB);
        long start = story.lastIndex();

        story.by(worker("ann@pve", "")).save(USERS, BOB + "acl:1:/vms:bob@pve:Administrator:\n");

        assertEquals(
                List.of(REVOKED, "permission /vms bob@pve: Administrator granted"),
                story.wordsAfter(start));
    }

    /** Ann's tab announces the undo of the newest change. Returns its name. */
    private String announce(String path, String wanted) throws IOException {
        ChangeHead undone = story.changesAfter(story.lastIndex() - 1).getFirst().head();
        UndoNote note =
                UndoNote.ofTab(
                        "ann@pve",
                        new UndoRange(
                                undone.number(), undone.number(), Optional.of("node3"), false),
                        UndoneChanges.of(List.of(undone)),
                        List.of(intent(path, wanted)));
        story.later(Author.UNKNOWN).save(UndoNote.pathForTab("ann@pve"), json(note));
        return undone.label();
    }

    private Intent intent(String path, String wanted) {
        return new Intent(
                path,
                Optional.of(Names.toBytes(story.files().get(path))),
                Optional.of(Names.toBytes(wanted)));
    }

    private static String json(UndoNote note) throws IOException {
        return Names.ofBytes(StatusJson.bytes(note));
    }
}
