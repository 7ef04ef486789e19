package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StartDecision.Mode;
import org.jpmxcfs.fuse.data.StartDecision.Tree;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StartFacts.Journal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of docs/internals/start-up.md, row by row, on the node {@code n1}. */
class StartDecisionTest {
    /**
     * A file is written as {@code cluster/version/nodes}; {@code -} is none, and {@code ?} is one
     * that cannot be read.
     */
    @ParameterizedTest(name = "row {0}: {1} {2} tree {3} host {4} {5}")
    @CsvSource({
        // row, config.db, journal, tree, host, option, tree of the start, mode, text that it has
        "1, MISSING, MISSING, -, -, AUTO, EMPTY, SINGLE, empty tree",
        "2, MISSING, MISSING, -, a/1/n1, AUTO, EMPTY, COROSYNC, cluster a",
        "3, MISSING, WHOLE, -, -, AUTO, JOURNAL, SINGLE, from the journal",
        "3, MISSING, WHOLE, -, a/1/n1, AUTO, JOURNAL, SINGLE, from the journal",
        "3, MISSING, WHOLE, a/1/n1, -, AUTO, JOURNAL, COROSYNC, cluster a",
        "3, MISSING, WHOLE, a/1/n1, a/1/n1, AUTO, JOURNAL, COROSYNC, cluster a",
        "4, MISSING, WHOLE, a/1/n1+n2, -, AUTO, EMPTY, SINGLE, empty tree",
        "4, MISSING, WHOLE, a/1/n1+n2, a/2/n1, AUTO, EMPTY, COROSYNC, cluster a",
        "4, MISSING, WHOLE, ?, -, AUTO, EMPTY, SINGLE, empty tree",
        "5, MISSING, MISSING, -, a/2/n1+n2, AUTO, OF_CLUSTER, COROSYNC, until it has the tree",
        "5, MISSING, WHOLE, -, a/2/n1+n2, AUTO, OF_CLUSTER, COROSYNC, until it has the tree",
        "5, MISSING, WHOLE, b/7/n1+n3, a/2/n1+n2, AUTO, OF_CLUSTER, COROSYNC, until it has the tree",
        "5, MISSING, DAMAGED, -, a/2/n1+n2, AUTO, OF_CLUSTER, COROSYNC, until it has the tree",
        "5, MISSING, WHOLE, -, a/2/n1+n2, COROSYNC, OF_CLUSTER, COROSYNC, until it has the tree",
        "6, MISSING, WHOLE, a/2/n1+n2, a/2/n1+n2, AUTO, OF_CLUSTER, COROSYNC, until it has the tree",
        "7, MISSING, WHOLE, -, ?, AUTO, OF_CLUSTER, COROSYNC, --local",
        "7, MISSING, WHOLE, -, a/1/, AUTO, OF_CLUSTER, COROSYNC, --local",
        "8, USABLE, WHOLE, -, -, AUTO, DATABASE, SINGLE, alone",
        "8, USABLE, WHOLE, -, a/2/n1+n2, AUTO, DATABASE, SINGLE, delete config.db",
        "8, USABLE, WHOLE, -, ?, AUTO, DATABASE, SINGLE, delete config.db",
        "9, USABLE, WHOLE, a/2/n1+n2, -, AUTO, DATABASE, COROSYNC, cluster a",
        "9, USABLE, WHOLE, a/2/n1+n2, ?, AUTO, DATABASE, COROSYNC, cluster a",
        "9, USABLE, WHOLE, a/2/n1+n2, a/2/n1+n2, AUTO, DATABASE, COROSYNC, cluster a",
        "9, USABLE, WHOLE, a/2/n1+n2, b/1/n1+n2, AUTO, DATABASE, COROSYNC, cluster a",
        "9, USABLE, WHOLE, ?, a/2/n1+n2, AUTO, DATABASE, COROSYNC, cluster",
        "10, USABLE, WHOLE, a/2/n1+n2, a/3/n1+n2, AUTO, DATABASE, COROSYNC, is newer",
        "11, USABLE, WHOLE, a/2/n1+n2, b/1/n1+n3, AUTO, DATABASE, DETACHED, delete config.db to join b",
        "12, USABLE, WHOLE, a/2/n1+n2, withheld, AUTO, DATABASE, DETACHED, joins no cluster",
        "12, MISSING, WHOLE, a/2/n1+n2, withheld, AUTO, JOURNAL, DETACHED, joins no cluster",
        "12, MISSING, MISSING, -, withheld, AUTO, EMPTY, SINGLE, alone",
        "12, MISSING, DAMAGED, -, withheld, AUTO, DATABASE, REFUSED, backup",
        "13, CHANGED, WHOLE, -, -, AUTO, CHANGED_DATABASE, SINGLE, without replaying",
        "13, CHANGED, WHOLE, a/2/n1+n2, a/2/n1+n2, AUTO, CHANGED_DATABASE, COROSYNC, without replaying",
        "14, DAMAGED, WHOLE, a/2/n1+n2, a/2/n1+n2, AUTO, JOURNAL, COROSYNC, from the journal",
        "15, DAMAGED, MISSING, -, -, AUTO, DATABASE, REFUSED, backup",
        "15, DAMAGED, DAMAGED, -, a/2/n1+n2, AUTO, DATABASE, REFUSED, backup",
        "15, MISSING, DAMAGED, -, -, AUTO, DATABASE, REFUSED, backup",
        "16, USABLE, WHOLE, a/2/n1+n2, a/3/n1+n2, LOCAL, DATABASE, SINGLE, alone",
        "17, MISSING, WHOLE, a/2/n1+n2, a/2/n1+n2, LOCAL, JOURNAL, SINGLE, from the journal",
        "17, MISSING, MISSING, -, a/2/n1+n2, LOCAL, EMPTY, SINGLE, empty tree",
        "17, DAMAGED, MISSING, -, -, LOCAL, DATABASE, REFUSED, backup",
        "18, USABLE, WHOLE, -, a/2/n1+n2, COROSYNC, DATABASE, REFUSED, delete config.db",
        "19, USABLE, WHOLE, -, -, NETTY, DATABASE, REFUSED, cluster create",
    })
    void shouldDecideForANodeWithoutAClusterOfItsOwn(
            String row,
            DatabaseVerdict database,
            Journal journal,
            String tree,
            String host,
            Engine engine,
            Tree wantedTree,
            Mode wantedMode,
            String text) {
        assertDecision(
                facts(database, journal, tree, host, engine, Optional.empty()),
                wantedTree,
                wantedMode,
                text);
    }

