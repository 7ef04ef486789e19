package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.InterruptedNode.Outage;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.OrderStatus.Mode;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.tab.HistoryTab;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** What commands say about a moment in or after a gap; see also {@link GapPropertyTest}. */
class GapTest {
    private static final String GUEST = InterruptedNode.pathOf(100);
    private static final String GAP = "in a gap of the history (not recorded ";

    @TempDir private Path directory;
    @AutoClose private InterruptedNode node;
    private int memoryBefore;

    @BeforeEach
    void createTwoGuests() throws IOException {
        node = new InterruptedNode(directory);
        node.save(101);
        memoryBefore = node.save(100);
    }

    @Test
    void shouldWarnOnlyOfWhatMayHaveChangedWithinAGap() throws IOException {
        String at = "--at=" + missChanges(Outage.STOPPED_OBSERVER);

        CommandRun changed = run("show", GUEST, at, "--json");

        assertEquals("memory: %d\n".formatted(memoryBefore), json(changed).get("text").asString());
        assertWarns(GAP + "from ", changed);
        assertWarns("; changed within the gap: " + GUEST, changed);
        assertEquals("", run("show", InterruptedNode.pathOf(101), at).err());
        assertEquals("", run("show", GUEST, "--at=" + node.now()).err());
        CommandRun.assertRefused(GAP, run("show", InterruptedNode.pathOf(102), at));
    }

    @Test
    @Tag("slow")
    void shouldWarnInTheBlameOfAGuestOnlyOfItsOwnFiles() throws IOException {
        node.begin(Outage.STOPPED_OBSERVER);
        node.save(100);
        String at = "--at=" + node.now();
        node.write("storage.cfg");
        node.catchUp();

        assertEquals("", run("blame", "101", at).err());
        assertTrue(run("blame", "100", at).err().endsWith("within the gap: " + GUEST + "\n"));
    }

