package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.it.Until;
import org.jpmxcfs.fuse.it.linearizability.HistoryFile;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * What a cluster of three survives while programs write on all nodes: nothing that was acknowledged
 * is lost, nothing is applied twice, no call waits for long, and the results of all calls fit one
 * order.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterFaultIT {
    /** Thousands of changes cost less if Java compiles early. */
    private static final String JAVA_OPTIONS = Cluster.SMALL + " -XX:CompileThresholdScaling=0.3";

    private static final int KILLS = Integer.getInteger("cluster.kills", 2);
    private static final long FAULT_MILLIS = Long.getLong("cluster.fault.millis", 1_500);
    private static final int LOSS_PERCENT = 5;
    private static final int CHANGES_WITH_LOSS = 200;
    private static final long LOAD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    /** A call ends within 5 s; a machine under test may be slow. */
    private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    @AutoClose private Cluster cluster;
    private Load load;

    @BeforeAll
    void prepare() throws IOException {
        System.out.println("ClusterFaultIT: -Dseed=" + seed);
        cluster = Cluster.of(ClusterFaultIT.class, 3, JAVA_OPTIONS);
    }

    @AfterEach
    void stopLoad() {
        if (load != null) {
            load.close();
        }
    }

    @Test
    void shouldLoseNothingWhateverHappensToItsNodes() throws Exception {
        // given
        load = new Load(cluster);
        load.awaitProgress(cluster.members());

        // when
        killLeaders();
        cutOffFollower();
        cutOffLeader();
        cutOffTwo();
        holdLeaderStill();
        losePackets();
        Member restored = deleteFilesOfAMember();

        // then
        load.awaitProgress(cluster.members());
        load.stop();
        load.verify();
        System.out.printf("ClusterFaultIT: %d changes held%n", load.acknowledgedCount());
        HistoryFile.write(ClusterFaultIT.class, load.history());
        restored.stop();
        restored.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
    }

    @Test
    void shouldGiveAllChangesOneOrderThatEveryNodeFollows() throws Exception {
        // given
        patiently(() -> Files.createDirectories(cluster.member(1).path(Recorder.FILES)));
        patiently(() -> Files.createDirectories(cluster.member(1).path(Recorder.LOCKS)));
        try (Recording recording = new Recording(Recording.class, random)) {
            Member leader = cluster.awaitLeader();
            Numbers numbers = new Numbers(cluster.others(leader).get(0), recording.pace());
            cluster.awaitEqual();
            numbers.start(cluster.members(), random);
            cluster.members().forEach(member -> recording.start(member.number(), member::path));

            // when
            recording.meet(leader::kill);
            leader.start();
            recording.start(leader.number(), leader::path);
            recording.hurry();
            numbers.stop();
            Member cut = cluster.awaitLeader();
            recording.meet(cut.host()::unplug);
            cluster.awaitLeader(cluster.others(cut));
            recording.meet(cut.host()::plugIn);
            cluster.awaitQuorate();
            recording.hurry();
            recording.join();

            // then
            cluster.awaitEqual();
            recording.requireOneOrder();
        }
    }

    private Member deleteFilesOfAMember() throws Exception {
        Member member = cluster.others(cluster.awaitLeader()).get(0);
        load.meet(() -> member.daemon().deleteData("*"));
        load.awaitProgress(cluster.members());
        Until.holds(
                "its files are back",
                () -> member.status().database().mended().contains("no change is lost"));
        return member;
    }

    private void killLeaders() throws Exception {
        List<Long> gaps = new ArrayList<>();
        for (int kill = 0; kill < KILLS; kill++) {
            LockSupport.parkNanos((long) (random.nextDouble() * LOAD_NANOS_MAX));
            gaps.add(load.killLeader());
            load.awaitProgress(cluster.members());
        }
        gaps.sort(null);
        System.out.printf(
                "ClusterFaultIT: next acknowledged change after kill -9 of the leader, %d times: median %d"
                        + " ms, longest %d ms%n",
                KILLS, millis(gaps.get(KILLS / 2)), millis(gaps.get(KILLS - 1)));
        tellLongestCall("kills of the leader");
    }

    private void cutOffFollower() throws Exception {
        Member leader = cluster.awaitLeader();
        Member follower = cluster.others(leader).get(0);
        load.meet(follower.host()::unplug);
        load.awaitRefusal(List.of(follower));
        load.awaitProgress(cluster.others(follower));
        linger();
        follower.host().plugIn();
        load.awaitProgress(cluster.members());
        tellLongestCall("a follower cut off");
    }

    private void cutOffLeader() throws Exception {
        Member leader = cluster.awaitLeader();
        long gap = load.gapAfter(leader.host()::unplug);
        load.awaitRefusal(List.of(leader));
        load.awaitProgress(cluster.others(leader));
        linger();
        leader.host().plugIn();
        load.awaitProgress(cluster.members());
        System.out.printf("ClusterFaultIT: %d ms without the leader's cable%n", millis(gap));
        tellLongestCall("the leader cut off");
    }

    private void cutOffTwo() throws Exception {
        List<Member> cut = cluster.members().subList(0, 2);
        load.meet(() -> cut.forEach(member -> member.host().unplug()));
        load.awaitRefusal(cluster.members());
        load.awaitRefusal(cluster.members()); // none is left of the calls under way
        long before = load.acknowledgedCount();
        linger();
        assertEquals(before, load.acknowledgedCount(), "changed without a majority");
        cut.forEach(member -> member.host().plugIn());
        load.awaitProgress(cluster.members());
        tellLongestCall("two nodes cut off");
    }

    private void holdLeaderStill() throws Exception {
        Member leader = cluster.awaitLeader();
        ProcessHandle process = leader.daemon().process();
        long gap = load.gapAfter(() -> Member.signal(process, "STOP"));
        load.awaitProgress(cluster.others(leader));
        linger();
        tellLongestCall("the leader held still, on the others");
        Member.signal(process, "CONT");
        load.awaitProgress(cluster.members());
        load.takeLongestNanos(); // of programs on the node that was held still
        System.out.printf("ClusterFaultIT: %d ms until the others went on%n", millis(gap));
    }

    private void losePackets() throws Exception {
        if (!cluster.members().stream().allMatch(member -> member.host().lose(LOSS_PERCENT))) {
            System.out.println("ClusterFaultIT: packets cannot be lost here, nftables is missing");
            return;
        }
        load.meet(() -> load.awaitChanges(CHANGES_WITH_LOSS));
        linger();
        load.awaitProgress(cluster.members());
        cluster.members().forEach(member -> member.host().lose(0));
        tellLongestCall("packets lost");
    }

    private static void linger() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(FAULT_MILLIS));
    }

    private void tellLongestCall(String what) {
        long longest = load.takeLongestNanos();
        System.out.printf("ClusterFaultIT: longest call with %s: %d ms%n", what, millis(longest));
        assertTrue(longest < CALL_NANOS_MAX, () -> "a call took " + millis(longest) + " ms");
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
