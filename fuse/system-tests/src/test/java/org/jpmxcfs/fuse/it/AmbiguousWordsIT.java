package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What {@code undo} and {@code restore} do with a name that may mean several things. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AmbiguousWordsIT {
    private static final String STORAGES =
            "dir: local\n\tcontent %s\n\tpath /a\n\ndir: nas\n\tcontent %s\n\tpath /b\n";

    @AutoClose private Daemon daemon;
    private Path guests;

    @BeforeAll
    void start() throws IOException {
        daemon = Daemon.of(AmbiguousWordsIT.class);
        daemon.start();
        guests = Files.createDirectories(daemon.mount("nodes/a/qemu-server"));
    }

    @Test
    void shouldRefuseLocalAndRevertOnlyTheStorageThatIsSpelledOut() throws IOException {
        // given
        Path file = daemon.mount("storage.cfg");
        String good = save(file, STORAGES.formatted("iso", "iso"));
        String bad = save(file, STORAGES.formatted("backup", "backup"));

        // when
        CommandRun undo = run("undo", "local", "--since=" + good, "--yes");
        CommandRun restore = run("restore", "local", "--at=" + good, "--yes");
        CommandRun ofObject = run("restore", "nas", "--at=" + good, "--yes");

        // then
        assertRefused(undo, "'jpmxcfs undo storage\\ local ", "'jpmxcfs undo local/ ", good);
        assertRefused(restore, "'jpmxcfs undo storage\\ local --since=" + good, "restore local/ ");
        assertRefused(ofObject, "undo storage\\ nas --since=" + good, "restore storage.cfg ");
        assertEquals(STORAGES.formatted("backup", "backup"), Files.readString(file));
        run("undo", "storage local", "--since=" + good, "--yes").requireSuccess();
        assertEquals(STORAGES.formatted("iso", "backup"), Files.readString(file));
        run("undo", newest(), "--yes").requireSuccess();
        run("undo", bad, "NAS", "--setting=Content", "--yes").requireSuccess();
        assertEquals(STORAGES.formatted("backup", "iso"), Files.readString(file));
    }

    @Test
    void shouldBringBackOneObjectOfADeletedFile() throws IOException {
        Path file = daemon.mount("storage.cfg");
        String good = save(file, STORAGES.formatted("snippets", "snippets"));
        Files.delete(file);

        run("undo", "nas", "--since=" + good, "--yes").requireSuccess();

        assertEquals("dir: nas\n\tcontent snippets\n\tpath /b", Files.readString(file).strip());
    }

    @Test
    void shouldAdviseAPathSoThatItIsNoName() throws IOException {
        String before = save(daemon.mount("marker.txt"), "a\n");
        save(daemon.mount("notes"), "b\n");

        CommandRun run = run("restore", "/", "--at=" + before, "--dry-run");

        assertTrue(run.out().contains("'jpmxcfs restore notes/ --at="), run::toString);
    }

    @Test
    void shouldRefuseADirectoryOnlyWhileAGuestHasItsName() throws IOException {
        // given
        Path rules = Files.createDirectories(daemon.mount("firewall")).resolve("cluster.fw");
        String first = save(rules, "[RULES]\nIN ACCEPT\n");
        run("restore", "firewall", "--at=" + first, "--yes").requireSuccess();
        Path guest = guests.resolve("9001.conf");
        save(guest, "name: firewall\n");

        // when
        CommandRun refused = run("undo", "firewall", "--since=" + first, "--yes");

        // then
        assertRefused(refused, "'jpmxcfs undo firewall/ ", "'jpmxcfs undo vm:9001 ");
        String renamed = save(guest, "name: gateway\n");
        save(rules, "[RULES]\nIN DROP\n");
        run("undo", "firewall", "--since=" + renamed, "--yes").requireSuccess();
        assertEquals("[RULES]\nIN ACCEPT\n", Files.readString(rules));
        run("undo", "vm:9001", "--since=" + first, "--yes").requireSuccess();
        assertFalse(Files.exists(guest));
    }

    @Test
    void shouldTakeAnotherLetterCaseOnlyIfOneNameFits() throws IOException {
        Path upper = guests.resolve("9002.conf");
        Path mixed = guests.resolve("9003.conf");
        save(upper, "name: WEB\n");
        String good = save(mixed, "name: Web\n");
        save(upper, "cores: 2\nname: WEB\n");
        save(mixed, "cores: 2\nname: Web\n");

        assertRefused(run("undo", "web", "--since=" + good, "--yes"), "vm:9002", "vm:9003");
        run("undo", "Web", "--since=" + good, "--by=ROOT", "--yes").requireSuccess();

        assertEquals("name: Web\n", Files.readString(mixed));
        assertEquals("cores: 2\nname: WEB\n", Files.readString(upper));
    }

    @Test
    void shouldNotRevertTheSecretsOfOthersWithAUser() throws IOException {
        Path secrets = Files.createDirectories(daemon.mount("priv")).resolve("shadow.cfg");
        save(daemon.mount("user.cfg"), "user:ann@pve:1:0::::::\nuser:bob@pve:1:0::::::\n");
        save(secrets, "ann:one:\nbob:one:\n");
        String both = save(secrets, "ann:two:\nbob:two:\n");

        assertRefused(run("undo", both, "bob@pve", "--yes"), "other objects in priv/shadow.cfg");
        assertEquals("ann:two:\nbob:two:\n", Files.readString(secrets));
    }

    @Test
    void shouldSayThatAWordAfterAChangeIsUnknown() throws IOException {
        String change = save(daemon.mount("notes.txt"), "a\n");

        CommandRun run = run("undo", change, "ntoes.txt", "--yes");

        assertTrue(run.err().contains("'ntoes.txt' is not a change, guest or file"), run::toString);
    }

    private static void assertRefused(CommandRun run, String... parts) {
        assertEquals(1, run.status(), run::toString);
        for (String part : parts) {
            assertTrue(run.err().contains(part), run::toString);
        }
    }

    /** Returns the ID of the change. */
    private String save(Path file, String text) throws IOException {
        Files.writeString(file, text);
        return newest();
    }

    private String newest() {
        String row = run("history", "-n", "1").requireSuccess().out().lines().toList().get(1);
        return row.strip().split(" +", 3)[1];
    }

    private CommandRun run(String... words) {
        return InProcess.run(
                Stream.concat(Stream.of(words), Stream.of("--mount=" + daemon.mount()))
                        .toArray(String[]::new));
    }
}
