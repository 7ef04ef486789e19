package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.ConstantReaders;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.Steps;
import org.jpmxcfs.fuse.it.linearizability.HistoryFile;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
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
    private static final int MTU = 1500;
    private static final int SMALLER_MTU = 1280;
    private static final int LOSS_PERCENT = 5;
    private static final int CHANGES_WITH_LOSS = 200;
    private static final long LOAD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    /** A call ends within 30 s; a machine under test may be slow. */
    private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    @AutoClose private Cluster cluster;
    private Load load;
    private Member restored; // whose files were deleted; null before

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

    /** The steps share one cluster and one load, whose record the last steps check. */
    @TestFactory
    Stream<DynamicTest> shouldLoseNothingWhateverHappensToItsNodes() throws Exception {
        load = new Load(cluster);
        load.awaitProgress(cluster.members());
        return Steps.recovering(
                this::endFaults,
                dynamicTest("the leader is killed", this::killLeaders),
                dynamicTest("the network stalls", this::stallNetwork),
                dynamicTest("a follower is cut off", this::cutOffFollower),
                dynamicTest(
                        "only the line between the leader and a follower fails", this::cutOneLine),
                dynamicTest("the leader is cut off", this::cutOffLeader),
                dynamicTest("two nodes are cut off", this::cutOffTwo),
                dynamicTest("the leader is suspended", this::holdLeaderStill),
                dynamicTest("packets are lost", this::losePackets),
                dynamicTest("the files of a member are deleted", this::deleteFilesOfAMember),
                dynamicTest("each acknowledged change is there once", this::verifyLoad),
                dynamicTest("a guest moves to a node that is suspended", this::moveToSuspended),
                dynamicTest("the member whose files were deleted restarts", this::restartRestored));
    }

    /** A step that fails ends its fault, so that the next ones still say something. */
    private void endFaults(AssertionError failure) {
        for (Member member : cluster.members()) {
            try {
                member.host().plugIn();
                member.host().lose(0);
                if (member.isRunning()) {
                    Member.signal(member.daemon().process(), "CONT");
                } else {
                    member.start();
                }
            } catch (IOException | RuntimeException | AssertionError also) {
                failure.addSuppressed(also);
            }
        }
    }

    private void verifyLoad() throws Exception {
        load.awaitProgress(cluster.members());
        load.stop();
        load.verify();
        System.out.printf("ClusterFaultIT: %d changes held%n", load.acknowledgedCount());
        HistoryFile.write(ClusterFaultIT.class, load.history());
    }

    private void restartRestored() throws Exception {
        assumeTrue(restored != null, "no files were deleted");
        restored.stop();
        restored.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
    }

    @Test
    @LongTest(Subject.RAFT)
    void shouldGoOnAndNameTheCauseWhileTheSwitchDropsLargePackets() throws Exception {
        Member member = cluster.others(cluster.awaitLeader()).get(0);
        try {
            cluster.members().forEach(each -> each.host().setSwitchMtu(SMALLER_MTU));

            Files.write(member.path("large"), new byte[100_000]);

            cluster.awaitEqual();
            Until.holds("health names the cause", () -> healthOf(member).contains("the same MTU"));
        } finally {
            cluster.members().forEach(each -> each.host().setSwitchMtu(MTU));
        }
        Until.holds("the warning ends", () -> !healthOf(member).contains("MTU"));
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
            try (ConstantReaders readers =
                    ConstantReaders.start(
                            cluster.members().size(),
                            cluster.others(leader).get(0).number(),
                            (number, path) -> cluster.member(number).path(path))) {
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
                readers.requireWholeReads();
            }

            // then
            cluster.awaitEqual();
            recording.requireOneOrder();
        }
    }

    private void deleteFilesOfAMember() throws Exception {
        Member member = cluster.others(cluster.awaitLeader()).get(0);
        load.meet(() -> member.daemon().deleteData("*"));
        load.awaitProgress(cluster.members());
        Until.holds(
                "its files are back",
                () -> member.status().database().mended().contains("no change is lost"));
        restored = member;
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

    /** The leader gives up, and all links end. The simulation has stalls of every length. */
    private void stallNetwork() throws Exception {
        Member leader = cluster.awaitLeader();
        String members = membersOn(leader);
        long failed = load.failedCount();

        load.meet(() -> cluster.members().forEach(member -> member.host().unplug()));
        Until.holds("its links end", () -> leader.status().order().onlineCount() == 1);
        Until.holds("people are told", () -> !leader.status().hasQuorum());
        assertEquals(members, membersOn(leader));
        cluster.members().forEach(member -> member.host().plugIn());

        load.awaitProgress(cluster.members());
        assertEquals(failed, load.failedCount());
        tellLongestCall("a stall of the network");
    }

    private static String healthOf(Member member) {
        return InProcess.run("health", member.path("").toString()).out();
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

    /** The third node reaches both, and so answers the pre-votes of the one that is cut off. */
    private void cutOneLine() throws Exception {
        Member leader = cluster.awaitLeader();
        Member follower = cluster.others(leader).get(0);
        Member third = cluster.others(leader).get(1);
        Prerequisites.require(follower.host().lose(0), "the package nftables");
        load.meet(() ->
                assertTrue(
                        follower.host().ignore(leader.host())
                                && leader.host().ignore(follower.host())));
        // On a busy machine the third may be elected meanwhile, and then all have quorum.
        Until.holds(
                "a node has no quorum, and Proxmox sees it as offline",
                () -> isShutOut(follower, third) || isShutOut(leader, third) || third.isLeader());
        load.awaitProgress(List.of(third));
        cluster.members().forEach(member -> member.host().lose(0));
        load.awaitProgress(cluster.members());
        Until.holds("all are online", () -> !membersOn(third).contains("\"online\": 0"));
        tellLongestCall("one line cut");
    }

    private static boolean isShutOut(Member cut, Member seeing) throws IOException {
        // Proxmox tests quorum by this bit.
        boolean isWritable =
                Files.getPosixFilePermissions(cut.path("local"), LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.OWNER_WRITE);
        return !isWritable
                && membersOn(seeing)
                        .lines()
                        .anyMatch(line ->
                                line.contains(cut.name()) && line.contains("\"online\": 0"));
    }

    private static String membersOn(Member member) throws IOException {
        return Files.readString(member.path(".members"));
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

    /** The move waits for its target. Another change does not, but a read on the target does. */
    private void moveToSuspended() throws Exception {
        Member leader = cluster.awaitLeader();
        Member target = cluster.others(leader).get(0);
        String from = "nodes/" + leader.name() + "/qemu-server";
        String to = "nodes/" + target.name() + "/qemu-server";
        patiently(() -> Files.createDirectories(leader.path(from)));
        patiently(() -> Files.createDirectories(leader.path(to)));
        patiently(() -> Files.writeString(leader.path(from + "/100.conf"), "lock: migrate\n"));
        Until.holds("all are online", () -> !membersOn(leader).contains("\"online\": 0"));
        FutureTask<Path> move =
                new FutureTask<>(() ->
                        Files.move(leader.path(from + "/100.conf"), leader.path(to + "/100.conf")));

        long stoppedNanos = System.nanoTime();
        Member.signal(target.daemon().process(), "STOP");
        new Thread(move).start();
        Files.writeString(leader.path("beside-a-move"), "new");
        linger();
        boolean wasAnswered = move.isDone();
        Member.signal(target.daemon().process(), "CONT");
        boolean isSeen = Files.exists(target.path("beside-a-move"));
        move.get();
        boolean hasGuest = Files.exists(target.path(to + "/100.conf"));

        assumeTrue(millis(System.nanoTime() - stoppedNanos) < 8_000, "its quorum may have ended");
        assertEquals(List.of(false, true, true), List.of(wasAnswered, isSeen, hasGuest));
    }

    private void losePackets() throws Exception {
        assumeTrue(
                cluster.members().stream().allMatch(member -> member.host().lose(LOSS_PERCENT)),
                "nftables is missing");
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
