package org.jpmxcfs.fuse.proxmox.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the findings with what Proxmox's own parsers made of the same forms. */
class DroppedLinesTest {
    private static final String CLUSTER = "firewall/cluster.fw";

    /** The files of the columns of verdicts. */
    private static final List<String> LEVELS =
            List.of(CLUSTER, "nodes/a/host.fw", "firewall/100.fw", "sdn/firewall/net.fw");

    private static final String NAMES =
            """
            [ALIASES]
            office 10.1.0.0/16
            office6 fd00::/64
            [IPSET admins]
            10.2.0.1
            [group web]
            """;

    @Test
    @Tag("slow")
    void shouldNameEachFirewallLineThatProxmoxIgnoresAndNoOther() throws IOException {
        Prerequisites.require(Files.exists(Path.of("/etc/protocols")), "the package netbase");
        List<String> wrong = new ArrayList<>();
        for (String row : rows("firewall-lines.txt")) {
            String[] fields = row.split(" ", 2);
            for (int level = 0; level < LEVELS.size(); level++) {
                SortedMap<String, byte[]> files = new TreeMap<>();
                files.put(CLUSTER, Names.toBytes(NAMES));
                String text = (level == 0 ? NAMES : "") + unescaped(fields[1]) + "\n";
                files.put(LEVELS.get(level), Names.toBytes(text));
                List<String> found = dropped(files);
                if (found.isEmpty() != (fields[0].charAt(level) == '+')) {
                    wrong.add(LEVELS.get(level) + ": " + row + ": " + found);
                }
            }
        }
        assertEquals("", String.join("\n", wrong));
    }

    @Test
    void shouldNameEachFileOfWhichProxmoxLosesSomethingAndNoOther() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (String row : rows("files.txt")) {
            String[] fields = row.split(" ", 4);
            SortedMap<String, byte[]> files = new TreeMap<>();
            files.put(fields[2], Names.toBytes(unescaped(fields[3])));
            List<String> found = dropped(files);
            boolean isKept = fields[0].equals("+");
            if (!found.equals(isKept ? List.of() : List.of(fields[1]))) {
                wrong.add(row + ": " + found);
            }
        }
        assertEquals("", String.join("\n", wrong));
    }

    @Test
    void shouldNameAnEmptiedGuestAndNotOneThatIsBeingCreated() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        files.put("nodes/a/qemu-server/100.conf", Names.toBytes("\n"));
        files.put("nodes/a/qemu-server/101.conf", Names.toBytes("lock: create\n"));

        assertEquals(
                List.of("nodes/a/qemu-server/100.conf"),
                ConfigCheck.of(files, "a").stream()
                        .filter(fault -> fault.code() == FindingCode.EMPTY_GUEST)
                        .map(ConfigFault::place)
                        .toList());
    }

    private static List<String> dropped(SortedMap<String, byte[]> files) {
        return ConfigCheck.of(files, "a").stream()
                .filter(fault -> fault.code().weight() == FindingCode.Weight.DROPPED)
                .map(fault -> fault.code().code())
                .distinct()
                .toList();
    }

    private static List<String> rows(String name) throws IOException {
        try (InputStream in = DroppedLinesTest.class.getResourceAsStream("/verdicts/" + name)) {
            List<String> rows =
                    Names.ofBytes(in.readAllBytes())
                            .lines()
                            .filter(it -> !it.startsWith("#"))
                            .toList();
            assertTrue(rows.size() > 50, name);
            return rows;
        }
    }

    private static String unescaped(String text) {
        return text.replace("\\B", SectionFile.BYTE_ORDER_MARK).translateEscapes();
    }
}
