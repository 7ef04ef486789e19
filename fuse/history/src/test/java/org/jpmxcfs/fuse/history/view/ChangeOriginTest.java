package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who wrote a difference decides what it means. */
@Tag("slow")
class ChangeOriginTest {
    private static final String GUEST = ClusterStory.vm("node1", 100);
    private static final String PLAIN = "cores: 1\nscsi0: nas:vm-100-disk-0,size=8G\n";
    private static final String WHOLE = PLAIN + "\n[s1]\ncores: 1\n";
    private static final String OPTIONS = "datacenter.cfg";

    private ClusterStory story;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        start = story.save(GUEST, WHOLE).save(OPTIONS, "keyboard: de\n").lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @ParameterizedTest
    @CsvSource({
        "pvedaemon worke, renamed, PROXMOX",
        "qm, renamed, PROXMOX",
        "pve-ha-crm, renamed, PROXMOX",
        "pvestatd, renamed, PROXMOX",
        "sed, sed, OTHER",
        "bash, renamed, OTHER",
        "jpmxcfs, locked, OTHER",
        // The name and the way of saving disagree.
        "prune-snaps, locked, UNKNOWN",
        "qm, in place, PROXMOX",
        // The name leaves it open.
        "perl, locked, PROXMOX",
        "perl, sed, OTHER",
        "pve-fix.sh, in place, OTHER",
        "pve-fix.sh, renamed, UNKNOWN",
        // There is no author.
        "'', locked, PROXMOX",
        "'', locked elsewhere, UNKNOWN",
        "'', renamed, UNKNOWN",
        "'', deleted, UNKNOWN",
        "'', sed, OTHER",
        "'', in place, OTHER"
    })
    void shouldDecideByTheAuthorAndTheTraces(String program, String way, ChangeOrigin origin)
            throws IOException {
        String text = "keyboard: fr\n";
        story.later(program.isEmpty() ? Author.UNKNOWN : new Author(0, 0, 7, program));

        switch (way) {
            case "renamed" -> story.saveAs(7, OPTIONS, text);
            case "locked" -> story.lock("file-datacenter_cfg").saveAs(7, OPTIONS, text);
            case "locked elsewhere" ->
                    story.onNode(2).lock("file-datacenter_cfg").onNode(1).saveAs(7, OPTIONS, text);
            case "sed" -> story.write("sedA1b2C3", text).move("sedA1b2C3", OPTIONS);
            case "in place" -> story.write(OPTIONS, text);
            default -> story.delete(OPTIONS);
        }

        assertEquals(List.of(origin), origins());
    }

