package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.cli.commands.cluster.LoopbackPort;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Polling;

/**
 * Three Raft members of one build, on loopback. It uses only that build's commands, so the build
 * may be of any revision.
 */
final class LoopbackCluster implements AutoCloseable {
    private static final int SIZE = 3;
    private static final Duration VOTERS_WITHIN = Duration.ofMinutes(2);

    private final BuiltProgram program;
    private final List<Daemon> members = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    LoopbackCluster(BuiltProgram program) {
        this.program = program;
    }

    /** Creates the cluster in a directory, and returns when all members vote. */
    void start(Path directory) throws IOException, InterruptedException {
        for (int number = 1; number <= SIZE; number++) {
            String name = "node" + number;
            Path place = Files.createDirectories(directory.resolve(name));
            String data = "--data-dir=" + place.resolve("data");
            ports.add(LoopbackPort.free(ports));
            String port = "--port=" + ports.get(number - 1);
            String verb = members.isEmpty() ? "create" : "join";
            String argument = members.isEmpty() ? "bench" : "--token-file=" + invite(name, place);
            run("cluster", verb, argument, "--node=" + name, "--address=127.0.0.1", port, data);
            run("--make-class-archive", data); // an installed program has one
            members.add(program.startMember(place, name));
            int count = number;
            if (!Polling.await(VOTERS_WITHIN, () -> voterCount() == count)) {
                throw new IOException(name + " has not become a voter; see " + place);
            }
        }
    }

    /** Returns the file with the token. */
    private Path invite(String name, Path place) throws IOException, InterruptedException {
        String mount = members.getFirst().mountPoint().toString(); // older versions lack --mount
        Path token = place.resolve("token");
        run("cluster", "invite", name, mount, "--out=" + token);
        return token;
    }

    private long voterCount() throws IOException {
        OrderStatus order = orderOf(members.getFirst());
        return order.cluster().quorate()
                ? order.members().stream().filter(OrderStatus.Member::voter).count()
                : 0;
    }

    /** A member that does not lead now. */
    Daemon follower() throws IOException {
        Daemon last = members.get(SIZE - 1);
        return orderOf(last).cluster().role().equals("leader") ? members.getFirst() : last;
    }

    private static OrderStatus orderOf(Daemon member) throws IOException {
        byte[] status = Files.readAllBytes(member.mountPoint().resolve(MountPoints.STATUS_FILE));
        return StatusJson.read(status, NodeStatus.class).order();
    }

    private String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.launcher()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).start();
        process.getOutputStream().close();
        byte[] out = process.getInputStream().readAllBytes();
        byte[] err = process.getErrorStream().readAllBytes();
        if (process.waitFor() != 0) {
            throw new IOException(command + ": " + new String(err, StandardCharsets.UTF_8).strip());
        }
        return new String(out, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        for (Daemon member : members) {
            member.close();
        }
    }
}
