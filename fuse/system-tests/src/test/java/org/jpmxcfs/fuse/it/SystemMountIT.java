package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The file system at {@code /etc/pve} as recipes and scripts for pmxcfs use it: by its fixed paths
 * and by the name of its process. Each test has namespaces of its own for mounts and processes.
 */
class SystemMountIT {
    /** {@code /etc/pve} is a volume of its own here. */
    private static final String MACHINE =
            """
            set -eu
            hostname node1
            ip link set lo up
            mkdir -p /etc/pve /var/lib/pve-cluster /var/lib/jpmxcfs
            mount -t tmpfs state /var/lib/jpmxcfs
            mount -t tmpfs volume /etc/pve
            mount -t tmpfs data /var/lib/pve-cluster
            mount -t tmpfs run /run
            mount -t tmpfs memory /dev/shm
            mkdir /run/bin
            ln -s "$1" /run/bin/jpmxcfs
            ln -s "$1" /run/bin/pmxcfs
            PATH=/run/bin:$PATH
            """;

    private Path root;

    @BeforeEach
    void prepare() throws IOException {
        root = Workplace.fresh(SystemMountIT.class);
        Daemon.at(root).close(); // installs the launcher
    }

    @AfterEach
    void clear() throws IOException {
        Workplace.clear(root);
    }

    /** The end of the recipe that takes a node out of its cluster. */
    @Test
    @LongTest(Subject.SERVICE)
    void shouldEndByTheNameThatItWasStartedByAndStartAgainAtOnce() throws IOException {
        List<String> facts =
                facts(
                        """
                        pmxcfs -l --flush-delay=1h >&2
                        [ "$(pidof pmxcfs)" = "$(cat /run/pve-cluster.pid)" ] && echo found
                        for i in $(seq 48); do head -c 1M /dev/zero >/etc/pve/large$i; done
                        killall pmxcfs
                        jpmxcfs mount /etc/pve >&2 && echo started
                        ls /etc/pve | grep -c large
                        ps -o comm= "$(cat /run/pve-cluster.pid)"
                        """);
        assertEquals(List.of("found", "started", "48", "jpmxcfs"), facts);
    }

