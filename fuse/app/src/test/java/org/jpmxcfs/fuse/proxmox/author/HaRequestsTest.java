package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.HaQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rows of requests to HA's manager. */
@Tag("slow")
class HaRequestsTest {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";
    private static final Author MANAGER = new Author(0, Author.NO_LOGIN, 7, "pve-ha-crm");
    private static final Author WORKER = new Author(0, Author.NO_LOGIN, 8, "pvedaemon worke");
    private static final Author TASK =
            new Author(0, Author.NO_LOGIN, 9, "task UPID:node1", "ann@pve", "qmclone 100");

    private ApiNode node;
    private String since;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new ApiNode(directory, 1_790_000_000_000L);
        for (String path : List.of("ha", "nodes", "nodes/node1", "nodes/node1/qemu-server")) {
            node.change(1, MANAGER, new Mutation.MakeDirectory(Location.of(path)));
        }
        node.save(1, new Author(0, 0, 5, "qm"), GUEST, "memory: 512\nname: db\n");
        node.pass(60_000);
        since = "--since=" + node.lastIndex();
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    enable-node-maintenance node2 | node2 | node node2: HA request: enable maintenance
                    disable-node-maintenance node1 | nodes/node1 | node node1: HA request: disable maintenance
                    migrate vm:100 node2 | db | vm 100 db: HA request: migrate to node2
                    relocate vm:100 node2 | 100 | vm 100 db: HA request: relocate to node2
                    stop vm:100 60 | db | vm 100 db: HA request: stop (timeout 60 s)
                    stop ct:200 0 | --kind=ct | ct 200: HA request: stop (timeout 0 s)
                    {"node":"node2","options":{"key":"s3cret"},"sid":"vm:100","task":"migrate"} | db | vm 100 db: HA request: migrate to node2
                    disarm-ha freeze | --search=disarm request | ha: HA request: disarm (freeze)
                    arm-ha | ha/crm_commands | ha: HA request: arm
                    hibernate vm:100 key=s3cret | db | vm 100 db: HA request: hibernate vm:100
                    drain-node node2 | node2 | node node2: HA request: drain-node node2
                    {"task": | --by=ann | ha: HA request: unknown
                    """)
    void shouldListARequestWithItsObject(String line, String selection, String row)
            throws IOException {
        request(TASK, line);
        request(TASK, line);

        assertEquals(List.of("ann@pve " + row, "ann@pve " + row), requestRows(selection));
    }

    @Test
    void shouldListOnlyWhatARequestAddsToTheQueue() throws IOException {
        node.save(1, TASK, HaQueue.PATH, "migrate vm:100 node2\n");
        node.save(
                1, TASK.workingFor("bob@pve", ""), HaQueue.PATH, "migrate vm:100 node2\narm-ha\n");
        node.save(1, MANAGER, HaQueue.PATH, "");

        assertEquals(
                List.of(
                        "ann@pve vm 100 db: HA request: migrate to node2",
                        "bob@pve ha: HA request: arm"),
                node.rows(since));
        assertEquals(3, node.rows(since, "--all").size());
    }

    @ParameterizedTest
    @CsvSource({
        "PUT /nodes/node2/maintenance",
        "POST /cluster/ha/status/disarm-ha",
        "POST /cluster/ha/resources/vm:100/migrate"
    })
    void shouldTakeTheUserFromTheAccessLog(String route) throws IOException {
        request(WORKER, "arm-ha");
        node.log("bob@pve", "PUT /cluster/ha/resources/vm:100", 200);
        node.log("ann@pve", route, 200);
        node.pass(5_000);

        assertEquals(List.of("ann@pve ha: HA request: arm"), node.rows(since));
    }

    @Test
    void shouldNeitherDivideNorJoinTheChangeOfATask() throws IOException {
        node.save(1, TASK, GUEST, "memory: 1024\nname: db\n");
        request(TASK, "stop vm:100 0");
        assertEquals(2, node.rows(since).size()); // the next reader reloads the recent changes
        node.pass(10_000);
        node.save(1, TASK, "datacenter.cfg", "keyboard: de\n");

        assertEquals(
                List.of(
                        "ann@pve vm 100 db: HA request: stop (timeout 0 s)",
                        "ann@pve vm 100 db: memory 512 -> 1024; datacenter: keyboard set to de"),
                node.rows(since));
    }

    @Test
    void shouldNameTheNodeOfALocalProgram() throws IOException {
        node.save(
                1,
                WORKER,
                "corosync.conf",
                "nodelist {\n node {\n  name: node1\n  nodeid: 1\n }\n}\n");
        request(new Author(0, 0, 6, "ha-manager"), "arm-ha");

        for (String selection : List.of(since, "--by=root (ha-manager)", "--search=node1 arm")) {
            String row = node.history(selection).getLast();
            assertTrue(row.contains("  root (ha-manager) on node1  ha  "), row);
        }
        assertFalse(node.history("--json", "--objects").getLast().contains(" on node1"));
    }

    /** Adds a request, which the manager takes at once. */
    private void request(Author by, String line) {
        node.save(1, by, HaQueue.PATH, line + "\n");
        node.save(1, MANAGER, HaQueue.PATH, "");
    }

    private List<String> requestRows(String selection) throws IOException {
        return node.rows(selection).stream().filter(row -> row.contains("HA request")).toList();
    }
}
