package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Time is that of the scheduler: nothing in here waits. */
@Tag("slow")
class ConfigReloadTest {
    private static final int TRY_AGAIN = 6;
    private static final int INVALID_PARAM = 7;
    private static final int OWN_ID = 0; // of the writer of a node that serves alone

    private record Task(long dueMillis, int number, Runnable run) {}

    @TempDir private Path directory;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(
                    Comparator.comparingLong(Task::dueMillis).thenComparingInt(Task::number));
    private final Map<String, Long> running = new TreeMap<>(Map.of("a", 1L, "b", 1L));
    private final List<Long> reloadTimes = new ArrayList<>();
    private long nowMillis;
    private int taskCount;
    private int answer = 1; // CS_OK
    private int lateUntilReload; // "b" reads the old file until so many reloads have been
    private StoredNode node;
    private Path file;

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        file = directory.resolve("corosync.conf");
        node.write("corosync.conf", conf(1));
        Files.writeString(file, conf(1));
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldCopyAtOnceAndReloadASecondLater() throws Exception {
        // given
        ConfigReload reload = begin(OWN_ID);

        // when
        node.write("corosync.conf", conf(2));

        // then
        assertEquals(conf(2), Files.readString(file));
        runAll();
        assertEquals(List.of(1_000L), reloadTimes);
        assertEquals(Map.of("a", 2L, "b", 2L), running);
        assertEquals("", reload.trouble());
    }

    @Test
    void shouldAllowForThePauseAfterTheLossOfANode() {
        // given
        ConfigReload reload = begin(OWN_ID);
        assertEquals(66_600, TimeUnit.NANOSECONDS.toMillis(reload.pauseNanosMax()));

        // when
        node.write("corosync.conf", conf(2) + "nodelist {\n" + "node {\n}\n".repeat(128) + "}\n");

        // then
        assertEquals(246_780, TimeUnit.NANOSECONDS.toMillis(reload.pauseNanosMax()));
    }

    @Test
    void shouldLeaveTheReloadToTheNodeThatMadeTheChange() throws Exception {
        // given
        ConfigReload reload = begin(7);

        // when
        node.write("corosync.conf", conf(2));
        runAll();

        // then
        assertEquals(conf(2), Files.readString(file));
        assertEquals(List.of(), reloadTimes);
        assertTrue(reload.trouble().contains("a, b"), reload.trouble());
    }

    @Test
    void shouldReloadAgainWhileAMemberIsLate() {
        ConfigReload reload = begin(OWN_ID);
        lateUntilReload = 3;
        node.write("corosync.conf", conf(2));
        runAll();
        assertEquals(3, reloadTimes.size());
        assertEquals("", reload.trouble());
    }

    @Test
    void shouldGiveUpAfterFiveReloadsAndNameTheMember() {
        // given
        ConfigReload reload = begin(OWN_ID);
        lateUntilReload = Integer.MAX_VALUE;

        // when
        node.write("corosync.conf", conf(2));
        runAll();

        // then
        assertEquals(5, reloadTimes.size());
        for (int i = 2; i < reloadTimes.size(); i++) {
            long pause = reloadTimes.get(i) - reloadTimes.get(i - 1);
            assertTrue(pause > reloadTimes.get(i - 1) - reloadTimes.get(i - 2), "" + reloadTimes);
        }
        assertTrue(reload.trouble().startsWith("Corosync on b "), reload.trouble());

        // when it was restarted
        running.put("b", 2L);

        // then
        assertEquals("", reload.trouble());
    }

    @Test
    void shouldTryAgainWhereCorosyncIsBusy() {
        begin(OWN_ID);
        answer = TRY_AGAIN;
        node.write("corosync.conf", conf(2));
        runAll();
        assertEquals(5, reloadTimes.size());
    }

    @Test
    void shouldNameTheFileThatCorosyncRefuses() {
        ConfigReload reload = begin(OWN_ID);
        answer = INVALID_PARAM;
        node.write("corosync.conf", conf(2));
        runAll();
        assertEquals(1, reloadTimes.size());
        assertTrue(reload.trouble().contains(file.toString()), reload.trouble());
    }

