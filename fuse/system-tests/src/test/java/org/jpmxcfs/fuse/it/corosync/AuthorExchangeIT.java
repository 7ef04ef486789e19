package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The nodes of a Corosync cluster tell each other who has made their changes. */
@LongTest(Subject.COROSYNC)
class AuthorExchangeIT {
    private static final JsonMapper JSON = JsonDefaults.builder().build();

    private final List<Process> started = new ArrayList<>();
    private MixedCluster cluster;

    @AfterEach
    void stop() throws IOException {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            Workplace.awaitEnd(process.destroyForcibly().toHandle());
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldNameTheProgramsOfOtherNodesOfThisProgram() throws Exception {
        cluster = MixedCluster.of(AuthorExchangeIT.class, 2, 2);

        save(1, "first");
        save(2, "second");

        awaitAuthors(List.of(1, 2), "first", "second");
        assertFalse(jpmxcfs(1, "health").contains("observer"));
    }

    @Test
    void shouldNameThemBetweenObserversAndThisProgramAcrossRestartsAndGaps() throws Exception {
        // given this program on node 1, and pmxcfs on nodes 2 and 3
        PeerDaemon.require();
        cluster = MixedCluster.of(AuthorExchangeIT.class, 3, 1);
        observe(2);
        awaitHealth(2, "no observer of this version runs on node3,");
        Process observer = observe(3);

        // when each node saves a file, then all know the programs
        save(1, "first");
        save(2, "second");
        save(3, "third");
        awaitAuthors(List.of(1, 2, 3), "first", "second", "third");

        // when an observer stops, then the others say so
        observer.destroy();
        Workplace.awaitEnd(observer.toHandle());
        awaitHealth(1, "the observer is stopped on node3,");
        awaitHealth(2, "the observer is stopped on node3,");

        // when it starts again, then it learns who has changed files meanwhile, and reports
        save(1, "missed-1");
        save(2, "missed-2");
        observe(3);
        save(3, "restarted");
        awaitAuthors(List.of(1, 2, 3), "missed-1", "missed-2", "restarted");

        // when its node is cut off and returns, then it learns that, too
        GroupNode third = cluster.nodes().get(2);
        third.corosync().host().unplug();
        Until.holds(
                "node 3 is offline",
                () -> Files.readString(cluster.path(".members")).contains("\"online\": 0"));
        save(1, "cut-1");
        save(2, "cut-2");
        third.corosync().host().plugIn();
        cluster.awaitWhole();
        awaitAuthors(List.of(1, 2, 3), "cut-1", "cut-2");
    }

    private Process observe(int id) throws IOException {
        Path log = cluster.lan().root(id).resolve("observer.log");
        ProcessBuilder builder =
                new ProcessBuilder(
                        besidePeer(
                                id,
                                List.of(
                                        "observe",
                                        "--data-dir="
                                                + cluster.lan().root(id).resolve("observed"))));
        builder.command().addAll(Daemon.HISTORY_ON_REQUEST);
        builder.environment().put("JPMXCFS_JAVA_OPTS", Cluster.SMALL);
        Process observer = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        started.add(observer);
        Until.holds("observing", () -> Files.readString(log).contains("observing /etc/pve"));
        return observer;
    }

    private List<String> besidePeer(int id, List<String> arguments) {
        List<String> command =
                ((PeerDaemon) cluster.nodes().get(id - 1)).beside(Daemon.launcher().toString());
        command.addAll(arguments);
        return command;
    }

    private String jpmxcfs(int id, String... arguments) {
        GroupNode node = cluster.nodes().get(id - 1);
        List<String> command = new ArrayList<>(List.of(arguments));
        if (node instanceof PeerDaemon) {
            command.add("/etc/pve");
            return CommandRun.of(CommandRun.LIMIT, besidePeer(id, command)).out();
        }
        command.add(node.path("").toString());
        return InProcess.run(command.toArray(String[]::new)).out();
    }

    /** Saves a file by a program of the same name. It stays, so that an observer can see it. */
    private void save(int id, String name) throws IOException {
        Path program = cluster.lan().root(id).resolve(name);
        Files.createSymbolicLink(program, Path.of("/bin/sh"));
        Path file = cluster.nodes().get(id - 1).path(name);
        String script = "echo saved >\"$0\"; read -r line";
        started.add(new ProcessBuilder(program.toString(), "-c", script, file.toString()).start());
        Until.holds("saved", () -> Files.exists(file) && Files.size(file) > 0);
    }

    /** Waits until the history of each node shows these programs, each of which saved one file. */
    private void awaitAuthors(List<Integer> ids, String... programs) {
        for (int id : ids) {
            Until.holds(
                    () -> "authors on node " + id + ":\n" + jpmxcfs(id, "history"),
                    () -> programsOn(id).containsAll(List.of(programs)));
        }
    }

    private List<String> programsOn(int id) throws IOException {
        List<String> programs = new ArrayList<>();
        for (String line : jpmxcfs(id, "history", "--json").lines().toList()) {
            JsonNode change = JSON.readTree(line);
            String program = change.path("by").path("program").asString();
            String path = change.path("path").asString(); // empty for a gap
            String writer = path.equals(ClusterIdFile.PATH) ? "jpmxcfs" : path;
            assertTrue(program.isEmpty() || path.isEmpty() || writer.equals(program), line);
            programs.add(program);
        }
        return programs;
    }

    private void awaitHealth(int id, String remark) {
        Until.holds(() -> jpmxcfs(id, "health"), () -> jpmxcfs(id, "health").contains(remark));
    }
}
