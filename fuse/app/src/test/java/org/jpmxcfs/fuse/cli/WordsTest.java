package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the commands that read take a word for. */
class WordsTest {
    private static final String STORAGES =
            "dir: local\n\tcontent iso\n\nnfs: nas\n\tserver 10.0.0.1\n";

    @TempDir static Path dir;

    @BeforeAll
    static void writeJournal() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.by(worker("ops@pve", ""))
                    .save("storage.cfg", STORAGES)
                    .later(worker("ops@pve", ""))
                    .save("firewall/cluster.fw", "[RULES]\nIN DROP\n")
                    .save("sdn/zones.cfg", "simple: lab\n")
                    .save(
                            "user.cfg",
                            "user:bob@pve:1:0::::::\npool:lab/net::::\nacl:1:/:bob@pve:Auditor,auditor:\n")
                    .save(vm("node1", 105), "name: firewall\n")
                    .save(vm("node1", 106), "memory: 512\nname: Web02\n")
                    .save(vm("node1", 107), "name: SDN\n")
                    .save(vm("node1", 108), "name: nas\n")
                    .later(worker("ops@pve", ""))
                    .delete(vm("node1", 108))
                    .later(worker("Eve@pve", ""))
                    .save(vm("node1", 108), "name: other\n")
                    .save(
                            "storage.cfg",
                            STORAGES.replace("iso", "backup").replace("0.0.1", "0.0.2"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    history | firewall | rule added    | the path firewall; give 'vm:105' for vm 105 firewall
                    history | local    | content       | storage local; give 'local/' for the path nodes/
                    history | nas      | 10.0.0.2      | storage nas; give 'vm 108 nas' for vm 108 nas
                    blame   | firewall | firewall      | vm 105 firewall; give 'firewall/cluster.fw' for
                    diff    | local    | +\tcontent backup | storage local; give 'local/'
                    """)
    void shouldSayWhichOfSeveralMeaningsItChose(
            String command, String word, String shown, String note) {
        CommandRun run = run(command, word);

        assertTrue(run.out().contains(shown), run::toString);
        assertTrue(run.err().contains(word + " is taken for " + note), run::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "vm:105, vm 105 firewall",
        "vm 108 nas, destroyed",
        "firewall/, rule added",
        "./firewall, rule added",
        "storage local, content",
        "user bob@pve, Auditor",
        "BOB, Auditor",
        "lab/net, pool lab/net",
        "web02, vm 106 Web02",
        "Storage NAS, 10.0.0.2",
        "sdn, zone lab",
        "SDN, vm 107 SDN"
    })
    void shouldFindAWordWithOneMeaningWithoutANote(String word, String shown) {
        CommandRun run = run("history", word, "--json", "--objects");

        assertTrue(run.out().contains(shown), run::toString);
        assertEquals("", run.err());
    }

    @Test
    void shouldBlameTheObjectAndNotTheDirectoryOfThatName() {
        CommandRun run = run("blame", "local");

        assertTrue(run.out().contains("storage local content  backup"), run::toString);
        assertEquals("", run.err());
    }

    @Test
    void shouldCompareOnlyTheNamedObjectOfAFile() {
        String patch = run("diff", "storage nas").out();

        assertTrue(patch.contains("-\tserver 10.0.0.1\n+\tserver 10.0.0.2\n"), patch);
        assertFalse(patch.contains("iso"), patch);
    }

    @Test
    void shouldNameTheCommandThatShowsAnObject() {
        String refusal = run("show", "storage nas", "--at=now").err();

        assertTrue(refusal.contains("'jpmxcfs blame storage\\ nas --at="), refusal);
        assertTrue(refusal.contains("'jpmxcfs show storage.cfg --at="), refusal);
    }

    @Test
    void shouldFindASettingAndAnAuthorInAnotherLetterCase() {
        assertTrue(run("history", "--setting=Memory").out().contains("vm 106"));
        assertEquals(run("history", "--by=Eve").out(), run("history", "--by=eve@PVE").out());
        assertTrue(run("history", "eve").out().contains("vm 108 other"));
    }

    @Test
    void shouldPreferTheSettingWithTheExactLetterCase() {
        String rows = run("history", "--setting=auditor").out();

        assertTrue(rows.contains("auditor"), rows);
        assertFalse(rows.contains("Auditor"), rows);
    }

    private static CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + dir))
                        .toArray(String[]::new));
    }
}
