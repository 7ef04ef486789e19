package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An observer without pmxcfs. The test appends the bytes that pmxcfs 9.1.6 wrote to the log of its
 * database, and shows a copy of its mount. {@code observed-commits/record.sh} has the steps.
 */
class RecordedObserverIT {
    private static final String RECORDING = "src/test/resources/observed-commits/recording.tar.gz";

    private Path recording;
    private Path wal;
    @AutoClose private ObservedMachine machine;

    @BeforeEach
    void start() throws IOException {
        Path root = Workplace.fresh(RecordedObserverIT.class);
        machine = new ObservedMachine(root);
        recording = Files.createDirectory(root.resolve("recording"));
        CommandRun.of("tar", "-xf", RECORDING, "-C", recording.toString()).requireSuccess();
        Path database =
                Files.copy(
                        recording.resolve("config.db"), root.resolve("lib/pve-cluster/config.db"));
        wal = Files.createFile(database.resolveSibling("config.db-wal"));
        replay("0-start");
    }

    @Test
    void shouldTellEachChangeAndShowEachPastContent() throws Exception {
        // given
        Process observer = machine.observe();

        // when
        for (String step : List.of("1-create", "2-edit", "3-append", "4-move", "5-delete")) {
            replay(step);
        }

        // then
        List<JsonNode> guest = machine.history("100");
        assertEquals(List.of("create", "write", "rename", "delete"), kinds(guest));
        String atEdit = "--at=" + guest.get(1).path("index").asLong();
        assertEquals(
                recorded("2-edit", "nodes/node1/qemu-server/100.conf"),
                machine.jpmxcfs("show", "100", atEdit));
        String atEnd = "--at=" + guest.get(3).path("index").asLong();
        for (String file : List.of("storage.cfg", "user.cfg")) {
            assertEquals(recorded("5-delete", file), machine.jpmxcfs("show", file, atEnd));
        }
        assertEquals(0, gapCount());
        Until.holds("copied", () -> machine.jpmxcfs("log").contains("starting cluster log"));
        Until.holds("healthy", () -> machine.tryJpmxcfs("health").out().equals("OK: recording\n"));
        machine.assertSameRowsAfterStopping(observer);
    }

    @Test
    void shouldMarkWhatItHasMissedAndGoOnAfterARestart() throws Exception {
        // given
        Process first = machine.observe();
        replay("1-create");
        assertEquals(List.of("create"), kinds(machine.history("100")));
        machine.assertSameRowsAfterStopping(first);

        // when
        replay("2-edit");
        Process second = machine.observe();
        replay("3-append");
        replay("4-move");

        // then
        assertEquals(List.of("create", "takeover", "rename"), kinds(machine.history("100")));
        machine.assertSameRowsAfterStopping(second);
    }

    /** Does what pmxcfs did up to the end of a step: first the commits, then the mount. */
    private void replay(String step) throws IOException {
        int size =
                Integer.parseInt(Files.readString(recording.resolve(step + "/wal-size")).strip());
        byte[] all = Files.readAllBytes(recording.resolve("config.db-wal"));
        Files.write(
                wal,
                Arrays.copyOfRange(all, (int) Files.size(wal), size),
                StandardOpenOption.APPEND);
        machine.run("mount", "--bind", recording.resolve(step + "/mount").toString(), "/etc/pve")
                .requireSuccess();
    }

    private String recorded(String step, String file) throws IOException {
        return Files.readString(recording.resolve(step + "/mount").resolve(file));
    }

    private static List<String> kinds(List<JsonNode> changes) {
        return changes.stream().map(change -> change.path("kind").asText()).toList();
    }

    private long gapCount() throws IOException {
        return kinds(machine.history("--all")).stream().filter("takeover"::equals).count();
    }
}