    /** A semicolon ends a line. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[s1];cores: 1|''|snapshot s1 deleted|section [s1] removed",
                "[s1]|[s2];cores: 2;;[s1]|snapshot s2 taken|section [s2] added",
                "8G|8G;template: 1|converted to a template|template set to 1",
                "8G|80G|scsi0 resized 8G -> 80G|scsi0 size 8G -> 80G",
                "8G|8G;parent: s1;vmgenid: 2|rolled back to snapshot s1|vmgenid set to 2"
            })
    void shouldCallAnOperationByAnotherProgramAnEdit(
            String part, String replacement, String operation, String edit) throws IOException {
        String edited = WHOLE.replace(part.replace(';', '\n'), replacement.replace(';', '\n'));

        story.later(worker("", "")).save(GUEST, edited);
        assertEquals(List.of("vm 100: " + operation), story.wordsAfter(start));

        start = story.later(VIM).save(GUEST, WHOLE).lastIndex();
        story.later(new Author(0, 0, 8, "cp")).write(GUEST, edited);
        assertEquals(List.of("vm 100: " + edit), story.wordsAfter(start));
    }

    @Test
    void shouldCallMvAndRmWhatTheyAre() throws IOException {
        String moved = ClusterStory.vm("node2", 100);

        story.later(new Author(0, 0, 8, "mv")).move(GUEST, moved);
        story.later(new Author(0, Author.NO_LOGIN, 9, "pve-ha-crm")).move(moved, GUEST);
        story.later(Author.UNKNOWN).move(GUEST, moved);
        story.later(new Author(0, 0, 10, "rm")).delete(moved);

        assertEquals(
                List.of(
                        "vm 100: file moved node1 -> node2",
                        "vm 100: migrated node2 -> node1",
                        "vm 100: file moved node1 -> node2",
                        "vm 100: file deleted"),
                story.wordsAfter(start));
    }

    @Test
    void shouldKnowATaskWithoutItsAuthorByItsLock() throws IOException {
        story.later(Author.UNKNOWN).saveAs(7, GUEST, "lock: snapshot-delete\n" + WHOLE);
        story.after(9_000).saveAs(7, GUEST, PLAIN);

        assertEquals(List.of("vm 100: snapshot s1 deleted"), story.wordsAfter(start));
    }

    @Test
    void shouldNotKnowTheOriginOfStepsThatContradictEachOther() throws IOException {
        story.later(Author.UNKNOWN).saveAs(7, GUEST, "lock: snapshot-delete\n" + WHOLE);
        story.after(9_000).write("nodes/node1/qemu-server/sedA1", PLAIN);
        story.move("nodes/node1/qemu-server/sedA1", GUEST);

        assertEquals(List.of("vm 100: section [s1] removed"), story.wordsAfter(start));
    }

    /** The task saves a line before and after its hook, and all steps are one change. */
    @ParameterizedTest
    @CsvSource({"lock: backup, OTHER", "lock: snapshot, UNKNOWN", "memory: 512, UNKNOWN"})
    void shouldNotTakeTheEditOfAHookForProxmox(String line, ChangeOrigin origin)
            throws IOException {
        Author task = story.task("root@pam", "vzdump 100");
        Author hook = new Author(0, Author.NO_LOGIN, 8, "sed", "root@pam", "vzdump 100");

        story.later(task).save(GUEST, line + "\n" + WHOLE);
        story.by(hook).write(GUEST, line + "\n" + PLAIN);
        story.by(task).save(GUEST, PLAIN);
        story.later(hook).write(GUEST, WHOLE);

        assertEquals(List.of(origin, ChangeOrigin.OTHER), origins());
    }

    @Test
    void shouldNotKnowWhoMadeTheDifferencesOfAGap() throws IOException {
        story.later(worker("", "")).cutOff().save(GUEST, PLAIN).takeOver();

        assertEquals(List.of(ChangeOrigin.UNKNOWN), origins());
    }

    @Test
    void shouldNotTakeAnEmptyFileOfPasswordsForASecret() throws IOException {
        start = story.later(VIM).save("user.cfg", "user:ann@pve:1:0::::::\n").lastIndex();

        story.later(story.task("root@pam", "")).save("priv/shadow.cfg", "");
        story.save("priv/tfa.cfg", "{\"users\":{}}").save("user.cfg", "");

        assertEquals(List.of("user ann@pve: removed"), story.wordsAfter(start));
    }

    /** A semicolon ends a line. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "shadow.cfg|bob:x:;eve:y:;|eve:y:;bob:x:;|removed",
                "shadow.cfg|bob:x:;ann:y:;|bob:x:;|removed, with secret",
                "token.cfg|bob@pve!a x;eve@pve!a y;|eve@pve!a y;bob@pve!a x;|removed",
                "tfa.cfg|{\"users\":{\"a\":{},\"b\":{}}}|{\"users\":{\"b\":{},\"a\":{}}}|removed"
            })
    void shouldNotTakeAnotherOrderForASecret(String file, String before, String after, String words)
            throws IOException {
        story.later(VIM).save("priv/" + file, before.replace(';', '\n'));
        start = story.save("user.cfg", "user:ann@pve:1:0::::::\n").lastIndex();

        story.later(story.task("root@pam", "")).save("priv/" + file, after.replace(';', '\n'));
        story.save("user.cfg", "");

        assertEquals(List.of("user ann@pve: " + words), story.wordsAfter(start));
    }

    private List<ChangeOrigin> origins() throws IOException {
        return story.changesAfter(start).stream().map(change -> change.head().madeBy()).toList();
    }
}
