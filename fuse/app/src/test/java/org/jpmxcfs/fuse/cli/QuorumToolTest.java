package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The stand-in for corosync-quorumtool, on a system whose original only prints its arguments. The
 * recordings are of Corosync 3.1.7, with corosync-qnetd 3.0.3 as the witness.
 */
@Tag("slow")
class QuorumToolTest {
    private static final Path RECORDINGS = Path.of("src/test/resources/quorumtool");
    private static final String MEMBER_DATA = "var/lib/pve-cluster/cluster";

    @TempDir private Path root;
    private Path script;

    @BeforeEach
    void install() throws IOException {
        String text = Files.readString(Path.of("../bin/jpmxcfs-quorumtool.pl"));
        assertTrue(text.contains("$ROOT = ''"));
        script =
                write(
                        "tool.pl",
                        text.replace("$ROOT = ''", "$ROOT = '" + root + "'")
                                .replace("MEMBER_SECONDS_MAX = 10", "MEMBER_SECONDS_MAX = 600"));
        Path original =
                write("usr/sbin/corosync-quorumtool.distrib", "#!/bin/sh\necho original $*\n");
        assertTrue(original.toFile().setExecutable(true));
        Files.createDirectories(root.resolve(MEMBER_DATA));
    }

    @ParameterizedTest
    @CsvSource({
        "three-nodes, true, node:on node:on node:on standby:on",
        "one-of-three, false, node:on node:off node:off standby:linked",
        "two-nodes-and-witness, true, node:on node:on witness:on",
        "one-node-and-witness, true, node:on node:off witness:on",
        "one-node-without-witness, false, node:on node:off witness:off"
    })
    void shouldAnswerAsTheOriginalDoes(String recording, boolean isQuorate, String members)
            throws IOException {
        serveRaft(isQuorate, members);

        requireRecorded(recording, "-s", "-siH", "-l");
    }

    @Test
    void shouldReadOtherOptionsAsTheOriginalDoes() throws IOException {
        serveRaft(true, "node:on node:on:zeta node:on:alpha");

        requireRecorded(
                "other-options", "-p", "-msai -n 2", "-s -l -o n", "-lpHoi", "-v 1 word -l -- -s");
    }

    private void requireRecorded(String recording, String... options) throws IOException {
        StringBuilder session = new StringBuilder();
        for (String option : options) {
            CommandRun run = run(option);
            session.append("$ corosync-quorumtool " + option + "\n" + run.out() + run.err());
            session.append("exit status " + run.status() + "\n");
        }

        String recorded = Files.readString(RECORDINGS.resolve(recording + ".txt"));
        assertEquals(
                withoutDateAndRing(recorded.replace("corosync_votequorum", "jpmxcfs")),
                withoutDateAndRing(session.toString()));
    }

    private static String withoutDateAndRing(String text) {
        return text.replaceAll("(Date: +)\\w{3} \\w{3} [ \\d]\\d [\\d:]{8} \\d{4}", "$1")
                .replaceAll("(Ring ID: +1[.])\\p{XDigit}+", "$1");
    }

