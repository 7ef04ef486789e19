package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryDemandTest {
    private static final Instant NOW = Instant.parse("2026-12-01T00:00:30Z");

    private long appliedIndex;
    private long lastingIndex = -1;

    @Test
    void shouldHaveWorkOnceAfterALastingChangeOrABacklog() {
        HistoryDemand demand = demand(Optional.empty(), Optional.empty());

        appliedIndex = HistoryDemand.BACKLOG_MAX - 1;
        assertFalse(demand.look(false));
        appliedIndex++;
        assertTrue(demand.look(false));
        assertFalse(demand.look(false));
        lastingIndex = ++appliedIndex;
        assertTrue(demand.look(true));
        assertFalse(demand.look(true));
    }

    @Test
    void shouldHaveWorkOnceForTheFirstTreeOfANewJournal() {
        lastingIndex = 0;
        HistoryDemand demand = demand(Optional.empty(), Optional.empty());

        assertTrue(demand.look(false));
        assertFalse(demand.look(true));
    }

    @ParameterizedTest
    @CsvSource({"00:00, true", "23:59, true", "23:58, false", "00:01, false"})
    void shouldHaveWorkWhenTheMailIsDue(LocalTime time, boolean isDue) {
        assertEquals(isDue, demand(Optional.of(time), Optional.empty()).look(false));
    }

    @Test
    void shouldRenewTheAnnouncementOfTheTabButLeaveTheFirstToItsScript(@TempDir Path directory)
            throws IOException {
        StatusEntries entries = new StatusEntries("node1", () -> 0);
        Path script = directory.resolve("watch.pl");
        HistoryDemand.Tab tab =
                new HistoryDemand.Tab(
                        script, directory.resolve("status"), new ReportStore.OfDaemon(entries));
        HistoryDemand demand = demand(Optional.empty(), Optional.of(tab));
        assertFalse(demand.look(false));

        Files.createFile(script);
        assertTrue(demand.look(false));
        assertEquals(Optional.empty(), entries.get("", ReportStore.HISTORY_KEY));

        entries.set(ReportStore.HISTORY_KEY, Names.toBytes("1\0"));
        assertFalse(demand.look(false));
        assertEquals(
                Optional.of(NOW.getEpochSecond() + "\0"),
                entries.get("", ReportStore.HISTORY_KEY).map(Names::ofBytes));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "119, false", "120, true", "-86400, true"})
    void shouldLetTheScriptCheckTheTabAfterAChangeOfPackages(
            long ageSeconds, boolean isRenewed, @TempDir Path directory) throws IOException {
        StatusEntries entries = new StatusEntries("node1", () -> 0);
        entries.set(ReportStore.HISTORY_KEY, Names.toBytes("1\0"));
        Path script = Files.createFile(directory.resolve("watch.pl"));
        Path packages = Files.createFile(directory.resolve("status"));
        Files.setLastModifiedTime(packages, FileTime.from(NOW.minusSeconds(ageSeconds)));
        HistoryDemand.Tab tab =
                new HistoryDemand.Tab(script, packages, new ReportStore.OfDaemon(entries));
        HistoryDemand demand = demand(Optional.empty(), Optional.of(tab));

        assertEquals(isRenewed, demand.renewAnnouncement());
        assertEquals(!isRenewed, demand.look(false));
    }

    private HistoryDemand demand(Optional<LocalTime> mail, Optional<HistoryDemand.Tab> tab) {
        Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);
        return new HistoryDemand(
                () -> appliedIndex, index -> lastingIndex > index, mail, tab, clock);
    }
}