    @Test
    void shouldExpelTheMachinesRaftMemberOnlyIfThatIsConfirmed() throws IOException {
        List<String> facts =
                facts(
                        """
                        data=/var/lib/pve-cluster
                        jpmxcfs cluster create home --address=127.0.0.1 >&2
                        mkdir /run/mnt && cp -a $data /run/copy && ln -s $data /run/link
                        pmxcfs -l 2>/run/said || echo "status $?"
                        grep -c 'cluster recover.*--read-only.*--yes' /run/said
                        jpmxcfs mount /run/mnt --engine=local --data-dir=/run/link >&2 || echo "status $?"
                        diff -r $data /run/copy >&2 && echo unchanged
                        pmxcfs -l --data-dir=/run/copy >&2 && jpmxcfs umount /etc/pve && echo copy
                        pmxcfs -l --yes >&2 && jpmxcfs umount /etc/pve && echo confirmed
                        pmxcfs -l >&2 && echo again
                        """);
        assertEquals(
                List.of("status 2", "1", "status 2", "unchanged", "copy", "confirmed", "again"),
                facts);
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldBeFoundAsPmxcfsWhenItIsTheService() throws IOException {
        List<String> facts =
                facts(
                        """
                        NOTIFY_SOCKET=/run/notify jpmxcfs mount /etc/pve --foreground >&2 &
                        until [ -e /run/pve-cluster.pid ]; do sleep 0.1; done
                        [ "$(pidof pmxcfs)" = "$(cat /run/pve-cluster.pid)" ] && echo found
                        pgrep -cx jpmxcfs
                        """);
        assertEquals(List.of("found", "1"), facts);
    }

    @Test
    void shouldPointToTheServiceWhereOneIsInstalled() throws IOException {
        List<String> facts =
                facts(
                        """
                        mount -t tmpfs units /etc/systemd/system
                        jpmxcfs mount /etc/pve 2>&1 | grep -c systemctl || true
                        jpmxcfs umount /etc/pve
                        ln -s jpmxcfs.service /etc/systemd/system/pve-cluster.service
                        jpmxcfs mount /etc/pve 2>&1 | grep -c 'systemctl start jpmxcfs'
                        """);
        assertEquals(List.of("0", "1"), facts);
    }

    @Test
    void shouldLeaveTheVolumeBelowItMounted() throws IOException {
        List<String> facts =
                facts(
                        """
                        for binding in kernel libfuse; do
                            jpmxcfs mount /etc/pve --binding=$binding >&2
                            jpmxcfs umount /etc/pve
                            findmnt -n -o SOURCE --mountpoint /etc/pve
                            jpmxcfs mount /etc/pve --binding=$binding >&2
                            daemon=$(cat /run/pve-cluster.pid)
                            kill $daemon
                            while [ -d /proc/$daemon ]; do sleep 0.1; done
                            findmnt -n -o SOURCE --mountpoint /etc/pve
                        done
                        """);
        assertEquals(List.of("volume", "volume", "volume", "volume"), facts);
    }

    /**
     * {@code pvecm add} dumps the file then, and a recovery on new hardware begins with it alone.
     */
    @Test
    void shouldLeaveTheWholeTreeInOneFileWhenItHasStopped() throws IOException {
        List<String> facts =
                facts(
                        """
                        jpmxcfs mount /etc/pve --flush-delay=1h >&2
                        mkdir -p /etc/pve/nodes/node1/qemu-server
                        echo 'cores: 2' >/etc/pve/qemu-server/100.conf
                        head -c 1M /dev/urandom >/etc/pve/large
                        sum=$(md5sum </etc/pve/large)
                        daemon=$(cat /run/pve-cluster.pid)
                        kill $daemon
                        while [ -d /proc/$daemon ]; do sleep 0.1; done
                        ls /var/lib/pve-cluster | grep ^config
                        sqlite3 /var/lib/pve-cluster/config.db .dump | sqlite3 /run/dumped.db
                        for file in /var/lib/pve-cluster/config.db /run/dumped.db; do
                            mkdir /run/new
                            cp $file /run/new/config.db
                            jpmxcfs mount /etc/pve --data-dir=/run/new >&2
                            cat /etc/pve/qemu-server/100.conf
                            [ "$(md5sum </etc/pve/large)" = "$sum" ] && echo whole
                            jpmxcfs umount /etc/pve
                            rm -r /run/new
                        done
                        """);
        assertEquals(List.of("config.db", "cores: 2", "whole", "cores: 2", "whole"), facts);
    }

    /** A log in memory can fill the directory; that must not end the mount. */
    @Test
    @LongTest(Subject.SERVICE)
    void shouldServeWhereRunAndTheLogAreFull() throws IOException {
        List<String> facts =
                facts(
                        """
                        for disk in /run /var/log; do
                            mount -t tmpfs -o size=1M small $disk
                            cat /dev/zero >$disk/all 2>/dev/null || true
                        done
                        for binding in kernel libfuse; do
                            "$1" mount /etc/pve --binding=$binding >&2
                            echo $binding >/etc/pve/file
                            cat /etc/pve/file
                            "$1" umount /etc/pve
                        done
                        """);
        assertEquals(List.of("kernel", "libfuse"), facts);
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldServeWhereStrayFilesCannotBeMovedAway() throws IOException {
        List<String> facts =
                facts(
                        """
                        mkdir /etc/pve/busy
                        mount -t tmpfs busy /etc/pve/busy
                        for binding in kernel libfuse; do
                            "$1" mount /etc/pve --move-stray --binding=$binding 2>&1 | grep -c hidden
                            echo $binding >/etc/pve/file
                            cat /etc/pve/file
                            "$1" umount /etc/pve
                        done
                        umount /etc/pve/busy
                        "$1" mount /etc/pve --move-stray 2>&1 | grep -c 'stray list'
                        """);
        assertEquals(List.of("1", "kernel", "1", "libfuse", "1"), facts);
    }

    /** What the script prints on such a machine. */
    private List<String> facts(String script) throws IOException {
        Path file = root.resolve("script");
        Files.writeString(file, MACHINE + script);
        CommandRun run =
                CommandRun.of(
                        "unshare",
                        "--mount",
                        "--uts",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "bash",
                        file + "",
                        Daemon.launcher() + "");
        assertTrue(!run.out().isEmpty(), run::toString);
        return run.out().lines().toList();
    }
}
