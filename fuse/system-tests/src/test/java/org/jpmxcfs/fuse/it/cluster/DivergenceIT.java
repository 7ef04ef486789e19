package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One of three nodes has another state than the others. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DivergenceIT {
    /** More than lie between two entries at which states are compared. */
    private static final int WRITES = 100;

    @AutoClose private Cluster cluster;

    @BeforeAll
    void prepare() throws IOException {
        cluster = Cluster.of(DivergenceIT.class, 3);
    }

    @Test
    void shouldReplaceAStateThatDiffersFromThatOfTheMajority() throws Exception {
        // given a cluster in which a user has written what looks like a removed content
        patiently(() -> Files.writeString(cluster.member(1).path("masked"), "\32\32"));
        awaitEqualChecksums();
        Member odd = cluster.member(3);
        odd.stop();
        String database = odd.daemon().data().resolve("config.db").toString();
        CommandRun.of("sqlite3", database, "UPDATE jpmxcfs_state SET checksum = checksum + 1")
                .requireSuccess();
        odd.start();
        cluster.awaitQuorate();

        // when
        for (int i = 0; i < WRITES; i++) {
            String text = "write " + i;
            patiently(() -> Files.writeString(cluster.member(1).path("counted"), text));
        }

        // then
        Until.holds(
                "the odd node says so",
                () ->
                        odd.daemon()
                                .foregroundErr()
                                .contains("differs from that of the majority as of entry"));
        cluster.awaitQuorate();
        patiently(() -> Files.writeString(odd.path("back"), "again"));
        cluster.awaitEqual();
        Until.holds("all have the same digest", () -> cluster.member(2).findsAlike(3));
        requireNewStateAfterACrash(odd);
    }

    @Test
    void shouldRestartTheChecksumOfAMemberThatGotARedactedContent() throws Exception {
        // given a member that has missed a password, a comparison that includes it, and its removal
        Member first = cluster.member(1);
        Member late = cluster.member(2);
        cluster.awaitEqual();
        late.stop();
        Path file = first.path("storage.cfg");
        patiently(() -> Files.writeString(file, "password tiger\n"));
        long index = first.status().tree().appliedIndex();
        Until.holds("a comparison", () -> first.clusterStatus("--verify").status() == 0);
        patiently(() -> Files.writeString(file, "no password\n"));
        InProcess.run("history", "redact", "--yes", file.toString(), "--at=" + index)
                .requireSuccess();
        for (Member member : cluster.others(late)) {
            awaitRedacted(member);
            member.stop(); // a leader would send the original from its memory
            member.start();
        }

        long restarts = restartCount(first);

        // when
        late.start();

        // then it has kept its history, which a snapshot would have replaced
        awaitEqualChecksums();
        assertTrue(restartCount(first) > restarts, "no member has lost its checksum");
        Until.holds("all have the same digest", () -> late.findsAlike(3));
        assertFalse(late.daemon().foregroundErr().contains("of the majority"));
        assertTrue(late.status().journal().firstIndex() <= index);
    }

    private static long restartCount(Member member) {
        return member.runOnData("journal", "tail", "--lines=" + Integer.MAX_VALUE)
                .requireSuccess()
                .out()
                .lines()
                .filter(line -> line.contains("jpmxcfs-checksum"))
                .count();
    }

    private static void awaitRedacted(Member member) {
        String path = member.path("storage.cfg").toString();
        Until.holds(
                () -> member.name() + " has removed the content",
                () -> InProcess.run("history", path).out().contains("(content removed by "));
    }

    private void awaitEqualChecksums() {
        Until.holds(
                "all have the same known checksum",
                () -> {
                    List<NodeStatus.Tree> trees =
                            cluster.members().stream().map(node -> node.status().tree()).toList();
                    return trees.stream().noneMatch(NodeStatus.Tree::hasUnknownChecksum)
                            && trees.stream().map(NodeStatus.Tree::checksum).distinct().count()
                                    == 1;
                });
    }

    /** As a crash leaves it that comes right after the wrong state was given up. */
    private void requireNewStateAfterACrash(Member odd) throws Exception {
        // given
        odd.stop();
        Path file = odd.daemon().data("cluster", "mark.json");
        JsonMapper mapper = JsonDefaults.builder().build();
        ObjectNode mark = (ObjectNode) mapper.readTree(Files.readAllBytes(file));
        mark.put("newcomer", true);
        mark.putObject("mark").put("index", 0).put("term", 0).putArray("members");
        Files.write(file, mapper.writeValueAsBytes(mark));
        patiently(() -> Files.writeString(cluster.member(1).path("meanwhile"), "x"));

        // when
        odd.start();

        // then
        Until.holds(
                "it says why",
                () -> odd.daemon().foregroundErr().contains("must replace its tree"));
        cluster.awaitQuorate();
        cluster.awaitEqual();
        assertTrue(Files.exists(odd.path("meanwhile")));
    }

    @Test
    void shouldKeepWhatOnlyAnAbsentMemberHasWhereAnotherGetsAnOlderCopyBack() throws Exception {
        // given a change that the first node missed and the third one has forgotten
        Member missing = cluster.member(1);
        Member keeping = cluster.member(2);
        Member restored = cluster.member(3);
        cluster.awaitEqual();
        Path data = restored.daemon().data();
        Path copy = restored.daemon().beside("copy");
        restored.stop();
        copy(data, copy);
        restored.start();
        cluster.awaitQuorate();
        missing.host().unplug();
        patiently(() -> Files.writeString(keeping.path("acknowledged"), "x"));
        restored.stop();
        CommandRun.of("rm", "-r", data.toString()).requireSuccess();
        copy(copy, data);

        // when these two meet without the second
        keeping.host().unplug();
        missing.host().plugIn();
        restored.start();

        // then they take no change
        Until.holds(
                "they are linked",
                () ->
                        missing.status().order().members().stream()
                                        .filter(OrderStatus.Member::isLinked)
                                        .count()
                                == 2);
        assertFalse(takes(missing), "a change was taken");
        assertFalse(takes(restored), "a change was taken");

        // and with the second, all have what it kept, and a new change of the third one counts
        keeping.host().plugIn();
        cluster.awaitQuorate();
        patiently(() -> Files.writeString(restored.path("after"), "y"));
        cluster.awaitEqual();
        assertTrue(Files.readString(missing.path("acknowledged")).equals("x"));
        assertTrue(Files.readString(keeping.path("after")).equals("y"));
    }

    private static boolean takes(Member member) {
        try {
            Files.writeString(member.path("while-the-second-was-away"), "z");
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static void copy(Path from, Path to) {
        CommandRun.of("cp", "-a", from.toString(), to.toString()).requireSuccess();
    }
}
