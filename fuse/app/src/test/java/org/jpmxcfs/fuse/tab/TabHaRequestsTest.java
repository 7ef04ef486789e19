package org.jpmxcfs.fuse.tab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.materializer.history.HaQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TabHaRequestsTest {
    private static final String STOP = "VM 100: HA request: stop (timeout 0 s)";
    private static final String MAINTENANCE = "Node node1: HA request: enable maintenance";

    @Test
    void shouldShowARequestToThoseWhoMayReadItsObject(@TempDir Path directory) throws IOException {
        try (TabStory history = TabStory.in(directory)) {
            history.save("bob@pve", TabStory.WEB, "cores: 1\n");
            for (String line :
                    List.of(
                            "stop vm:100 0",
                            "stop vm:101 0",
                            "enable-node-maintenance node1",
                            "arm-ha")) {
                history.save("bob@pve", HaQueue.PATH, line + "\n");
            }
            TabUser owner = TabStory.user("carol@pve", "/vms/100=VM.Audit");
            TabUser auditor = TabStory.user("dave@pve", "/=Sys.Audit /nodes/node1=Sys.Audit");

            assertEquals(List.of(STOP), requests(history, owner, 0, ""));
            assertEquals(List.of(STOP), requests(history, owner, 100, ""));
            assertEquals(
                    List.of("HA: HA request: arm", MAINTENANCE), requests(history, auditor, 0, ""));
            assertEquals(List.of(MAINTENANCE), requests(history, auditor, 0, "node1"));
        }
    }

    private static List<String> requests(TabStory history, TabUser user, long guest, String node)
            throws IOException {
        TabQuery query = TabAsks.plainQuery(guest, node, "", "", 0, 0, 0, false, 0);
        return history.tab().changes(TabAsks.listing(user, query)).changes().stream()
                .map(row -> row.display().title() + ": " + row.display().description())
                .filter(row -> row.contains("HA request"))
                .toList();
    }
}
