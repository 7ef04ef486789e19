package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.undo.plan.ClusterPort;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class ClusterPortTest {
    private static final String PATH = "firewall/cluster.fw";
    private static final String AUTHORITY = "priv/jpmxcfs/ca.crt";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    /** The members are named a, b and so on, and listen on port 6000. */
    private void makeCluster(String addresses) throws IOException {
        StringBuilder conf = new StringBuilder("nodelist {\n");
        int id = 0;
        for (String address : addresses.split(" ", -1)) {
            conf.append(
                    "node {\nname: %c\nnodeid: %d\nring0_addr: %s\njpmxcfs_port: 6000\n}\n"
                            .formatted('a' + id, id + 1, address));
            id++;
        }
        bench.save("corosync.conf", conf + "}\ntotem {\ncluster_name: c\nconfig_version: 1\n}\n");
        bench.files().makeDirectoriesAbove(AUTHORITY);
        bench.save(AUTHORITY, "certificate\n");
    }

    /** A file from words: {@code on}, {@code off}, {@code drop}, and ports that are opened. */
    private static String firewall(String words) {
        StringBuilder text = new StringBuilder();
        for (String word : words.split(" ", -1)) {
            text.append(
                    switch (word) {
                        case "on" -> "[OPTIONS]\nenable: 1\n[RULES]\n";
                        case "off" -> "[OPTIONS]\nenable: 0\n[RULES]\n";
                        case "drop" -> "IN DROP\n";
                        default ->
                                "IN ACCEPT -source 10.0.0.0/24 -p tcp -dport %s -log nolog\n"
                                        .formatted(word);
                    });
        }
        return text.toString();
    }

    private boolean isRefused(String path, String present, String planned) throws IOException {
        return ClusterPort.obstacle(
                        RestorationTarget.of(bench.files()),
                        path,
                        Optional.of(Names.toBytes(firewall(present))),
                        Optional.ofNullable(planned).map(it -> Names.toBytes(firewall(it))))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10.0.0.1 10.0.0.2 | on 6000 3389      | on 6000      | false
                    10.0.0.1 10.0.0.2 | on 6000 5410      | on 6000      | false
                    10.0.0.1 10.0.0.2 | on 6000           | on           | true
                    10.0.0.1 10.0.0.2 | on 5000:7000      | on           | true
                    10.0.0.1 10.0.0.2 | on 5000:7000 6000 | on 5000:7000 | false
                    10.0.0.1 10.0.0.2 | on 6000           | on drop 6000 | true
                    10.0.0.1 10.0.0.2 | on drop 6000      | on drop      | false
                    10.0.0.1 10.0.0.2 | off               | on           | true
                    10.0.0.1 10.0.0.2 | off 6000          | off          | true
                    10.0.0.1 10.0.0.2 | off 6000          |              | true
                    10.0.0.1 10.0.0.2 | off 6000 3389     | off 6000     | false
                    10.0.0.1 10.0.0.2 | on 6000 drop      |              | false
                    10.0.0.1          | on 6000           | on           | true
                    10.0.0.1          | on 6000 3389      | on 6000      | false
                    a.example b.example | on 6000         | on           | true
                    a.example b.example | on 6000 3389    | on 6000      | false
                    """)
    void shouldProtectOnlyWhatTheMembersNeed(
            String addresses, String present, String planned, boolean isRefused)
            throws IOException {
        makeCluster(addresses);

        assertEquals(isRefused, isRefused(PATH, present, planned));
    }

    @Test
    void shouldProtectTheFirewallOfAMemberAndNoOther() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        bench.save(PATH, firewall("on"));

        assertTrue(isRefused("nodes/b/host.fw", "on 6000", "on"));
        assertFalse(isRefused("nodes/c/host.fw", "on 6000", "on"));
        assertFalse(isRefused("firewall/100.fw", "on 6000", "on"));
    }

    @Test
    void shouldProtectNothingInACorosyncCluster() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        bench.files().delete(AUTHORITY);

        assertFalse(isRefused(PATH, "on 6000", "on"));
    }

    @Test
    void shouldCloseAnyPortOfAStandaloneNode() throws IOException {
        bench.save(PATH, firewall("on 22"));

        bench.undo(bench.save(PATH, firewall("on 22 3389 5410")));

        assertEquals(firewall("on 22"), bench.text(PATH));
    }

    @Test
    void shouldSwitchABlockingFirewallOnOnlyToReverseAnUndoAndSaySo() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        long undone = bench.undo(bench.save(PATH, firewall("on 22")));

        UndoReport forward = bench.carryOut(bench.plan(undo -> undo.of(undone)));

        assertEquals(firewall("on 22"), bench.text(PATH));
        assertContains("would no longer open TCP port 6000", forward.preview().notes().toString());
        assertContains("port 6000", bench.refusal(bench.save(PATH, firewall("off 22"))));
    }

    @Test
    void shouldNotReverseAnUndoThatHasBroughtThePortsRuleBack() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        bench.save(PATH, firewall("off 6000"));
        long undone = bench.undo(bench.save(PATH, firewall("on")));

        assertContains("port 6000", bench.refusal(undone));
    }

    @Test
    void shouldKeepTheRuleInARestoreOfTheTreeAndNameTheWayToRemoveIt() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        long before = bench.save(PATH, firewall("on 22"));
        bench.save(PATH, firewall("on 22 6000"));

        RestorationPlan whole = bench.restoration("", before, false);

        assertEquals(List.of(), whole.actions());
        assertContains("'jpmxcfs restore " + PATH, whole.kept().get(PATH));
        assertEquals(1, bench.restoration(PATH, before, false).actions().size());
    }

    @Test
    void shouldNameACommandThatClosesThePortAnyway() throws IOException {
        makeCluster("10.0.0.1 10.0.0.2");
        bench.save(PATH, firewall("on 22"));
        long opened = bench.save(PATH, firewall("on 22 6000"));

        String refusal = bench.refusal(opened);
        bench.carryOut(bench.plan(undo -> undo.of(opened, new Subject.OfPath(PATH))));

        assertTrue(refusal.contains("would no longer open TCP port 6000"), refusal);
        String command = "'jpmxcfs undo %s %s'".formatted(bench.label(opened), PATH);
        assertTrue(refusal.endsWith(command + " reverts this file anyway"), refusal);
        assertEquals(firewall("on 22"), bench.text(PATH));
    }
}
