package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The life of the package on a system that systemd has booted: install from a signed repository,
 * start, a crash, an upgrade under a reading client, a refused start, remove, reinstall and purge.
 * One boot for all of it.
 */
@Timeout(3_600)
class SystemdIT {
    private static final String UNIT = "jpmxcfs.service";

    /** Reads the mount all the time; prints the longest time in which that failed, milliseconds. */
    private static final String READER =
            """
            last=${EPOCHREALTIME/./} longest=0
            until [[ -e /run/enough ]]; do
                if { read -r line </etc/pve/probe; } 2>/dev/null; then
                    now=${EPOCHREALTIME/./}
                    ((now - last <= longest)) || longest=$((now - last))
                    last=$now
                fi
                read -r -t 0.02 <>"$1" || true
            done
            echo $((longest / 1000))
            """;

    /**
     * Takes or awaits each lock that it can get on the files in its arguments, and occupies names
     * that a start uses. Prints the files, and then the id of the process that keeps the locks.
     */
    private static final String LOCKER =
            """
            use Fcntl qw(:DEFAULT :flock);
            use Socket;
            $| = 1;
            for my $path (@ARGV) {
                sysopen(my $file, $path, O_RDONLY | O_NONBLOCK) or next;
                push @open, $file;
                fcntl($file, F_SETLK, my $range = pack('s x30', F_RDLCK));
                if (!flock($file, LOCK_EX | LOCK_NB) && !fork) {
                    @open = ();
                    exit !flock($file, LOCK_EX); # the parent shares this lock
                }
                print "$path\\n";
            }
            system('mkfifo', '/dev/shm/qb-999999999-1-1-fifo') == 0 or die;
            socket(my $socket, AF_UNIX, SOCK_STREAM, 0) or die;
            bind($socket, pack('S x a107', AF_UNIX, 'pve2.starting')) or die;
            my $holder = fork or sleep;
            print "$holder\\n";
            """;

    /** The only repository of the system, which has no network. */
    private static final String ADD_REPOSITORY =
            "echo 'deb [signed-by=/shared/apt/jpmxcfs.asc] file:/shared/apt ./' >/etc/apt/sources.list";

    /** The home of gpg needs a short path, for the socket of its agent. */
    private static final String PUBLISH =
            """
            cd "$1"
            export GNUPGHOME=$(mktemp -d -p /tmp)
            trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
            if [[ -d apt ]]; then
                gpg --batch --import ../secret-key
            else
                mkdir -m 755 apt
                gpg --batch --passphrase '' --quick-generate-key tester ed25519 sign never
                gpg --export-secret-keys >../secret-key
            fi
            ln "$2" "apt/jpmxcfs_$(dpkg-deb --field "$2" Version).deb"
            "$0" apt tester
            """;

