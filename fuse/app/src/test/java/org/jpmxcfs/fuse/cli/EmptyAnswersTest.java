package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands deny nothing that the history lists, and say what they have not searched. */
@Tag("slow")
class EmptyAnswersTest {
    private static final String CAROL = "user:carol@pve:1:0::::::\n";
    private static final String GUEST = ClusterStory.vm("node1", 100);

    @AutoClose private ClusterStory story;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        story.makeBase();
        story.by(ClusterStory.worker("ops@pve", "")).save("user.cfg", CAROL);
        story.later(ClusterStory.VIM)
                .save("user.cfg", CAROL + "acl:1:/:carol@pve:Administrator:\n");
        story.later(ClusterStory.VIM).save(GUEST, "scsi0: nas:vm-100-disk-0\n");
        story.later(ClusterStory.VIM)
                .save("storage.cfg", "dir: nas\n\tpath /a\n\ndir: nas2\n\tpath /b\n");
    }

    @ParameterizedTest
    @CsvSource({
        "carol@pve, user carol@pve;permission / carol@pve",
        "nas, storage nas",
        "ops@pve, user carol@pve"
    })
    void shouldShowAnObjectOrAnAuthorByItsWholeName(String word, String objects) {
        assertEquals(List.of(objects.split(";", -1)), column(run("history " + word), 4));
        assertEquals(
                objects.split(";", -1).length, run("history --json " + word).out().lines().count());
    }

    @Test
    void shouldShowAChangeByItsName() {
        String name = column(run("history"), 1).get(1);

        assertEquals(List.of("permission / carol@pve"), column(run("history " + name), 4));
        assertEquals(
                List.of("+acl:1:/:carol@pve:Administrator:"),
                run("diff " + name)
                        .out()
                        .lines()
                        .filter(line -> line.matches("[+-]\\w.*"))
                        .toList());
    }

    @Test
    void shouldRefuseAnUnknownWordWithTheSearchForIt() {
        CommandRun.assertRefused("try --search=vm-100", run("history vm-100"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "history --since=1798500000",
                "history --json --since=1798500000",
                "history --steps --since=1798500000"
            })
    void shouldRefuseANumberBeyondTheHistory(String command) {
        CommandRun.assertRefused("write a time as @1798500000", run(command));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "history",
                "history 100",
                "history --json",
                "history --steps",
                "history --all",
                "history -p"
            })
    void shouldTakeAnEndBeyondTheHistoryForNoLimit(String command) {
        CommandRun run = run(command + " --until=999999999");

        assertEquals(0, run.status(), run::toString);
        assertEquals(run(command).out(), run.out());
        assertTrue(run.err().contains("--until sets no limit"), run::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "--kind=permission --search=interns, true",
        "--search=carol, true",
        "carol@pve, true",
        "100 --kind=permission, true",
        "storage.cfg --search=interns, false",
        "--by=ops@pve --search=interns, false",
        "user.cfg, false"
    })
    void shouldSayThatRedactedChangesWereNotSearched(String options, boolean isSaid)
            throws IOException {
        story.later(ClusterStory.VIM).save("user.cfg", Names.ofBytes(RemovedContent.ofSize(80)));
        story.later(ClusterStory.VIM).save("user.cfg", CAROL + "acl:1:/:@interns:Administrator:\n");

        CommandRun run = run("history " + options);

        assertEquals(0, run.status(), run::toString);
        assertEquals(
                isSaid, run.err().contains("not searched: 2 changes of user.cfg"), run::toString);
    }

    @Test
    void shouldAcceptTheLastEntryAndNameTheChangesThatAreLeftOut() throws IOException {
        long before = story.lastIndex();
        story.later(ClusterStory.VIM).save(GUEST, "lock: backup\nscsi0: nas:vm-100-disk-0\n");

        assertEquals(
                "jpmxcfs: no change since then\n",
                run("history --since=" + story.lastIndex()).err());
        assertTrue(
                run("history --since=" + before).err().contains("; --all shows changes of locks"));
    }

    @Test
    void shouldNameTheStartOfTheHistoryForWhatIsOlder() throws IOException {
        story.dropHistory();

        for (String word : List.of("storage.cfg", "nas", "100")) {
            CommandRun run = run("history " + word);
            assertEquals(0, run.status(), run::toString);
            assertTrue(run.err().contains("; the history begins at "), run::toString);
        }
    }

    private CommandRun run(String command) {
        return CommandRun.of((command + " --data-dir=" + story.data.path()).split(" ", -1));
    }

    private static List<String> column(CommandRun run, int index) {
        return run.out()
                .lines()
                .skip(1)
                .map(line -> line.strip().split(" {2,}", -1)[index])
                .toList();
    }
}
