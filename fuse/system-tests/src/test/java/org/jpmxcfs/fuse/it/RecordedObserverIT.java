package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An observer beside a {@link RecordedPmxcfs}. */
class RecordedObserverIT {
    private RecordedPmxcfs pmxcfs;
    @AutoClose private ObservedMachine machine;

    @BeforeEach
    void start() throws IOException {
        Path root = Workplace.fresh(RecordedObserverIT.class);
        machine = new ObservedMachine(root);
        pmxcfs =
                new RecordedPmxcfs(
                        root.resolve("recording"), root.resolve("lib/pve-cluster/config.db"));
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
        pmxcfs.commitUpTo(step);
        machine.run("mount", "--bind", pmxcfs.mountAt(step).toString(), "/etc/pve")
                .requireSuccess();
    }

    private String recorded(String step, String file) throws IOException {
        return Files.readString(pmxcfs.mountAt(step).resolve(file));
    }

    private static List<String> kinds(List<JsonNode> changes) {
        return changes.stream().map(change -> change.path("kind").asText()).toList();
    }

    private long gapCount() throws IOException {
        return kinds(machine.history("--all")).stream().filter("takeover"::equals).count();
    }
}
