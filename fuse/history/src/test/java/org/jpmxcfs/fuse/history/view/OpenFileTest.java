package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** pmxcfs renames an open file before it is replaced or removed, and deletes it at its close. */
class OpenFileTest {
    private static final String HIDDEN = ".fuse_hidden0000000e00000002";
    private static final String GUEST = ClusterStory.vm("node1", 117);
    private static final String HIDDEN_GUEST = GUEST.replace("117.conf", HIDDEN);

    @TempDir private Path directory;
    @AutoClose private ClusterStory story;
    private long start;

    @BeforeEach
    void open() throws IOException {
        story = new ClusterStory(directory);
        story.save("user.cfg", "pool:prod::103,117::\n").save("jobs.cfg", "");
        start = story.save(GUEST, "memory: 512\nname: dns\n").after(10_000).lastIndex();
    }

    @Test
    void shouldShowOnlyTheEditOfATaskThatReplacesIt() throws IOException {
        Author task = story.task("admin@pve", "qmconfig 117");
        story.by(task).edit(GUEST, "512", "1024").write("user.cfg.tmp.1", "pool:prod::103::\n");
        story.by(Author.UNKNOWN).move("user.cfg", HIDDEN);
        story.by(task).move("user.cfg.tmp.1", "user.cfg");
        story.after(60_000).by(Author.UNKNOWN).delete(HIDDEN);

        assertEquals(
                List.of(
                        "admin@pve vm 117 dns: memory 512 -> 1024",
                        "admin@pve pool prod: vms -117"),
                changes());
    }

    @Test
    void shouldShowItsRemovalOnce() throws IOException {
        story.by(story.task("admin@pve", "qmdestroy 117")).move(GUEST, HIDDEN_GUEST);
        story.after(60_000).by(Author.UNKNOWN).delete(HIDDEN_GUEST);

        assertEquals(List.of("admin@pve vm 117 dns: destroyed"), changes());
    }

    private List<String> changes() throws IOException {
        return story.changesAfter(start).stream()
                .map(change -> change.head().author() + " " + ChangeWords.inOneLine(change))
                .toList();
    }
}
