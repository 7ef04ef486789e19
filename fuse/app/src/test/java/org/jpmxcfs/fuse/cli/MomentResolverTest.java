package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.cli.InterruptedNode.Outage;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.service.CertainMoment;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.MomentResolver.Use;
import org.jpmxcfs.fuse.history.service.UncertainMomentException;
import org.jpmxcfs.fuse.history.service.UncertainMomentException.Choice;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** On which moments a command may write. The history begins on 2026-01-01 at 01:00 in Vienna. */
@Tag("slow")
class MomentResolverTest {
    private static final ZoneId ZONE = ZoneId.of("Europe/Vienna");
    private static final long DAY_SECONDS = 86_400;

    @TempDir private Path directory;
    @AutoClose private InterruptedNode node;
    private String subject = "";
    private Optional<String> by = Optional.empty();
    private Use use = Use.START;
    private boolean isForProgram;

    @BeforeEach
    void createTwoGuests() throws IOException {
        node = new InterruptedNode(directory);
        node.save(100); // entries 8 to 10
        node.save(101);
    }

    // --- gaps -----------------------------------------------------------------------------------

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFilesOfAGapThatWereLastWrittenBeforeTheTime(Outage cause) throws IOException {
        node.begin(cause);
        node.save(100);
        node.migrate(101);
        node.write("storage.cfg");
        Instant time = node.now();
        node.write("ha/manager_status");
        node.write("authkey.pub");
        node.catchUp();

        CertainMoment moment = resolve(time);

        assertEquals(node.servedAt(time), node.servedAfter(moment.index()));
        assertEquals(List.of(), moment.warnings());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseATimeBeforeAWriteInTheSameGap(Outage cause) throws IOException {
        long before = node.lastIndex();
        node.begin(cause);
        node.save(100);
        Instant time = node.now();
        node.save(101);
        node.catchUp();

        List<Long> choices = refused(time, InterruptedNode.pathOf(101) + " may have changed");

        assertEquals(node.servedAt(node.now()), node.servedAfter(choices.getFirst()));
        assertEquals(before, choices.getLast());
    }

    @Test
    void shouldRefuseATimeInAGapWithADeletionOnlyForItsSubjectAndUser() throws IOException {
        node.write("user.cfg");
        node.begin(Outage.STOPPED_OBSERVER);
        node.destroy(101);
        Instant time = node.now();
        node.catchUp();

        for (Use each : Use.values()) {
            use = each;
            refused(time, "is in a gap of the history");
        }
        subject = "101";
        refused(time, InterruptedNode.pathOf(101));
        for (String other : List.of("100", "user.cfg")) {
            subject = other;
            assertEquals(node.lastIndex(), resolve(time).index());
        }
        subject = "";
        by = Optional.of("root");
        assertEquals(node.lastIndex(), resolve(time).index());
    }

    @Test
    void shouldAcceptATimeInAGapInWhichOnlyServicesWrote() throws IOException {
        node.write("priv/known_hosts");
        node.begin(Outage.STOPPED_OBSERVER);
        Instant time = node.now();
        for (String path : List.of("ha/manager_status", "authkey.pub", "priv/known_hosts")) {
            node.write(path);
        }
        node.catchUp();

        assertEquals(node.lastIndex(), resolve(time).index());
    }

    @Test
    void shouldRefuseARestoreToATimeInAGapThatHasLostAKey() throws IOException {
        node.write("pve-www.key");
        node.begin(Outage.STOPPED_OBSERVER);
        Instant time = node.now();
        node.delete("pve-www.key");
        node.catchUp();
        use = Use.STATE;

        refused(time, "pve-www.key may have changed");
    }

    @Test
    void shouldOnlyWarnOfAFileThatHasItsContentAgainAfterAGap() throws IOException {
        node.write("datacenter.cfg", "keyboard: de\n");
        node.begin(Outage.STOPPED_OBSERVER);
        node.write("datacenter.cfg", "keyboard: fr\n");
        Instant time = node.now();
        node.write("datacenter.cfg", "keyboard: de\n");
        node.catchUp();

        assertTrue(resolve(time).warnings().getFirst().contains("datacenter.cfg may have been"));
    }

    @Test
    void shouldNotDateAFileByARowThatIsOlderThanTheGap() throws IOException {
        node.begin(Outage.STOPPED_OBSERVER);
        node.writeOn(0, -DAY_SECONDS);
        node.save(100);
        node.writeOn(0, 0);
        Instant time = node.now();
        node.catchUp();

        refused(time, InterruptedNode.pathOf(100));
    }

    @Test
    void shouldRefuseOnlyARestoreWhileAGapIsOpen() throws IOException {
        long last = node.lastIndex();
        node.begin(Outage.PMXCFS);
        node.save(100);
        node.leaveDatabaseOfPmxcfs();

        assertEquals(last, resolve(node.now()).index());
        use = Use.STATE;
        assertEquals(List.of(last), refused(node.now(), "not recorded since"));
    }

    // --- another tree, and the beginning --------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"cluster-id", "pve-root-ca.pem"})
    void shouldRefuseATimeBeforeAJoinButNoId(String identity) throws IOException {
        node.write(identity);
        node.save(100);
        long alone = node.lastIndex();
        String id = changes().getLast().label();
        Instant time = node.now();
        node.save(101);
        node.join(identity);
        long joined = node.lastIndex();

        assertEquals(List.of(joined, alone), refused(time, "before this node joined"));
        assertEquals(alone, resolve(id).index());
        assertEquals(joined, resolve(node.now()).index());
        CommandRun read = CommandRun.on(node.data(), "show", "100", "--at=" + time);
        assertEquals(0, read.status(), read::toString);
        assertTrue(read.err().contains("so it had another tree then"), read::toString);
    }

    @Test
    void shouldNotTakeANewAuthorityOrAFirstIdForAJoin() throws IOException {
        node.write("pve-root-ca.pem");
        Instant withoutId = node.now();
        long first = node.lastIndex();
        node.save(100);
        node.begin(Outage.STOPPED_OBSERVER);
        node.write("cluster-id");
        node.catchUp();
        assertEquals(first, resolve(withoutId).index());

        Instant withId = node.now();
        long second = node.lastIndex();
        node.save(100);
        node.begin(Outage.STOPPED_OBSERVER);
        node.write("pve-root-ca.pem");
        node.catchUp();
        assertEquals(second, resolve(withId).index());
    }

    @Test
    void shouldGoBeforeTheHistoryOnlyForOneUsersLastHours() throws IOException {
        assertEquals(List.of(0L), refused("-1h", "an empty tree"));

        by = Optional.of("root");

        assertEquals(0, resolve("-1h").index());
        refused("2025-01-01 01:00", "is before the history, which begins at 2026-01-01 01:00");
    }

    @Test
    void shouldRefuseATimeAroundAStepOfTheClock() throws IOException {
        Instant time = node.now().plusSeconds(300);
        node.writeOn(0, 600);
        node.save(100);
        node.writeOn(0, 0);
        node.save(100);
        node.idle(3_600);

        refused(time, "a clock was set back");
    }

    // --- the text -------------------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"15:50", "3:50pm", "thursday 15:50"})
    void shouldRefuseATimeThatIsStillAheadToday(String text) throws IOException {
        long last = node.lastIndex();
        node.idle(7 * DAY_SECONDS + 14 * 3_600); // Thursday, 15:00
        node.save(100);

        assertEquals(List.of(last), refused(text, "is still ahead today"));
        for (String plain : List.of("14:50", "yesterday 15:50", "last thursday 15:50", "monday")) {
            assertEquals(last, resolve(plain).index());
        }
    }

    @Test
    void shouldRefuseANumberThatMayBeATimeOfDayOnceItsEntryIsOld() throws IOException {
        assertEquals(10, resolve("10").index());
        refused("010", "may be a time of day");
        long last = node.lastIndex();

        node.idle(2 * DAY_SECONDS);

        assertEquals(List.of(last, 10L), refused("10", "'2026-01-02T10:00+01:00' for"));
        assertEquals(List.of(last), refused("0930", "'2026-01-02T09:30+01:00' for"));
    }

    @Test
    void shouldAcceptAnOldNumberThatComesFromTheHistory() throws IOException {
        node.idle(2 * DAY_SECONDS);

        subject = "101";
        refused("10", "may be a time of day");
        subject = "100";
        assertEquals(10, resolve("10").index());
        subject = "";
        isForProgram = true;
        assertEquals(10, resolve("10").index());
    }

    @Test
    void shouldIncludeAChangeAtTheVeryStartOfAPeriod() throws IOException {
        long before = node.lastIndex();
        node.save(100);

        assertEquals(before, resolve(node.now().minusSeconds(5)).index());
    }

    @Test
    void shouldSayWhatWasUnderstood() throws IOException {
        node.idle(Duration.ofHours(6).toSeconds());

        CertainMoment moment = resolve("1:00:15");

        assertEquals(
                "back to 2026-01-01 01:00 (6 h ago): 2 changes by 1 user",
                moment.understood(changes()));
        assertTrue(moment.understood(List.of()).endsWith("ago): no change"));
    }

    private List<ChangeHead> changes() throws IOException {
        ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
        return read(history -> history.newestChanges(all, 100)).stream().map(Change::head).toList();
    }

    /** Returns the entries that the offered choices stand for; none of those may be refused. */
    private List<Long> refused(Object moment, String reason) {
        UncertainMomentException refusal =
                assertThrows(UncertainMomentException.class, () -> resolve(moment));
        assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
        return refusal.choices().stream()
                .map(Choice::value)
                .map(value -> assertDoesNotThrow(() -> resolve(value)).index())
                .toList();
    }

    private CertainMoment resolve(Object typed) throws IOException {
        Moment moment = Moment.parse(typed.toString(), InstantSource.fixed(node.now()), ZONE);
        return read(history ->
                new MomentResolver(
                                history,
                                index ->
                                        history.meanings(subject, subject, OptionalLong.of(index))
                                                .chosen(),
                                by,
                                isForProgram,
                                node.now().atZone(ZONE))
                        .resolve(moment, use));
    }

    private <T> T read(HistoryService.Query<T> query) throws IOException {
        return HistoryService.ofCommand(node.data(), Optional::empty, Optional::empty)
                .read(ProgressListener.NONE, query);
    }
}
