package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.Polling;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogLossesTest {
    private static final LogMessage GAP = message("gap");
    private static final LogMessage LINE = message("line");
    private static final LogMessage UNCOUNTED = message("uncounted");
    private static final Duration WAIT = Duration.ofMinutes(5);

    @TempDir private Path directory;
    private final RecordingSequencer sequencer = new RecordingSequencer();

    @Test
    void anOverflowIsOneGapBehindTheLinesThatWereKept() {
        sequencer.setQuorate(false);
        List<LogMessage> expected = new ArrayList<>();
        try (LogOutbox outbox = new LogOutbox(sequencer, losses())) {
            while (outbox.offer(LINE, Author.UNKNOWN, 0)) {
                expected.add(LINE);
            }
            assertFalse(outbox.offer(LINE, Author.UNKNOWN, 0));
            expected.add(GAP);
            awaitNote(true);

            sequencer.setQuorate(true);
            awaitNote(false);
        }

        assertEquals(expected, sequencer.submitted());
    }

    @Test
    void aRestartWithWaitingLinesIsOneGap() {
        RecordingSequencer cutOff = new RecordingSequencer();
        cutOff.setQuorate(false);
        try (LogOutbox outbox = new LogOutbox(cutOff, losses())) {
            outbox.offer(LINE, Author.UNKNOWN, 0);
            awaitNote(true); // before the close, which a killed daemon does not reach
        }

        try (LogOutbox outbox = new LogOutbox(sequencer, losses())) {
            outbox.start();
            awaitNote(false);
        }

        assertEquals(List.of(GAP), sequencer.submitted());
    }

    @Test
    void aLineThatIsLostDuringAHandoverIsAGapWithoutASyncedFile() throws IOException {
        Files.createDirectory(directory.resolve("note.new")); // a synced file would begin there
        LogLosses losses = losses();
        losses.stopSyncing();

        losses.dropped(1, LINE);
        awaitNote(true);
        losses.close();

        assertEquals(Optional.of(GAP), losses().dueGap());
    }

    @Test
    void aRestartAfterTheEndOfACutIsNoGap() {
        sequencer.setQuorate(false);
        try (LogOutbox outbox = new LogOutbox(sequencer, losses())) {
            outbox.offer(LINE, Author.UNKNOWN, 0);
            awaitNote(true);
            sequencer.setQuorate(true);
            awaitNote(false);
        }

        assertEquals(Optional.empty(), losses().dueGap());
        assertEquals(List.of(LINE), sequencer.submitted());
    }

    @Test
    void aFailedMessageIsAGapOnlyIfItCounts() {
        LogLosses losses = losses();

        losses.ended(1, UNCOUNTED, false);
        assertEquals(Optional.empty(), losses.dueGap());

        losses.ended(2, LINE, false);
        assertEquals(Optional.of(GAP), losses.dueGap());
        awaitNote(true);
        losses.close();
    }

    private LogLosses losses() {
        return new LogLosses(directory.resolve("note"), GAP, LINE::equals);
    }

    private void awaitNote(boolean exists) {
        assertTrue(Polling.await(WAIT, () -> Files.exists(directory.resolve("note")) == exists));
    }

    private static LogMessage message(String text) {
        return new LogMessage(6, 1, "n1", "root@pam", "test", text);
    }
}
