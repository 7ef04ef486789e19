package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.ordering.raft.ClusterMember;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.RollbackDetector;

/** Members of a cluster over TLS, without mounts, each with a directory as its machine. */
public final class TestMembers {
    private final Path dir;
    private final List<Running> running = new CopyOnWriteArrayList<>();
    private int machines;

    /** No members yet; their machines will be in {@code dir}. */
    public TestMembers(Path dir) {
        this.dir = dir;
    }

    /** A member that serves. */
    public static final class Running {
        public final String name;
        public final Path machine;
        public final StoredMember stored;
        public final Recovery.Opened storage;
        public final ClusterMember member;
        public final SharedFiles files;
        public final StatusEntries entries;

        Running(Path machine, String name) throws IOException {
            this.name = name;
            this.machine = machine;
            DataDirectory data = data(machine);
            stored = StoredMember.of(data, name).orElseThrow();
            storage = Recovery.withDefaults(data, line -> {}).open(Optional.of(stored.marks()));
            RollbackDetector rollback =
                    RollbackDetector.open(
                            machine.resolve("run/notes"),
                            machine.resolve("var/lib/jpmxcfs/notes"),
                            stored.directory().resolve("noted-outside"),
                            storage.journal(),
                            stored.marks().isNewcomer());
            member =
                    new ClusterMember(
                            stored,
                            storage.journal(),
                            storage.materializer(),
                            data,
                            Durability.BATCH,
                            Optional.of(machine.resolve("etc/corosync/corosync.conf")),
                            rollback);
            entries = new StatusEntries(name, () -> System.nanoTime() / 1_000_000_000);
            member.begin(entries);
            files =
                    new SequencedFiles(storage.materializer()::tree, member.sequencer())
                            .patiently(LockSupport::parkNanos);
        }

        /** Whether it takes changes. */
        public boolean isQuorate() {
            return member.sequencer().isQuorate();
        }

        private void stop() throws Exception {
            member.close();
            storage.materializer().close();
            storage.journal().close();
            storage.afterwards().close();
        }
    }

    /** Starts the first member, node1. */
    public Running found() throws Exception {
        Path machine = machine("node1");
        run(
                "cluster",
                "create",
                "home",
                "--node=node1",
                "--address=127.0.0.1",
                "--port=" + FreePort.next(),
                "--data-dir=" + data(machine));
        return start(machine, "node1");
    }

    /** Invites a node to the cluster of a member, and starts it. */
    public Running join(String name, Running member) throws Exception {
        return join(name, null, member);
    }

    /** The same for a member of this kind; null for a node. */
    Running join(String name, Kind kind, Running member) throws Exception {
        Until.holds("quorum", member::isQuorate);
        byte[] secret = new Invitations(member.files).open(name, kind, Duration.ofMinutes(10));
        Token token =
                new Token(
                        name,
                        "127.0.0.1",
                        member.stored.identity().port(),
                        Certificates.fingerprint(member.stored.identity().link().authority()),
                        secret,
                        kind,
                        null);
        Path machine = machine(name);
        run(
                "cluster",
                "join",
                token.toText(),
                "--node=" + name,
                "--address=127.0.0.1",
                "--port=" + FreePort.next(),
                "--data-dir=" + data(machine));
        Running joined = start(machine, name);
        Until.holds("it has joined", joined::isQuorate);
        return joined;
    }

    /** Starts the member whose files are on a machine. */
    public Running start(Path machine, String name) throws IOException {
        Running node = new Running(machine, name);
        running.add(node);
        return node;
    }

    /** Stops a member in good order. */
    public void stop(Running node) throws Exception {
        running.remove(node);
        node.stop();
    }

    /** Stops all that run. */
    public void stopAll() throws Exception {
        for (Running node : List.copyOf(running)) {
            stop(node);
        }
    }

    /** A new machine without a node. */
    public Path machine(String hostName) throws IOException {
        Path machine = dir.resolve("machine" + machines++);
        Files.createDirectories(machine.resolve("etc"));
        Files.writeString(machine.resolve("etc/hostname"), hostName + "\n");
        return machine;
    }

    /** The data directory of a machine. */
    public static DataDirectory data(Path machine) {
        return new DataDirectory(machine.resolve("var/lib/pve-cluster"));
    }

    private static void run(String... words) {
        CommandRun run = CommandRun.of(words);
        assertEquals(0, run.status(), run::toString);
    }
}
