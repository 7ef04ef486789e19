package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.cluster.membership.HostConfig.Comparison;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostConfigTest {
    private static final String CONF = "totem {\n  config_version: %s\n}\n";

    private static final String CLUSTER =
            """
            totem {
              cluster_name: %s
              config_version: %d
            }
            nodelist {
              node {
                nodeid: 1
                name: %s
                ring0_addr: %s
              }
            }
            """;

    @TempDir private Path directory;
    private String tree; // its corosync.conf
    private Path file;

    @BeforeEach
    void open() {
        file = directory.resolve("corosync.conf");
    }

    @ParameterizedTest
    @CsvSource({"4, 3", "4, 4", "4, none", "4, ''"})
    void shouldTakeAFileThatIsNotOlder(String ofTree, String ofHost) throws Exception {
        // given
        tree = CONF.formatted(ofTree);
        Files.writeString(file, "# other bytes\n" + CONF.formatted(ofHost));

        // when
        Comparison comparison = update();

        // then
        assertTrue(comparison.isOutdated());
        assertEquals(4, comparison.treeVersion());
        assertEquals(CONF.formatted(ofTree), Files.readString(file));
        assertEquals(new Comparison(false, 4, 4, ""), update());
    }

    @Test
    void shouldMakeAFileThatIsMissing() throws Exception {
        tree = CONF.formatted(1);
        assertEquals(new Comparison(true, 1, 0, ""), update());
        assertEquals(CONF.formatted(1), Files.readString(file));
    }

    @Test
    void shouldReplaceAFileWithWhichCorosyncCannotStart() throws Exception {
        tree = CONF.formatted(1);
        Files.writeString(file, "totem {\n  config_version: 9\n");
        assertEquals(new Comparison(true, 1, 0, ""), update());
        assertEquals(CONF.formatted(1), Files.readString(file));
        assertEquals(List.of("totem {\n  config_version: 9\n"), copies());
    }

    @ParameterizedTest
    @CsvSource({"3, lower than 4", "none, no config_version", "'3\n{', line 3"})
    void shouldKeepTheFileAndSayWhy(String ofTree, String reason) throws Exception {
        // given
        tree = CONF.formatted(ofTree);
        Files.writeString(file, CONF.formatted(4));

        // when
        Comparison comparison = update();

        // then
        assertTrue(comparison.refusal().contains(reason), comparison.refusal());
        assertEquals(CONF.formatted(4), Files.readString(file));
    }

    @ParameterizedTest
    @CsvSource({
        "prod, 8, n1, 10.0.0.1, false",
        "prod, 8, renamed, 10.0.0.1, false",
        "prod, 8, n1, 10.0.9.1, false",
        "demo, 8, n1, 10.0.0.1, true",
        "prod, 1, n1, 10.0.0.1, true",
        "prod, 8, other, 10.0.9.1, true",
    })
    void shouldKeepACopyOfAnotherClustersFile(
            String cluster, int version, String node, String address, boolean isKept)
            throws Exception {
        // given
        String former = CLUSTER.formatted("prod", 7, "n1", "10.0.0.1");
        Files.writeString(file, former);
        tree = CLUSTER.formatted(cluster, version, node, address);

        // when
        new HostConfig(file).replace(tree.getBytes(StandardCharsets.UTF_8));

        // then
        assertEquals(tree, Files.readString(file));
        assertEquals(isKept ? List.of(former) : List.of(), copies());
    }

    private List<String> copies() throws Exception {
        List<String> texts = new ArrayList<>();
        try (var copies = Files.newDirectoryStream(directory, "corosync.conf.*")) {
            for (Path copy : copies) {
                texts.add(Files.readString(copy));
            }
        }
        return texts;
    }

    private Comparison update() throws Exception {
        return new HostConfig(file).update(tree.getBytes(StandardCharsets.UTF_8));
    }
}