    private Path shared;
    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        Path root = Workplace.fresh(SystemdIT.class);
        shared = BootedSystem.sharePackage(root);
        Files.writeString(shared.resolve("reader"), READER);
        Files.writeString(shared.resolve("locker"), LOCKER);
        NewerPackage.ofAnotherBuild(shared);
        Prerequisites.requireProgram("apt-ftparchive", "apt-utils");
        Prerequisites.requireProgram("gpg-agent", "gpg-agent");
        system = BootedSystem.boot(shared, root.resolve("boot.log"));
    }

    @Test
    void shouldServeThroughItsWholeLifeAsAPackage() throws Exception {
        installAndStart();
        system.makeNoClassArchivesLater();
        comeBackAfterAKill();
        watchAndBackUp();
        serveAsAMember();
        upgradeUnderAReader();
        restartUnderTheLocksOfAUser();
        failAnUpgradeThatCannotStart();
        refuseWithoutEnd();
        removeAndReinstall();
        purge();
    }

    private void installAndStart() {
        // The package alone starts nothing.
        system.sh(ADD_REPOSITORY);
        publish("jpmxcfs.deb");
        install();
        assertEquals("inactive", state());

        run("jpmxcfs", "service", "install", "--yes", "--with=--metrics=9100 --audit=syslog")
                .requireSuccess();
        judgeDropInsOfPmxcfs();
        run("systemctl", "start", UNIT).requireSuccess();

        assertEquals("active", state());
        write("/etc/pve/probe", "served");
        assertEquals("served\n", run("cat", "/etc/pve/probe").out());
        assertTrue(run("cat", "/proc/net/unix").out().contains("@pve2"));
        String locked = run("grep", "VmLck", "/proc/" + mainProcess() + "/status").out();
        assertTrue(locked.matches("VmLck:\\s+[1-9]\\d* kB\n"), locked);
        String mounted = run("journalctl", "-u", UNIT, "-p", "6..6", "-o", "cat").out();
        assertTrue(mounted.contains("/etc/pve: mounted"), mounted);
        String ofAlias = run("journalctl", "-u", "pve-cluster", "-o", "cat").out();
        assertTrue(ofAlias.contains("/etc/pve: mounted"), ofAlias);
        assertEquals("", run("journalctl", "-u", UNIT, "-p", "3", "-o", "cat", "-q").out());
        String[] reports = {"journalctl", "-t", "jpmxcfs", "--facility=authpriv", "-o", "cat"};
        Until.holds(
                "reported", () -> run(reports).out().contains("file probe: created by root (sh)"));
        assertTrue(run(reports).out().startsWith("[change@32473 index="), run(reports).out());
    }

    /** Systemd is not told of these files, as administrators forget that. */
    private void judgeDropInsOfPmxcfs() {
        String directory = "/run/systemd/system/pve-cluster.service.d";
        String dropIn = directory + "/mine.conf";
        system.sh(
                "mkdir %s; cp /bin/true /bin/ping; setcap cap_net_raw=ep /bin/ping"
                        .formatted(directory));
        write(directory + "/harmless.conf", "[Service]\nTimeoutStopSec=91\nExecStartPre=+ping");
        for (String lines :
                List.of(
                        "ExecStart=\nExecStart=/usr/bin/pmxcfs -d",
                        "ExecStartPre=sh -c 'until ping; do :; done'")) {
            write(dropIn, "[Service]\n" + lines);

            CommandRun refused = run("jpmxcfs", "service", "install");

            assertEquals(1, refused.status(), refused::toString);
            assertTrue(refused.err().contains(dropIn), refused::toString);
        }
        write(dropIn, "[Service]\nExecStart=\nExecStart=/opt/bin/jpmxcfs\nExecStartPre=ip link");

        String notes = run("jpmxcfs", "service", "install").requireSuccess().err();

        assertTrue(notes.contains(dropIn + ": 'ip link' runs in the sandbox"), notes);
        assertFalse(notes.contains("harmless"), notes);
        system.sh("rm -r " + directory);
        String status = run("jpmxcfs", "service", "status").out();
        assertTrue(status.matches("(?s).* /opt/bin/jpmxcfs\n.*daemon-reload.*"), status);
        system.sh("systemctl daemon-reload");
    }

    private void comeBackAfterAKill() {
        String before = mainProcess();
        run("kill", "-9", before).requireSuccess();
        Until.holds("another process", () -> isServing() && !mainProcess().equals(before));
        assertEquals("served\n", run("cat", "/etc/pve/probe").out());
    }

    private void watchAndBackUp() {
        Until.holds(
                "the metrics are served and the tree is checked, which follow the mount",
                () -> !run("jpmxcfs", "health").out().contains(" yet"));
        assertEquals("OK: serving\n", run("jpmxcfs", "health").out());
        String mounts = run("jpmxcfs", "status").requireSuccess().out();
        assertTrue(mounts.contains("/etc/pve") && mounts.contains("serving"), mounts);
        CommandRun elsewhere = run("jpmxcfs", "status", "/mnt");
        assertTrue(
                elsewhere.err().contains("'jpmxcfs status' lists the mounts"), elsewhere::toString);

        write("/etc/default/jpmxcfs", "JPMXCFS_BACKUPS=/var/kept\\nJPMXCFS_BACKUPS_KEPT=1");
        for (int i = 0; i < 2; i++) {
            run("systemctl", "start", "jpmxcfs-backup.service").requireSuccess();
        }
        assertEquals(1, run("ls", "/var/kept").out().lines().count());
        run("grep", "-E", "goodTime\" ?: ?[0-9]", "/var/lib/jpmxcfs/backup.json").requireSuccess();
    }

    // Links need sockets, and a member writes a copy of corosync.conf: both under the unit's
    // hardening.
    private void serveAsAMember() {
        write("/etc/hosts", "127.0.1.1 $(hostname)");
        run("systemctl", "stop", UNIT).requireSuccess();
        run("jpmxcfs", "cluster", "create", "home", "--address=127.0.1.1").requireSuccess();
        run("systemctl", "start", UNIT).requireSuccess();
        String status = run("jpmxcfs", "status", "/etc/pve", "--json").requireSuccess().out();
        assertTrue(status.contains("leader"), status);
        // A member has other classes to archive, which are not made while it starts.
        Until.holds("a timer was set", () -> !log("jpmxcfs-classes-later.timer").isEmpty());
        write("/etc/pve/probe", "agreed");
    }

    private void upgradeUnderAReader() throws Exception {
        Path gap = shared.resolveSibling("gap");
        String before = mainProcess();
        publish("newer.deb");
        Process reader =
                system.start(
                        gap, "sh", "-c", "mkfifo /run/still; exec bash /shared/reader /run/still");
        run("apt-get", "upgrade", "-y").requireSuccess();
        // Without these classes the reader would wait for twice as long.
        for (String kind : List.of("netty", "history", "undo")) {
            String archived = system.sh("cat /var/cache/jpmxcfs/classes-25-" + kind + ".aot.key");
            assertTrue(archived.startsWith(NewerPackage.VERSION), archived);
        }
        assertTrue(isServing());
        assertTrue(!mainProcess().equals(before));
        run("touch", "/run/enough").requireSuccess();
        assertEquals(0, reader.waitFor());
        System.out.println(
                "BENCH upgrade under a reading client: longest gap "
                        + Files.readString(gap).strip()
                        + " ms");
        String version = run("dpkg-query", "--show", "--showformat=${Version}", "jpmxcfs").out();
        assertEquals(NewerPackage.VERSION, version);
        assertEquals("agreed\n", run("cat", "/etc/pve/probe").out());

        // An administrator forbids packages to restart services.
        String after = mainProcess();
        write("/usr/sbin/policy-rc.d", "#!/bin/sh\\nexit 101");
        run("chmod", "+x", "/usr/sbin/policy-rc.d").requireSuccess();
        install();
        assertEquals(after, mainProcess());
        run("rm", "/usr/sbin/policy-rc.d").requireSuccess();
    }

    private void restartUnderTheLocksOfAUser() {
        List<String> locked =
                system.sh(
                                """
                                files=$(find /etc/pve /etc/corosync /etc/default/jpmxcfs /run/jpmxcfs* /run/pve-cluster* \\
                                    /run/lock /dev/shm /tmp /var/lib/pve-cluster /var/*/jpmxcfs /usr/share/jpmxcfs)
                                setpriv --reuid=nobody --regid=www-data --clear-groups perl - $files </shared/locker >/run/locked 2>&1 &&
                                    cat /run/locked
                                """)
                        .lines()
                        .toList();
        assertTrue(locked.contains("/var/lib/pve-cluster"), locked::toString);
        assertEquals(List.of(), locked.stream().filter(file -> file.endsWith(".lock")).toList());

        run("systemctl", "restart", UNIT).requireSuccess();

        write("/etc/pve/probe", "agreed");
        assertTrue(run("cat", "/proc/net/unix").out().contains("@pve2@"));
        run("kill", locked.get(locked.size() - 1)).requireSuccess();
    }

    private void failAnUpgradeThatCannotStart() {
        String before = mainProcess();
        write("/etc/default/jpmxcfs", "JPMXCFS_OPTIONS=--web --histroy=90d");

        CommandRun refused = run("dpkg", "--install", "/shared/newer.deb");

        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().matches("(?s).*keeps running.*--histroy.*"), refused::toString);
        assertEquals(before, mainProcess());

        system.sh("echo JPMXCFS_OPTIONS=--web | iconv -t UTF-16 >/etc/default/jpmxcfs");

        CommandRun unread = run("dpkg", "--configure", "--pending");

        assertEquals(1, unread.status(), unread::toString);
        assertTrue(unread.err().matches("(?s).*keeps running.*UTF-16.*"), unread::toString);
        assertEquals(before, mainProcess());

        write("/etc/default/jpmxcfs", "JPMXCFS_OPTIONS=--group=nobody-has-this");

        CommandRun failed = run("dpkg", "--configure", "--pending");

        assertEquals(1, failed.status(), failed::toString);
        assertTrue(failed.err().contains("so /etc/pve is away"), failed::toString);
        write("/etc/default/jpmxcfs", "JPMXCFS_OPTIONS=");
        system.sh("systemctl restart jpmxcfs && dpkg --configure --pending");
        assertEquals("agreed\n", run("cat", "/etc/pve/probe").out());
    }

    private void refuseWithoutEnd() {
        String settings = "/run/systemd/system/jpmxcfs.service.d";
        run("mkdir", "-p", settings).requireSuccess();
        write(
                settings + "/few.conf",
                "[Unit]\nStartLimitBurst=2\n[Service]\nEnvironment=JPMXCFS_OPTIONS=");
        write("/etc/default/jpmxcfs", "JPMXCFS_OPTIONS=--group=nobody-has-this");
        run("systemctl", "daemon-reload").requireSuccess();
        run("systemctl", "stop", UNIT).requireSuccess();

        run("systemctl", "start", UNIT);

        Until.holds("given up", () -> state().equals("failed"));
        CommandRun health = run("jpmxcfs", "health");
        assertEquals(2, health.status());
        assertTrue(health.out().contains("has failed: see 'journalctl -u"), health::toString);
        String errors = run("journalctl", "-u", UNIT, "-p", "3", "-o", "cat", "-q").out();
        assertTrue(
                errors.contains("jpmxcfs: group nobody-has-this: there is no such group"), errors);
        write("/etc/default/jpmxcfs", "JPMXCFS_OPTIONS=");
        run("systemctl", "reset-failed", UNIT).requireSuccess();
        run("systemctl", "start", UNIT).requireSuccess();
        assertTrue(isServing());
    }

    private void removeAndReinstall() {
        CommandRun removed = run("apt-get", "remove", "-y", "jpmxcfs").requireSuccess();

        assertTrue(removed.out().contains("/var/lib/pve-cluster stays"), removed::toString);
        assertTrue(run("mountpoint", "-q", "/etc/pve").status() != 0);
        assertTrue(run("test", "-L", "/etc/systemd/system/pve-cluster.service").status() != 0);

        install();
        Until.holds("enabled and started again", this::isServing);
        assertEquals("enabled\n", run("systemctl", "is-enabled", UNIT).out());
        assertEquals("agreed\n", run("cat", "/etc/pve/probe").out());
    }

    private void purge() {
        String replaced = "/var/lib/jpmxcfs/replaced.2026-12-21T093000Z";
        run("mkdir", "-p", replaced).requireSuccess();

        CommandRun purged = run("apt-get", "purge", "-y", "jpmxcfs").requireSuccess();

        assertTrue(purged.out().contains("/var/lib/pve-cluster stays"), purged::toString);
        run("test", "-e", "/var/lib/pve-cluster/config.db").requireSuccess();
        run("test", "-e", replaced).requireSuccess();
        assertTrue(run("test", "-e", "/var/cache/jpmxcfs").status() != 0);
        assertTrue(run("test", "-e", "/etc/default/jpmxcfs").status() != 0);

        // Whoever says so has the history deleted, but never the configuration.
        install();
        String answer = "echo jpmxcfs jpmxcfs/delete-data boolean true | debconf-set-selections";
        run("sh", "-c", answer).requireSuccess();
        run("apt-get", "purge", "-y", "jpmxcfs").requireSuccess();
        assertEquals("config.db\n", run("ls", "/var/lib/pve-cluster").out());
        assertTrue(run("test", "-e", "/var/lib/jpmxcfs").status() != 0);
    }

    private String log(String unit) {
        return run("journalctl", "-u", unit, "-o", "cat", "-q").out();
    }

    /** Adds a shared package to the signed repository, and lets apt read that. */
    private void publish(String name) {
        String script = Checkout.FUSE.resolve("src/deb/repository").toString();
        CommandRun.of("bash", "-ec", PUBLISH, script, shared.toString(), name).requireSuccess();
        system.sh("apt-get update --error-on=any");
    }

    private void install() {
        run("apt-get", "install", "-y", "--reinstall", "--no-install-recommends", "jpmxcfs")
                .requireSuccess();
    }

    private boolean isServing() {
        return state().equals("active") && run("test", "-e", "/etc/pve/.version").status() == 0;
    }

    private String state() {
        return run("systemctl", "is-active", UNIT).out().strip();
    }

    private String mainProcess() {
        return run("systemctl", "show", "--value", "--property=MainPID", UNIT).out().strip();
    }

    private void write(String file, String line) {
        run("sh", "-c", "printf '%b\\n' \"" + line + "\" >" + file).requireSuccess();
    }

    private CommandRun run(String... command) {
        return system.run(command);
    }
}
