package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.log.util.Polling;

/**
 * A single pmxcfs to compare with, whose program the variable {@code JPMXCFS_PEER} names. Its paths
 * are fixed, so it has mounts, a network and a host name of its own.
 */
record Peer(Process process, Path place) implements AutoCloseable {
    private static final String VARIABLE = "JPMXCFS_PEER";
    private static final Duration START_WITHIN = Duration.ofMinutes(1);
    private static final String SCRIPT =
            """
            set -e
            hostname bench
            mount -t tmpfs none /run
            mount -t tmpfs none /dev/shm
            mount -t overlay none -o lowerdir=/etc,upperdir="$1/etc",workdir="$1/work" /etc
            mount -t tmpfs none /var/lib
            mkdir -p /etc/pve /var/lib/pve-cluster
            rm -f /etc/hosts
            echo '192.0.2.1 bench' >/etc/hosts
            mount --bind "$1/data" /var/lib/pve-cluster
            touch "$1/apart"
            exec taskset -c 0 "$2" -l -f
            """;

    static boolean isNamed() {
        return System.getenv(VARIABLE) != null;
    }

    /** Starts it on processor 0, with its database in {@code data} there; null if none is named. */
    static Peer startIfNamed(Path place) throws IOException {
        String program = System.getenv(VARIABLE);
        if (program == null) {
            return null;
        }
        for (String directory : List.of("etc", "work", "data")) {
            Files.createDirectories(place.resolve(directory));
        }
        Path log = place.resolve("log");
        Process process =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--net",
                                "--uts",
                                "sh",
                                "-c",
                                SCRIPT,
                                "peer",
                                place.toString(),
                                program)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Peer peer = new Peer(process, place);
        Polling.await(START_WITHIN, () -> peer.isMounted() || !process.isAlive());
        if (!peer.isMounted()) {
            peer.close();
            throw new IOException(program + ": not mounted:\n" + Files.readString(log));
        }
        return peer;
    }

    // Until it has namespaces of its own, its /etc/pve is that of this machine.
    private boolean isMounted() {
        return Files.exists(place.resolve("apart"))
                && Files.exists(mountPoint().resolve(".members"));
    }

    /** Its mount as other processes reach it. */
    Path mountPoint() {
        return Path.of("/proc/" + process.pid() + "/root/etc/pve");
    }

    /** The command that runs a program on its machine. */
    List<String> entering() {
        return List.of("nsenter", "--target=" + process.pid(), "--mount", "--net", "--uts");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
