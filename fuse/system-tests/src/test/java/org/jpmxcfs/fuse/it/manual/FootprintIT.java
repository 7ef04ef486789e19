package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares what a daemon does outside its mount with a recording of pmxcfs 9.1.6. Each difference
 * needs a row in the manual. With a pmxcfs, {@code -Dgolden.update=true} renews the recording.
 */
class FootprintIT {
    private static final Path PAGE = Pages.README.resolveSibling("docs/service.md");

    private Path root;
    private Machines machines;

    @BeforeEach
    void prepare() throws IOException {
        root = Workplace.fresh(FootprintIT.class);
        machines = new Machines(root, Machines.SCRIPTS.resolve("footprint.sh"));
    }

    @AfterEach
    void close() {
        if (machines != null) {
            machines.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone", "corosync"})
    void shouldDifferFromPmxcfsOnlyAsTheManualSays(String setting) throws IOException {
        List<String> original = Files.readAllLines(recording(setting));

        startAndWork("jpmxcfs mount", setting);
        type("jpmxcfs history"); // starts the history process
        Set<String> own = stop();

        Stream<String> added = own.stream().filter(fact -> !original.contains(fact));
        assertEquals(List.of(), unexplained(added, "any daemon", "only jpmxcfs", "another mode"));
        // A file must be there, but rrdcached may have written it.
        Stream<String> missing =
                original.stream().filter(fact -> !own.contains(fact) && !fact.startsWith("writes"));
        assertEquals(List.of(), unexplained(missing, "any daemon", "only pmxcfs", "another mode"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone", "corosync"})
    void shouldHaveRecordedWhatPmxcfsDoes(String setting) throws IOException {
        PeerDaemon.require();

        startAndWork("\"$JPMXCFS_PEER\"", setting);
        Set<String> found = stop();

        if (Boolean.getBoolean("golden.update")) {
            Files.write(recording(setting), found);
        }
        assertEquals(Files.readAllLines(recording(setting)), List.copyOf(found));
    }

    @Test
    void shouldLeaveTheMachineAloneAsATrialCluster() throws IOException {
        type("start_services");
        type("jpmxcfs cluster create demo --data-dir=/mnt/data --address=127.0.0.1");

        startTrial();
        type("await mkdir /mnt/trial/nodes");
        String refusal = type("! jpmxcfs cluster switch-engine --yes corosync /mnt/trial");

        assertTrue(refusal.contains("does not run on the system's data directory"), refusal);
        assertEquals(List.of(), unexplained(stop().stream(), "any daemon"));
    }

    @Test
    void shouldKeepACopyOfAClustersTreeAwayFromCorosync() throws IOException {
        type("start_services");
        startTrial();
        type("test ! -e /mnt/trial/corosync.conf && corosync_conf 2 >/mnt/trial/corosync.conf");
        assertEquals(List.of(), unexplained(stop().stream(), "any daemon"));

        String log = startTrial();

        assertTrue(log.contains("read-only: the tree belongs to a Corosync cluster"), log);
        type("! mkdir /mnt/trial/nodes");
        assertEquals(List.of(), unexplained(stop().stream(), "any daemon"));
    }

    private void startAndWork(String daemon, String setting) throws IOException {
        type(
                setting.equals("alone")
                        ? "start_traced %s && work".formatted(daemon)
                        : "start_services && start_traced %s && work && change_cluster"
                                .formatted(daemon));
    }

    /** Returns the output of the start. */
    private String startTrial() throws IOException {
        type("start_traced jpmxcfs mount /mnt/trial --data-dir=/mnt/data --history-delay=1d");
        return type("await grep 'jpmxcfs: mounted on' /mnt/log");
    }

    private Set<String> stop() throws IOException {
        type("stop_traced");
        Set<String> facts = Footprint.read(root.resolve("share"));

        assertTrue(facts.contains("writes /dev/fuse"), facts::toString);
        return facts;
    }

    private String type(String command) throws IOException {
        return machines.type("node1", command).requireSuccess().out();
    }

    private static Path recording(String setting) {
        return Machines.SCRIPTS.resolve("footprint-pmxcfs-" + setting + ".txt");
    }

    /** The facts whose subject is in none of the page's tables with these headings. */
    private static List<String> unexplained(Stream<String> facts, String... headings)
            throws IOException {
        List<String> page = Files.readAllLines(PAGE);
        List<String> subjects =
                Stream.of(headings).flatMap(heading -> subjects(page, heading)).toList();
        return facts.filter(fact -> subjects.stream().noneMatch(Footprint.subject(fact)::matches))
                .toList();
    }

    /** The names in the first column of a table, as regular expressions. */
    private static Stream<String> subjects(List<String> page, String heading) {
        return page.stream()
                .dropWhile(line -> !line.startsWith("| " + heading + " |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> row.substring(0, row.indexOf('|', 1)))
                .flatMap(cell -> Pattern.compile("`([^`]+)`").matcher(cell).results())
                .map(code -> Pattern.quote(code.group(1)).replace("*", "\\E.*\\Q"));
    }
}
