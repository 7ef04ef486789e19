package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command means the same by a guest, and by the name of another object. */
@Tag("slow")
class GuestPartsTest {
    private static final String GUEST = ClusterStory.vm("node1", 101);
    private static final String FIREWALL = "firewall/101.fw";
    private static final String HA = "ha/resources.cfg";
    private static final String USERS = "user.cfg";

    @AutoClose private ClusterStory story;
    private long start;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        by("ann").save(GUEST, "cores: 2\nonboot: 1\nprotection: 1\n");
        by("ann").save(HA, "vm: 102\n\tstate started\n");
        by("ann").save(USERS, "user:carol@pve:1:0::::::\ngroup:staff:::\n");
        by("ann").save("storage.cfg", "dir: nas\n\tpath /a\n\tshared 1\n");
        by("ann").save("datacenter.cfg", "keyboard: de\n");
        start = story.lastIndex();
        by("ben").save(FIREWALL, "[RULES]\nIN DROP\n");
        by("ben").edit(HA, "started\n", "stopped\n\nvm: 101\n\tstate started\n");
        by("ben").edit(USERS, "staff:::\n", "staff:::\nacl:1:/vms/101:carol@pve:PVEVMUser:\n");
    }

    @Test
    void shouldCompareAllPartsOfAGuestAndNoOtherObject() {
        assertEquals(
                List.of(
                        "--- /dev/null",
                        "+++ b/firewall/101.fw",
                        "+[RULES]",
                        "+IN DROP",
                        "--- a/ha/resources.cfg",
                        "+++ b/ha/resources.cfg",
                        "+vm: 101",
                        "+\tstate started",
                        "--- a/user.cfg",
                        "+++ b/user.cfg",
                        "+acl:1:/vms/101:carol@pve:PVEVMUser:"),
                edits("diff 101 --from=" + start));
        assertTrue(run("diff 101 --from=" + start).out().contains("\n \tstate stopped\n"));
        assertEquals(run("diff user.cfg"), run("diff 101"));
    }

    @Test
    void shouldShowNothingOfAnEarlierGuestWithTheId() throws IOException {
        by("ben").edit(FIREWALL, "[RULES]", "[OPTIONS]\nenable: 1\n[RULES]");
        by("ben").edit(FIREWALL, "enable: 1\n", "");
        long first = story.lastIndex();
        by("ben").delete(GUEST);
        by("dan").save(GUEST, "cores: 8\n");
        by("dan").edit(FIREWALL, "DROP", "REJECT");

        assertEquals(
                List.of(
                        "--- /dev/null",
                        "+++ b/" + GUEST,
                        "+cores: 8",
                        "--- a/firewall/101.fw",
                        "+++ b/firewall/101.fw",
                        "-IN DROP",
                        "+IN REJECT"),
                edits("diff 101 --from=" + start));
        assertFalse(run("blame 101").out().contains("removed"));
        assertTrue(blame("101 --at=" + first).contains("ben@pve|firewall enable|(removed; was 1)"));
    }

    @Test
    void shouldSayWhichPartsACommandLeavesOut() {
        String parts = "its firewall, HA resource and permissions";

        assertEquals("", run("show 101 --at=" + start).err());
        assertEquals(story.files().get(GUEST), run("show 101 --at=now").out());
        assertTrue(run("show 101 --at=now").err().contains(parts));
        assertTrue(run("history 101 --steps").err().contains(parts + " too, leave out --steps"));
        assertTrue(run("history 101 --json").err().contains(parts + " too, add --objects"));
    }

    @Test
    void shouldBlameAllPartsAndWhoRemovedASetting() throws IOException {
        by("dan").edit(GUEST, "protection: 1\n", "lock: backup\n");
        by("dan").edit(GUEST, "lock: backup\n", "\n[PENDING]\ndelete: onboot\n");
        by("eve").edit(GUEST, "delete: onboot", "delete: cores,onboot");
        by("fay").save(GUEST, "");
        by("gus").save(HA, "");

        assertEquals(
                List.of(
                        "ann@pve|node|node1",
                        "ben@pve|firewall rules|IN DROP",
                        "ben@pve|permission carol@pve PVEVMUser|propagate",
                        "eve@pve|cores|(removed; was 2)|(applied by fay@pve)",
                        "dan@pve|onboot|(removed; was 1)|(applied by fay@pve)",
                        "dan@pve|protection|(removed; was 1)",
                        "gus@pve|ha|(removed)"),
                blame("101"));
    }

    @Test
    void shouldGiveProgramsARemovedSettingOnlyOnRequest() throws IOException {
        by("dan").edit(GUEST, "protection: 1\n", "");

        assertFalse(run("blame 101 --json").out().contains("protection"));
        String all = run("blame 101 --json --removed").out();
        assertTrue(all.contains("\"setting\":\"protection\",\"value\":null"), all);
        assertTrue(all.contains("\"removed\":true,\"lastValue\":\"1\""), all);
    }

    @ParameterizedTest
    @CsvSource({
        "nas, ann@pve|storage nas path|/a",
        "carol@pve, ben@pve|permission /vms/101 carol@pve PVEVMUser|propagate",
        "carol, ann@pve|user carol@pve enable|1",
        "staff, ann@pve|group staff|(created)",
        "datacenter, ann@pve|keyboard|de"
    })
    void shouldBlameEachObjectThatTheHistoryTakes(String word, String line) {
        assertEquals(0, run("history " + word).status());
        assertTrue(blame(word).contains(line), () -> run("blame " + word).toString());
    }

    @Test
    void shouldBlameWhoRemovedAnObject() throws IOException {
        by("dan").save("storage.cfg", "");

        assertEquals(List.of("dan@pve|storage nas|(removed)"), blame("nas"));
        assertTrue(blame("nas --at=" + start).contains("ann@pve|storage nas shared|1"));
    }

    @Test
    void shouldNameTheRealmsOfAnAmbiguousUser() throws IOException {
        by("dan").edit(USERS, "group", "user:carol@ldap:1:0::::::\ngroup");

        for (String command : List.of("history carol", "blame carol")) {
            String note = run(command).err();

            assertTrue(note.contains("for user carol@ldap; give 'user carol@pve'"), note);
        }
    }

    private ClusterStory by(String user) {
        return story.later(worker(user + "@pve", ""));
    }

    private List<String> edits(String command) {
        return run(command).out().lines().filter(line -> line.matches("[-+].+")).toList();
    }

    /** The author, the setting and the value of each row. */
    private List<String> blame(String arguments) {
        return run("blame " + arguments)
                .out()
                .lines()
                .skip(1)
                .map(line -> line.strip().split(" {2,}", 4)[3].replaceAll(" {2,}", "|"))
                .toList();
    }

    private CommandRun run(String command) {
        return CommandRun.of((command + " --data-dir=" + story.data.path()).split(" ", -1));
    }
}