    @Test
    @Tag("slow")
    void shouldSayThatNoSettingDiffersAfterAGapInWhichOnlyHaWrote() throws IOException {
        node.begin(Outage.STOPPED_OBSERVER);
        node.write("ha/manager_status");
        String at = "--at=" + node.now();
        node.catchUp();

        assertWarns("no setting differs", run("query", "SELECT id FROM guests", at, "--json"));
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED_OBSERVER", "PMXCFS", "COROSYNC_MERGE"})
    @Tag("slow")
    void shouldWarnInEachCommandThatTakesATime(Outage cause) throws IOException {
        Instant time = missChanges(cause);

        assertWarns(GAP, run("show", "100", "--at=" + time, "--json"));
        assertWarns(GAP, run("blame", "100", "--at=" + time, "--json"));
        assertWarns(GAP, run("diff", "100", "--from=" + time, "--json"));
        assertWarns(GAP, run("diff", "100", "--from=" + time, "--to=" + time, "--json"));
        assertWarns(GAP, run("query", "SELECT count(*) FROM guests", "--at=" + time, "--json"));
        assertWarns(GAP, run("restore", "100", "--at=" + time, into("guest"), "--json"));
        assertWarns(GAP, run("replay", "--to=" + time, into("tree.db"), "--json"));
    }

    @Test
    @Tag("slow")
    void shouldWarnWhilePmxcfsStillServes() throws IOException {
        node.begin(Outage.PMXCFS);
        node.save(100);
        assertEquals("", run("show", GUEST, "--at=now").err(), "nothing shows a change yet");

        node.leaveDatabaseOfPmxcfs();

        assertWarns(GAP + "since ", run("show", GUEST, "--at=now", "--json"));
    }

    @Test
    void shouldWarnWhileAnObserverIsStopped() throws IOException {
        node.stop();
        DiskLimits.setObserver(node.data(), true);

        assertWarns(GAP + "since ", run("show", GUEST, "--at=now", "--json"));
        assertEquals("", run("show", GUEST, "--at=" + node.lastIndex()).err());
        assertTrue(run("history").err().contains("does not record now"));
        assertEquals("", run("history", "--until=" + node.lastIndex()).err());
    }

    @Test
    @Tag("slow")
    void shouldWarnInAnswersAboutThePresentWhileNothingIsRecorded() throws IOException {
        node.stop();
        DiskLimits.setObserver(node.data(), true);

        assertWarns("does not record", run("blame", "100", "--json"));
        assertWarns("does not record", run("diff", "100", "--json"));
        assertWarns("does not record", run("query", "SELECT id FROM guests", "--json"));
        assertWarns("does not record", run("history", "-n1", "--json"));
        assertWarns("does not record", run("history", "-n1", "--objects", "--json"));
    }

    @Test
    @Tag("slow")
    void shouldPutTheWarningsAfterTheColumnsOfAQuery() throws IOException {
        node.stop();
        DiskLimits.setObserver(node.data(), true);

        String row = run("query", "SELECT 1 AS z, 2 AS a", "--json").out();
        String own = run("query", "SELECT 1 AS warnings, 2 AS a", "--json").out();

        assertTrue(row.startsWith("{\"z\":1,\"a\":2,\"warnings\":[\"this node"), row);
        assertEquals("{\"warnings\":1,\"a\":2}\n", own);
    }

    @Test
    void shouldNameTheReasonOfADaemonThatRunsAndDoesNotRecord() throws IOException {
        Instant recorded = node.now();
        node.save(101);
        Instant missed = node.now();
        node.log();

        assertEquals(List.of(), warningsAt(missed, TestStatus.of(Mode.OBSERVER, true, "")));
        NodeStatus paused = TestStatus.of(Mode.OBSERVER, true, "recording is paused");
        assertEquals(List.of(), warningsAt(recorded, paused));
        String warning = warningsAt(missed, paused).getFirst();
        assertTrue(warning.matches(".*not recorded since .*: recording is paused.*"), warning);
        assertEquals(1, warningsAt(missed, TestStatus.of(Mode.COROSYNC, false, "")).size());
        assertEquals(1, warningsAt(missed, TestStatus.of(Mode.RAFT, false, "")).size());
        assertEquals(List.of(), warningsAt(missed, TestStatus.of(Mode.LOCAL, false, "disk full")));
    }

    private List<String> warningsAt(Instant time, NodeStatus daemon) throws IOException {
        RecordingCheck recording = new RecordingCheck(node.data(), () -> Optional.of(daemon));
        try (OpenPast past = OpenPast.of(node.data())) {
            return past.locate(Moment.at(time), recording).warnings(GUEST);
        }
    }

    @Test
    void shouldTakeTheNewestEntryForNowAlthoughTheClockWasAhead() throws IOException {
        node.writeOn(0, Duration.between(node.now(), Instant.now()).toSeconds() + 3_600);
        int newest = node.save(100);

        CommandRun now = run("show", GUEST, "--at=now");
        assertEquals("memory: %d\n".formatted(newest), now.out());
        assertEquals("", now.err());
        assertTrue(run("history", "--until=now").out().contains("-> " + newest));
        assertWarns("a clock was set back", run("show", GUEST, "--at=-1s", "--json"));
    }

    @Test
    void shouldNoteInTheTabThatAMemberIsCutOff() {
        assertEquals(
                new HistoryTab.Notes(Optional.empty(), false, List.of()),
                HistoryTab.Notes.of(TestStatus.of(Mode.COROSYNC, true, "")));
        assertEquals(
                new HistoryTab.Notes(Optional.of("no quorum"), false, List.of()),
                HistoryTab.Notes.of(TestStatus.of(Mode.COROSYNC, false, "")));
    }

    @Test
    void shouldLetTheTabShowTheRowsOfAnObserverThatLacksOnlyQuorum() {
        assertEquals(
                new HistoryTab.Notes(
                        Optional.of("pmxcfs has no quorum (see 'pvecm status' there)"),
                        false,
                        List.of()),
                HistoryTab.Notes.of(
                        TestStatus.of(
                                OrderStatus.ofObserver(PmxcfsState.NO_QUORUM),
                                false,
                                "any words")));
        for (PmxcfsState state : List.of(PmxcfsState.HUNG, PmxcfsState.AHEAD)) {
            assertEquals(
                    new HistoryTab.Notes(Optional.of("any words"), true, List.of()),
                    HistoryTab.Notes.of(
                            TestStatus.of(OrderStatus.ofObserver(state), false, "any words")));
        }
    }

    @Test
    @Tag("slow")
    void shouldBeginAnArchivedGapWithTheLastWriteOfHa() throws IOException {
        Instant recorded = node.now();
        node.write("ha/manager_status");
        Instant missed = missChanges(Outage.STOPPED_OBSERVER);
        node.archive();

        assertEquals("", run("show", GUEST, "--at=" + recorded).err());
        assertWarns(GAP, run("show", GUEST, "--at=" + missed, "--json"));
    }

    @Test
    @Tag("slow")
    void shouldSayWhenTheGapOfASnapshotEnds() throws IOException {
        Instant time = missChanges(Outage.RAFT_SNAPSHOT);

        CommandRun run = run("show", GUEST, "--at=" + time);

        assertTrue(run.err().matches("(?s).*ends at entry \\d+ \\(202\\d-.*"), run::toString);
    }

    @Test
    @Tag("slow")
    void shouldNotTakeAnEditForTheLostCreation() throws IOException {
        int created = saveInOwnSegment(102);
        long between = node.lastIndex();
        node.save(102);
        long edit = node.lastIndex();

        assertTrue(node.lose(created));

        String listing = run("history", "102").out();
        assertTrue(listing.matches("(?s).*\n *%d .* changed\n.*".formatted(edit)), listing);
        assertFalse(listing.contains("created"), listing);
        CommandRun.assertRefused("removed from the history", run("show", "102", "--at=" + between));
    }

    @Test
    @Tag("slow")
    void shouldNotPresentTheValuesBeforeALostEditAsFacts() throws IOException {
        int edited = saveInOwnSegment(100);
        long between = node.lastIndex();
        node.destroy(100);

        assertTrue(node.lose(edited));

        String listing = run("history", "100", "--setting=memory").out();
        assertTrue(listing.contains("memory set to " + memoryBefore), listing);
        assertFalse(listing.contains("was " + memoryBefore), listing);
        assertWarns("last known settings", run("blame", "100", "--at=" + between, "--json"));
        assertEquals("", run("blame", "101", "--at=" + between).err());
    }

    /** Returns a time at which the guest had a memory that the node has never seen. */
    private Instant missChanges(Outage cause) throws IOException {
        node.begin(cause);
        node.save(100);
        Instant time = node.now();
        node.log();
        node.save(100);
        node.catchUp();
        return time;
    }

    /** Later saves of another guest give a repair the room for its transfer. */
    private int saveInOwnSegment(int id) throws IOException {
        node.endSegment();
        int memory = node.save(id);
        node.endSegment();
        for (int i = 0; i < 5; i++) {
            node.save(101);
        }
        return memory;
    }

    private String into(String name) {
        return "--into=" + directory.resolve(name);
    }

    private CommandRun run(String... words) {
        return CommandRun.on(node.data(), words);
    }

    private static void assertWarns(String warning, CommandRun run) throws IOException {
        assertEquals(0, run.status(), run::toString);
        assertTrue(run.err().contains(warning), run::toString);
        assertTrue(json(run).at("/warnings/0").asString().contains(warning), run::toString);
    }

    private static JsonNode json(CommandRun run) throws IOException {
        return StatusJson.parse(run.out());
    }
}
