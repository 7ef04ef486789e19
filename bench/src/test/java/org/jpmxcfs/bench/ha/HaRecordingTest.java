package org.jpmxcfs.bench.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.bench.ha.RecordedCall.Caller;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the recordings hold, and what the daemon must make of them. */
class HaRecordingTest {
    /** Any other change keeps the history process running, and is soon synced and flushed. */
    @Test
    void shouldChangeOnlyEphemeralFilesAtRest() {
        List<String> changed = changedPaths(HaRecording.REST.calls());

        assertTrue(changed.contains("ha/crm_commands"), changed::toString);
        assertEquals(
                List.of(),
                changed.stream().filter(path -> !BackgroundPaths.isEphemeral(path)).toList());
    }

    @Test
    void shouldMoveThirtyGuestsInOneRoundOfTheManager() {
        List<RecordedCall> round = HaRecording.RECOVERY.firstRound(Caller.CRM, 1);

        assertEquals(
                1,
                round.stream().filter(call -> call.action() instanceof RecordedCall.Renew).count());
        assertEquals(
                30,
                round.stream().filter(call -> call.action() instanceof RecordedCall.Move).count());
    }

    @Test
    void shouldGiveTheRoundOfAnAgentToAnyNode() {
        assertEquals(
                List.of("priv/lock/ha_agent_node5_lock", "nodes/node5/lrm_status"),
                changedPaths(HaRecording.REST.firstRound(Caller.LRM, 5)));
    }

    @Test
    void shouldFailIfACallEndsOtherwiseThanRecorded(@TempDir Path mount) throws IOException {
        RecordedCall refused = RecordedCall.parse("0 node1 crm mkdir lock EEXIST");

        assertThrows(IOException.class, () -> refused.replay(mount));
        refused.replay(mount);
        assertThrows(IOException.class, () -> refused.replay(mount.resolve("missing")));
        assertThrows(
                IOException.class,
                () -> RecordedCall.parse("0 node1 crm mkdir lock").replay(mount));
    }

    @Test
    void shouldSaveTheRecordedSize(@TempDir Path mount) throws IOException {
        RecordedCall.parse("0 node1 crm save status 809").replay(mount);
        RecordedCall.parse("0 node1 crm save commands 0").replay(mount);

        assertEquals(809, Files.size(mount.resolve("status")));
        assertEquals(0, Files.size(mount.resolve("commands")));
    }

    private static List<String> changedPaths(List<RecordedCall> calls) {
        return calls.stream()
                .filter(RecordedCall::isChange)
                .map(call -> call.action().path())
                .distinct()
                .toList();
    }
}