    @Test
    void shouldCountTheVotesOfAConnectedMinority() throws IOException {
        serveRaft(false, "node:on node:linked node:off node:off node:off");

        String status = run("-s").out();

        assertTrue(status.contains("Total votes:      2\nQuorum:           3 Activity"), status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-p", "-sa", "-s -o i", "-n 2", "-fs", "-"})
    void shouldReportALostQuorumInEachForm(String words) throws IOException {
        serveRaft(false, "node:on node:off");

        CommandRun run = run(words);

        assertEquals(2, run.status(), run::toString);
        assertTrue(run.out().contains("Quorate:          No\n"), run::toString);
    }

    /** The name service knows localhost, so an address in its place would show a lookup. */
    @ParameterizedTest
    @CsvSource({
        "10.0.0.7 localhost, 10.0.0.7",
        "fd00:0:0:0:0:0:0:7 localhost, fd00::7",
        "10.0.0.7 other.example, localhost"
    })
    void shouldPrintTheRememberedAddressAndLookUpNoName(String remembered, String printed)
            throws IOException {
        serveRaft(true, "node:on");
        String status = Files.readString(root.resolve("etc/pve/.jpmxcfs"));
        write("etc/pve/.jpmxcfs", status.replace("10.180.0.1", "localhost"));
        write(MEMBER_DATA + "/hosts", "10.0.0.6 first.example\n" + remembered + "\n");

        String nodes = run("-li").out();

        assertTrue(nodes.endsWith(" 1 " + printed + " (local)\n"), nodes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-m", "-s -pm"})
    void shouldRefuseToMonitor(String words) throws IOException {
        serveRaft(true, "node:on");

        requireFailure("run 'watch corosync-quorumtool -s'", run(words));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-e 1", "-e1", "-pe 1"})
    void shouldRefuseToSetTheExpectedVotes(String words) throws IOException {
        serveRaft(false, "node:on node:off");

        requireFailure("jpmxcfs cluster recover", run(words));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-V", "-hs", "--help", "-s -x", "-o x", "-o", "-f", "-s -v 0 -n 2"})
    void shouldLeaveFormsThatReportNoQuorumToTheOriginal(String words) throws IOException {
        serveRaft(true, "node:on");

        assertEquals("original " + words + "\n", run(words).out());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-o name", "-n x", "-n 0", "-n 2x", "-n 4294967296", "-v -1 -s", "-e 0 -s"})
    void shouldLeaveInvalidValuesToTheOriginal(String words) throws IOException {
        serveRaft(true, "node:on");

        assertEquals("original " + words + "\n", run(words).out());
    }

    @ParameterizedTest
    @CsvSource({
        ".jpmxcfs, {\"mode\":\"corosync\"}",
        ".jpmxcfs, {\"mode\":\"local\"}",
        ".members, {}"
    })
    void shouldRunTheOriginalForAnotherEngineAndForPmxcfs(String file, String content)
            throws IOException {
        write("etc/pve/" + file, content);

        assertEquals("original -siH\n", run("-siH").out());
        assertEquals("original -e 1\n", run("-e 1").out());
        assertEquals("original -m\n", run("-m").out());
    }

    @Test
    void shouldFailWithoutADaemonOnlyOnARaftMember() throws IOException {
        requireFailure("the quorum is unknown", run("-s"));

        Files.delete(root.resolve(MEMBER_DATA));
        assertEquals("original -s\n", run("-s").out());

        write("run/jpmxcfs.env", "JPMXCFS_OPTIONS=\"--web --data-dir=/srv/pve\"\n");
        Files.createDirectories(root.resolve("srv/pve/cluster"));
        requireFailure("the quorum is unknown", run("-s"));
    }

    private static void requireFailure(String reason, CommandRun run) {
        assertEquals(1, run.status(), run::toString);
        assertEquals("", run.out());
        assertTrue(run.err().contains(reason), run::toString);
    }

    /** Each member is KIND:STATE or KIND:STATE:NAME, and the first is this node. */
    private void serveRaft(boolean isQuorate, String members) throws IOException {
        List<String> objects = new ArrayList<>();
        for (String member : members.split(" ", -1)) {
            String[] parts = member.split(":", -1);
            String kind = parts[0];
            int id = objects.size() + 1;
            objects.add(
                    "{'id':%d,'address':'10.180.0.%1$d','links':[{'link':1,'address':'10.181.0.%1$d'},{'link':0,'address':'10.180.0.%1$d'},{'link':2}],'name':'%s','self':%b,'voter':%b,'online':%b%s%s}"
                            .formatted(
                                    id,
                                    parts.length > 2 ? parts[2] : "node" + id,
                                    id == 1,
                                    !kind.equals("standby"),
                                    parts[1].equals("on"),
                                    parts[1].equals("off") ? "" : ",'quorate':" + isQuorate,
                                    kind.equals("node") ? "" : ",'kind':'" + kind + "'"));
        }
        String json =
                "{'dataDir':'/var/lib/pve-cluster','quorate':%b,'trouble':'a \\'b\\' ]}','mode':'cluster','cluster':{'term':26},'members':%s}"
                        .formatted(isQuorate, objects)
                        .replace('\'', '"');
        // Through the daemon's record, so that the script reads the fields that the daemon writes.
        NodeStatus status = StatusJson.read(Names.toBytes(json), NodeStatus.class);
        write("etc/pve/.jpmxcfs", Names.ofBytes(StatusJson.bytes(status)));
    }

    private Path write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        return Files.writeString(root.resolve(path), text);
    }

    private CommandRun run(String words) {
        List<String> command = new ArrayList<>(List.of("perl", script.toString()));
        command.addAll(List.of(words.split(" ", -1)));
        return CommandRun.of(command.toArray(String[]::new));
    }
}