    @ParameterizedTest(name = "row {0}: {1} tree {2} host {3} {4}")
    @CsvSource({
        "20, USABLE, own/2/n1+n2, own/2/n1+n2, AUTO, DATABASE, MEMBER, cluster own",
        "20, USABLE, own/2/n1+n2, b/2/n1+n3, NETTY, DATABASE, MEMBER, and backed up",
        "20, MISSING, own/2/n1+n2, withheld, AUTO, JOURNAL, MEMBER, cluster own",
        "20, CHANGED, own/2/n1+n2, -, AUTO, JOURNAL, MEMBER, cluster own",
        "20, DAMAGED, own/2/n1+n2, -, AUTO, JOURNAL, MEMBER, cluster own",
        "20, MISSING, own/2/n1+n2, own/2/n1+n2, AUTO, JOURNAL, MEMBER, cluster own",
        "20, MISSING, -, -, AUTO, EMPTY, MEMBER, cluster own", // it has just joined
        "21, MISSING, own/2/n1+n2, b/2/n1+n3, AUTO, DATABASE, REFUSED, leave --to-local",
        "23, USABLE, own/2/n1+n2, -, LOCAL, DATABASE, SINGLE, alone",
        "24, USABLE, own/2/n1+n2, -, COROSYNC, DATABASE, REFUSED, leave --to-local",
    })
    void shouldDecideForAMemberOfAClusterOfItsOwn(
            String row,
            DatabaseVerdict database,
            String tree,
            String host,
            Engine engine,
            Tree wantedTree,
            Mode wantedMode,
            String text) {
        assertDecision(
                facts(
                        database,
                        tree.equals("-") ? Journal.MISSING : Journal.WHOLE,
                        tree,
                        host,
                        engine,
                        Optional.of("own")),
                wantedTree,
                wantedMode,
                text);
    }

    /** Debian's package of Corosync installs such a file. */
    @Test
    void shouldTakeAFileOfTheMachineThatNamesOnlyTheLoopbackAddressForNone(@TempDir Path dir)
            throws Exception {
        // given
        Path file = dir.resolve("corosync.conf");
        String text = text("debian/0/node1").replace("10.0.0.", "127.0.0.");

        // when, then
        assertFalse(Conf.ofHost(file).text().isPresent());
        Files.writeString(file, text.replaceAll(" *config_version.*\n", ""));
        assertFalse(Conf.ofHost(file).text().isPresent());
        Files.writeString(file, text.replace("127.", "10."));
        assertTrue(Conf.ofHost(file).text().isPresent());
    }

    @Test
    void shouldNotTakeAFileOfTheMachineThatCannotBeReadForNone(@TempDir Path unreadable) {
        assertTrue(Conf.ofHost(unreadable).namesOthers("n1"));
    }

    private static void assertDecision(StartFacts found, Tree tree, Mode mode, String text) {
        StartDecision decision = StartDecision.of(found);
        assertEquals(mode, decision.mode(), decision::toString);
        assertEquals(tree, decision.tree(), decision::toString);
        assertTrue((decision.summary() + decision.warnings()).contains(text), decision::toString);
        assertTrue(
                decision.warnings().stream().allMatch(warning -> warning.contains(text)),
                decision::toString);
    }

    private static StartFacts facts(
            DatabaseVerdict database,
            Journal journal,
            String tree,
            String host,
            Engine engine,
            Optional<String> cluster) {
        boolean isLost =
                journal == Journal.DAMAGED
                        || (database == DatabaseVerdict.DAMAGED && journal == Journal.MISSING);
        StartFacts.Stored stored =
                new StartFacts.Stored(database, journal, isLost ? "restore a backup" : "");
        return new StartFacts("n1", engine, stored, conf(tree), conf(host), cluster);
    }

    private static Conf conf(String file) {
        return switch (file) {
            case "-" -> Conf.NONE;
            case "withheld" -> Conf.WITHHELD;
            default -> Conf.of(text(file).getBytes(StandardCharsets.US_ASCII));
        };
    }

    private static String text(String file) {
        if (file.equals("?")) {
            return "totem {";
        }
        String[] parts = file.split("/");
        StringBuilder text = new StringBuilder("totem {\n  cluster_name: " + parts[0]);
        text.append("\n  config_version: " + parts[1] + "\n}\nnodelist {\n");
        Arrays.stream(parts.length < 3 ? new String[0] : parts[2].split("\\+"))
                .forEach(name -> {
                    String id = name.replaceAll("\\D", "");
                    text.append("  node {\n    name: " + name + "\n    nodeid: " + id);
                    text.append("\n    ring0_addr: 10.0.0." + id + "\n  }\n");
                });
        return text.append("}\n").toString();
    }
}
