package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Makes clusters on one machine, by the commands that the program advises, as printed. */
@LongTest(Subject.RAFT)
class FirstClusterIT {
    private Machines machines;

    @BeforeEach
    void prepare() throws IOException {
        machines = new Machines(Workplace.fresh(FirstClusterIT.class), Path.of("/nonexistent"));
    }

    @AfterEach
    void close() {
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    void shouldRunThePrintedLinesOfADemoAndWriteNothingOutside() throws IOException {
        // The overlays in /dev/shm hold each change of /etc and /var.
        String outside =
                "find /dev/shm /run /tmp /root -xdev -path '/tmp/my demo' -prune -o -print";
        type("mkdir /etc/corosync; echo production >/etc/corosync/corosync.conf");
        type("echo JPMXCFS_OPTIONS=--unknown >/etc/default/jpmxcfs");
        String before = type(outside);

        List<String> lines =
                type("jpmxcfs cluster demo '/tmp/my demo'")
                        .lines()
                        .filter(line -> line.matches("  [^#].*"))
                        .map(String::strip)
                        .toList();

        assertEquals(before, type(outside));
        assertFalse(type("cat /proc/net/unix").contains("pve2"));
        assertRefused("choose one, as with --mount=", "jpmxcfs cluster remove node3");
        assertEquals(10, lines.size(), lines::toString);
        Iterator<String> contents = List.of("one", "two").iterator();
        for (String line : lines) {
            if (line.endsWith("/refused")) {
                assertNotEquals(0, attempt(line).status());
                assertRefused("choose one, as with --mount=", "jpmxcfs undo 1 --yes");
            } else if (line.startsWith("cat ")) {
                awaitOutput(contents.next(), line);
            } else if (line.startsWith("echo ")) {
                awaitOutput("", line);
            } else {
                type(line);
            }
        }
        assertFalse(type("cat /proc/mounts").contains("demo/node"));
        assertEquals("production\n", type("cat /etc/corosync/corosync.conf"));
        type(find("rm -r .*", type("jpmxcfs cluster demo '/tmp/my demo' --stop")));
        assertEquals(before, type(outside));
    }

    @Test
    void shouldCompleteAnInterruptedDemoAndKeepItApartFromTheMachinesNode() throws IOException {
        type("jpmxcfs mount && echo production >/etc/pve/own");
        type("jpmxcfs cluster demo /tmp/d >/dev/null 2>&1 &");
        type("until [[ -e /tmp/d/node1.pid ]]; do sleep 0.05; done; kill -STOP $!");
        assertRefused("another 'cluster demo'", "jpmxcfs cluster demo /tmp/d");
        type("kill -9 $!; wait $!; true");

        String json = type("jpmxcfs cluster demo /tmp/d --web --json 2>/dev/null");

        assertEquals(
                3, StatusJson.parse(json.getBytes(StandardCharsets.UTF_8)).get("nodes").size());
        type("curl -fsS " + find("http://127.0.0.1:\\d+/login(?=#\\S{40})", json));
        assertRefused("'jpmxcfs cluster demo /tmp/d --web'", "jpmxcfs web --mount=/tmp/d/node1");
        assertRefused("/etc/pve: this node is not in a cluster", "jpmxcfs cluster status");
        type("(cd /tmp/d/node2 && jpmxcfs cluster status)");
        assertRefused(
                "but --mount names",
                "(cd /etc/pve && jpmxcfs restore own --at=1 --yes --mount=/tmp/d/node1)");
        assertRefused("give either", "jpmxcfs log --mount=/etc/pve --data-dir=/tmp/d/data/node1");
        assertRefused("belongs to a demo", "jpmxcfs node separate --dry-run --mount=/tmp/d/node2");
        assertRefused("is in a demo", "(cd /tmp/d/node2 && jpmxcfs node separate --dry-run)");
        type("jpmxcfs umount && kill -9 $(cat /tmp/d/node3.pid)");
        assertRefused("/etc/pve: jpmxcfs is not mounted", "jpmxcfs cluster remove node3");
        assertEquals("production\n", type("jpmxcfs show own --at=now"));
        assertRefused("'jpmxcfs cluster demo /tmp/d'", "jpmxcfs status /tmp/d/node3");
        type("jpmxcfs cluster demo /tmp/d --stop && rm -r /tmp/d");
    }

    @Test
    void shouldSayHowToStopAnInterruptedDemoAndStopItAfterItsDeletion() throws IOException {
        type("mkdir -m 775 /tmp/d; jpmxcfs cluster demo /tmp/d >/tmp/said 2>&1 &");
        type("until [[ -e /tmp/d/node1/.version ]] || ! kill -0 $!; do sleep 0.05; done");

        String said = type("kill $!; wait $!; cat /tmp/said");

        assertEquals("755\n", type("stat -c %a /tmp/d"));
        attempt("rm -r /tmp/d");
        type(find("(?<=stop them with: ).*", said) + " && rm -r /tmp/d");
    }

    @Test
    void shouldNotTakeARunningNodeForTheRestOfADemo() throws IOException {
        type("jpmxcfs mount /mnt/node1 --data-dir=/mnt/data/node1");

        assertRefused("holds no demo", "jpmxcfs cluster demo /mnt --stop");

        type("cat /mnt/node1/.version");
    }

    @Test
    void shouldRefuseAnUnsuitableDirectoryForADemo() throws IOException {
        type("mkdir -p /tmp/full/data && mkdir -m 777 /tmp/open");

        assertRefused("is not empty", "jpmxcfs cluster demo /tmp/full");
        assertRefused("holds no demo", "jpmxcfs cluster demo /tmp/full --stop");
        assertRefused("writable by other users", "jpmxcfs cluster demo /tmp/open");
        assertRefused("the limit is 79 bytes", "jpmxcfs cluster demo /tmp/full/" + "x".repeat(80));
        assertRefused("data directory of a node", "jpmxcfs cluster demo /var/lib/pve-cluster");
        assertEquals("/tmp/full/data\n", type("find /tmp/full /tmp/open -mindepth 1"));
    }

    @Test
    void shouldMakeAClusterByTheAdvisedCommands() throws IOException {
        String created =
                type(
                        "jpmxcfs cluster create home --node=a --data-dir='/tmp/my a' --address=127.0.0.1");
        String startFirst = find("jpmxcfs mount [^']*", created);
        type(startFirst);
        type("await_writable '/tmp/my a-mount' && jpmxcfs cluster status"); // the only mount
        String invited = type(find("jpmxcfs cluster invite [^']*", created).replace("NODE", "b"));
        String token = find("\\S{60,}", invited);
        String joined = type("echo " + token + " | " + find("jpmxcfs cluster join [^,]*", invited));
        String startSecond = find("jpmxcfs mount [^']*", joined);
        type(startSecond);

        awaitOutput("", "echo shared >'/tmp/my a-mount/file'");
        awaitOutput("shared", "cat /tmp/b-data-mount/file");
        type(
                "jpmxcfs cluster status "
                        + find("--mount=.*", attempt("jpmxcfs cluster status").out()));

        // The survivor of two nodes is not the only mount.
        type("kill -9 $(head -n 1 /tmp/b-data/.lockfile)");
        awaitOutput("dead", "jpmxcfs status");
        assertRefused("choose one", "jpmxcfs cluster remove b");

        // To its data directory, a renamed host is the same as a copy on another machine.
        type("hostname other");
        assertRefused("start it with --node=b", startSecond);
        type(startSecond + " --node=b && jpmxcfs umount --mount=/tmp/b-data-mount");
        assertTrue(type(startSecond).contains("node b,"));
    }

    @Test
    void shouldNotLetACopyStandInForTheMachinesStoppedNode() throws IOException {
        type("jpmxcfs mount --node=once && jpmxcfs umount");
        type(
                "cp -a /var/lib/pve-cluster /tmp/copy && jpmxcfs mount /mnt/copy --data-dir=/tmp/copy");

        assertRefused("/etc/pve", "jpmxcfs health");
        assertRefused("/etc/pve", "jpmxcfs umount");
        assertRefused("/etc/pve", "jpmxcfs node remove other --yes");
        assertTrue(type("jpmxcfs mount").contains("node node1,"));
    }

    @Test
    void shouldKeepTheNameOfASingleNodeThroughARenaming() throws IOException {
        type("jpmxcfs mount /mnt/a --data-dir=/tmp/a --node=old && mkdir -p /mnt/a/nodes/old");
        type("jpmxcfs umount");

        String renamed = type("jpmxcfs node rename old new --data-dir=/tmp/a --yes");

        assertTrue(type(find("jpmxcfs mount [^']*", renamed)).contains("node new,"));
    }

    private static String find(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertTrue(found.find(), text);
        return found.group();
    }

    private void awaitOutput(String part, String command) {
        Until.holds(
                command,
                () -> {
                    CommandRun run = attempt(command);
                    return run.status() == 0 && run.out().contains(part);
                });
    }

    private void assertRefused(String reason, String command) throws IOException {
        machines.requireRefusal(Example.FIRST_MACHINE, reason, command);
    }

    private String type(String command) throws IOException {
        return attempt(command).requireSuccess().out();
    }

    private CommandRun attempt(String command) throws IOException {
        return machines.type(Example.FIRST_MACHINE, command);
    }
}
