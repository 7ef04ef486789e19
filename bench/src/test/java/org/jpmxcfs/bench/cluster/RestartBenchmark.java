package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Scanner;
import org.jpmxcfs.fuse.it.BootedSystem;
import org.jpmxcfs.fuse.testing.Workplace;

/**
 * Measures what a reader of {@code /etc/pve} sees while the service of a single node is restarted
 * or killed, in a booted system. {@code JPMXCFS_PEER} names pmxcfs, to measure that, too.
 */
public final class RestartBenchmark {
    /** Odd, for the median. */
    private static final int ROUNDS = 5;

    private static final String READER = "restart-reader.pl";

    /** pmxcfs with the restart settings of its package. */
    private static final String START_PMXCFS =
            """
            printf '127.0.0.1 localhost\\n10.77.0.1 %s\\n' "$(hostname)" >/etc/hosts
            ip addr add 10.77.0.1/32 dev lo
            mkdir -p /etc/pve /var/lib/pve-cluster /var/lib/rrdcached/db
            cat >/usr/lib/systemd/system/pve-cluster.service <<EOF
            [Unit]
            StartLimitIntervalSec=0
            [Service]
            Environment=LD_LIBRARY_PATH=/shared/lib
            ExecStart=/shared/pmxcfs -l
            KillMode=mixed
            Restart=on-failure
            Type=forking
            PIDFile=/run/pve-cluster.pid
            EOF
            systemctl daemon-reload
            systemctl start pve-cluster
            """;

    /** With the archive of classes that a node has a minute after its first start. */
    private static final String START_JPMXCFS =
            """
            jpmxcfs --make-class-archive --local
            jpmxcfs service install --yes
            systemctl start jpmxcfs
            """;

    private RestartBenchmark() {}

    /** Runs the benchmark as its own program; it takes no arguments. */
    public static void main(String[] args) throws IOException {
        String peer = System.getenv("JPMXCFS_PEER");
        Path root = Workplace.fresh(RestartBenchmark.class);
        Path shared = BootedSystem.sharePackage(root);
        Files.copy(Path.of("src/test/resources", READER), shared.resolve(READER));
        if (peer != null) {
            BootedSystem.sharePmxcfs(Path.of(peer), shared);
        }
        try (BootedSystem system = BootedSystem.bootInstalled(shared, root.resolve("boot.log"))) {
            System.out.printf(
                    "%-8s %-8s %13s %14s%n", "program", "event", "failed reads", "longest gap s");
            if (peer != null) {
                system.sh(START_PMXCFS);
                measure(system, "pmxcfs", "pve-cluster");
                system.sh("systemctl stop pve-cluster");
            }
            system.sh(START_JPMXCFS);
            measure(system, "jpmxcfs", "jpmxcfs");
        }
    }

    private static void measure(BootedSystem system, String program, String unit) {
        system.sh("echo content >/etc/pve/probe && sync /etc/pve/probe");
        printMedians(system, program, "restart", "systemctl restart " + unit);
        printMedians(
                system, program, "kill", "systemctl kill --kill-whom=main --signal=KILL " + unit);
    }

    private static void printMedians(
            BootedSystem system, String program, String event, String command) {
        int[] failed = new int[ROUNDS];
        double[] seconds = new double[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            Scanner result =
                    new Scanner(system.sh("perl /shared/%s '%s'".formatted(READER, command)))
                            .useLocale(Locale.ROOT);
            failed[i] = result.nextInt();
            seconds[i] = result.nextDouble();
        }
        Arrays.sort(failed);
        Arrays.sort(seconds);
        System.out.printf(
                Locale.ROOT,
                "%-8s %-8s %13d %14.2f%n",
                program,
                event,
                failed[ROUNDS / 2],
                seconds[ROUNDS / 2]);
    }
}