    @Test
    void shouldReloadOnceWhereTheVersionWasNotRaised() throws Exception {
        begin(OWN_ID);
        node.write("corosync.conf", conf(1) + "# other\n");
        runAll();
        assertEquals(1, reloadTimes.size());
        assertEquals(conf(1) + "# other\n", Files.readString(file));
    }

    @Test
    void shouldReloadOnceForChangesThatFollowEachOther() throws Exception {
        begin(OWN_ID);
        for (int version = 2; version <= 20; version++) {
            node.write("corosync.conf", conf(version));
        }
        runAll();
        assertEquals(1, reloadTimes.size());
        assertEquals(Map.of("a", 20L, "b", 20L), running);
    }

    @Test
    void shouldNotReloadForASynchronisationThatChangedOtherFiles() {
        // given
        ConfigReload reload = begin(OWN_ID);
        lateUntilReload = Integer.MAX_VALUE;
        node.write("corosync.conf", conf(2));
        runAll();
        assertEquals(5, reloadTimes.size());

        // when
        reload.replaced();
        runAll();

        // then
        assertEquals(5, reloadTimes.size());
    }

    @Test
    void shouldReloadAlthoughASynchronisationComesBetween() {
        ConfigReload reload = begin(OWN_ID);
        node.write("corosync.conf", conf(2));
        reload.replaced();
        runAll();
        assertEquals(List.of(1_000L), reloadTimes);
    }

    @Test
    void shouldReloadAfterAStartThatFindsAMemberBehind() {
        // given
        node.write("corosync.conf", conf(2));
        running.clear(); // Corosync is not reached yet

        // when
        begin(OWN_ID);
        runUntil(10_000);
        assertEquals(List.of(), reloadTimes);
        running.putAll(Map.of("a", 1L, "b", 2L));
        runAll();

        // then
        assertEquals(1, reloadTimes.size());
    }

    @Test
    void shouldSayWhyTheFileIsNotTaken() {
        // given
        ConfigReload reload = begin(OWN_ID);
        node.write("corosync.conf", conf(4));
        runAll();
        reloadTimes.clear();

        // when
        node.write("corosync.conf", conf(3));
        runAll();

        // then
        assertTrue(reload.trouble().contains("lower than 4"), reload.trouble());
        assertEquals(List.of(), reloadTimes);
    }

    @Test
    void shouldKeepTheFileOfTheMachineWhereTheTreeLosesItsOwn() throws Exception {
        // given
        ConfigReload reload = begin(OWN_ID);
        node.create("other");

        // when
        node.delete("corosync.conf");
        runAll();

        // then
        assertEquals(conf(1), Files.readString(file));
        assertTrue(reload.trouble().contains("jpmxcfs restore"), reload.trouble());

        // when it is about to be written
        node.create("corosync.conf");
        assertEquals(conf(1), Files.readString(file));

        // when it is back
        node.write("corosync.conf", conf(2));
        runAll();

        // then
        assertEquals(conf(2), Files.readString(file));
        assertEquals("", reload.trouble());
    }

    private ConfigReload begin(int nodeId) {
        ConfigReload reload =
                new ConfigReload(
                        new HostConfig(file),
                        node.materializer::tree,
                        () -> nodeId,
                        () -> running,
                        this::reload,
                        (task, millis) ->
                                tasks.add(new Task(nowMillis + millis, taskCount++, task)));
        reload.follow();
        node.materializer.tree().listeners().add(reload);
        return reload;
    }

    /** Every Corosync reads its own copy. */
    private void reload() throws CorosyncCallException {
        reloadTimes.add(nowMillis);
        if (answer != 1) {
            throw new CorosyncCallException("corosync_cfg_reload_config", answer);
        }
        long version = version();
        running.put("a", version);
        if (reloadTimes.size() >= lateUntilReload) {
            running.put("b", version);
        }
    }

    private long version() {
        try {
            return ConfiguredCluster.read(Files.readAllBytes(file)).version();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void runAll() {
        runUntil(Long.MAX_VALUE);
    }

    private void runUntil(long millis) {
        while (!tasks.isEmpty() && tasks.peek().dueMillis() <= millis) {
            Task next = tasks.remove();
            nowMillis = next.dueMillis();
            next.run().run();
        }
    }

    private static String conf(int version) {
        return "totem {\n  config_version: %d\n}\n".formatted(version);
    }
}
