package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows of the tokens and invitations of this program. */
class CredentialViewTest {
    private static final String TOKEN = "priv/jpmxcfs/tokens/robot";

    @TempDir private Path directory;
    @AutoClose private ClusterStory story;

    @BeforeEach
    void start() throws IOException {
        story = new ClusterStory(directory.resolve("data"));
    }

    @Test
    void shouldNeitherJoinNorDivideTheChangeOfTheSameProcess() throws IOException {
        // given
        story.save("priv/notes", "");
        long start = story.lastIndex();
        story.later(new Author(0, 0, 77, "jpmxcfs")).save(TOKEN + "1", "{}");
        story.save("datacenter.cfg", "keyboard: de\n").save(TOKEN + "2", "{}");
        story.save("storage.cfg", "dir: a\n\tpath /a\n");

        // when
        List<Change> changes = story.changesAfter(start);

        // then
        assertEquals(
                List.of(
                        List.of(TOKEN + "1"),
                        List.of(TOKEN + "2"),
                        List.of("datacenter.cfg", "storage.cfg")),
                changes.stream()
                        .map(change -> change.files().stream().map(it -> it.path()).toList())
                        .toList());
    }

    @Test
    void shouldDescribeEditsAndRenamesWithoutTheHash() throws IOException {
        story.write(TOKEN, "{\"secretSha256\":\"hunter1\",\"readOnly\":true}");
        story.later(ClusterStory.VIM).edit(TOKEN, "true", "false");
        story.later(ClusterStory.VIM).move(TOKEN, TOKEN + "2");

        assertEquals(
                List.of(
                        "web-token robot: created (read-only)",
                        "web-token robot: token-hash changed, type read-only -> rights of root",
                        "web-token robot: removed",
                        "web-token robot2: created (rights of root)"),
                story.wordsAfter(0));
        assertFalse(story.changesAfter(0).toString().matches("(?s).*(hunter|[0-9a-f]{64}).*"));
    }
}
