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

        StringBuilder session = new StringBuilder();
        for (String option : List.of("-s", "-siH", "-l")) {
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
    @ValueSource(strings = {"-e 1", "-e1"})
    void shouldRefuseToSetTheExpectedVotes(String words) throws IOException {
        serveRaft(false, "node:on node:off");

        requireFailure("jpmxcfs cluster recover", run(words));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-V", "-m", "-s -a"})
    void shouldLeaveOtherOptionsToTheOriginal(String words) throws IOException {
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

    /** Each member is KIND:STATE, and the first is this node. */
    private void serveRaft(boolean isQuorate, String members) throws IOException {
        List<String> objects = new ArrayList<>();
        for (String member : members.split(" ", -1)) {
            String kind = member.substring(0, member.indexOf(':'));
            int id = objects.size() + 1;
            objects.add(
                    "{'name':'node%d','id':%1$d,'address':'10.180.0.%1$d','self':%b,'voter':%b,'online':%b%s%s}"
                            .formatted(
                                    id,
                                    id == 1,
                                    !kind.equals("standby"),
                                    member.endsWith(":on"),
                                    member.endsWith(":off") ? "" : ",'quorate':" + isQuorate,
                                    kind.equals("node") ? "" : ",'kind':'" + kind + "'"));
        }
        String json =
                "{'quorate':%b,'trouble':'a \\'b\\' ]}','mode':'cluster','cluster':{'term':26},'members':%s}"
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
