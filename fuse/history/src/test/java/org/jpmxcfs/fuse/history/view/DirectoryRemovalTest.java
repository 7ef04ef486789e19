package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which deletions belong to the removal of a directory. */
@Tag("slow")
class DirectoryRemovalTest {
    private static final long DAY_MILLIS = 86_400_000;
    private static final String ONE = "firewall/100.fw";
    private static final String TWO = "firewall/cluster.fw";

    private ClusterStory story;
    private long whole;
    private int processId = 100;

    @BeforeEach
    void fillDirectory(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        whole = story.save(ONE, "[RULES]\nIN DROP\n").save(TWO, "[RULES]\nIN DROP\n").lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldJoinTheCommandsThatEmptiedIt() throws IOException {
        story.later(command()).delete(ONE);
        story.later(command()).move(TWO, "old.fw");
        story.after(DAY_MILLIS).by(command()).delete("firewall");

        assertEquals(OptionalLong.of(whole), entryBefore());
    }

    @Test
    void shouldLeaveOutADeletionBeforeARecursiveRemoval() throws IOException {
        long tidied = story.later(command()).delete(ONE).lastIndex();
        story.later(command()).delete(TWO).delete("firewall");

        assertEquals(OptionalLong.of(tidied), entryBefore());
    }

    @Test
    void shouldLeaveOutADeletionOfAnotherDay() throws IOException {
        long tidied = story.later(command()).delete(ONE).lastIndex();
        story.after(DAY_MILLIS).by(command()).delete(TWO).by(command()).delete("firewall");

        assertEquals(OptionalLong.of(tidied), entryBefore());
    }

    @Test
    void shouldLeaveOutWhatProxmoxHasDeleted() throws IOException {
        story.later(command()).delete(TWO);
        long destroyed =
                story.later(story.task("ann@pve", "qmdestroy 100")).delete(ONE).lastIndex();
        story.later(command()).delete("firewall");

        assertEquals(OptionalLong.of(destroyed), entryBefore());
    }

    @Test
    void shouldFindNoRemovalOfADirectoryThatIsOnlyEmpty() throws IOException {
        story.later(command()).delete(ONE).delete(TWO);

        assertEquals(OptionalLong.empty(), entryBefore());
    }

    private Author command() {
        processId++;
        return new Author(0, 0, processId, "rm");
    }

    private OptionalLong entryBefore() throws IOException {
        ChangeQuery query = ChangeQuery.of(new Subject.OfPath("firewall"), ChangeFilter.ALL);
        try (HistoryView view = story.view()) {
            return DirectoryRemoval.entryBefore(view, query, view.newest(query, 1).getFirst());
        }
    }
}
