package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The daemon of a user other than root, beside the machine's own. */
class OrdinaryUserIT {
    private static final String MACHINE = Example.FIRST_MACHINE;

    @AutoClose private Machines machines;

    @BeforeEach
    void prepare() throws IOException {
        machines = new Machines(Workplace.fresh(OrdinaryUserIT.class), Path.of("/nonexistent"));
    }

    @Test
    void shouldKeepTheDaemonsOfRootAndOfAUserApart() throws IOException {
        machines.logInAsUser(MACHINE);
        type("jpmxcfs mount ~/pve && echo private >pve/user-file");
        assertEquals("alice alice 640\n", type("stat -c '%U %G %a' pve/user-file"));
        type("chown alice pve/user-file && test -f .local/state/jpmxcfs/data/config.db");
        type("test -S .local/state/jpmxcfs/run/jpmxcfs/mnt-alice-pve.socket");
        assertFalse(type("cat /proc/net/unix").contains("pve2"));

        machines.logOut(MACHINE);
        assertRefused("Permission denied", "cat /mnt/alice/pve/user-file");
        assertRefused("/etc/pve: jpmxcfs is not mounted", "jpmxcfs health");
        assertRefused("run it as alice", "jpmxcfs log --mount=/mnt/alice/pve");
        type("jpmxcfs mount && echo production >/etc/pve/root-file");

        machines.logInAsUser(MACHINE);
        assertRefused("Permission denied", "cat /etc/pve/root-file");
        assertRefused("run it as root", "jpmxcfs log --add=forged --mount=/etc/pve");
        assertRefused("run it as root", "jpmxcfs umount --lazy /etc/pve");
        assertEquals("private\n", type("jpmxcfs show user-file --at=now"));
        type("mkdir session && XDG_RUNTIME_DIR=~/session jpmxcfs log --add=from-another-shell");
        type("jpmxcfs umount && ! grep alice/pve /proc/mounts");

        machines.logOut(MACHINE);
        assertEquals("production\n", type("cat /etc/pve/root-file"));
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldLeaveNoDataDirectoryIfTheMountCannotWork() throws IOException {
        type("mkdir /mnt/foreign");
        assertRefused("--cap-add SYS_ADMIN", "setpriv --bounding-set=-sys_admin jpmxcfs mount");
        type("test ! -e /var/lib/pve-cluster");

        machines.logInAsUser(MACHINE);
        assertRefused("jpmxcfs mount ~/pve", "jpmxcfs mount");
        assertRefused(
                "line above has the reason; choose a directory that you own",
                "jpmxcfs mount /mnt/foreign");
        assertRefused("may not create the mount point", "jpmxcfs mount /mnt/foreign/pve");
        machines.logOut(MACHINE);
        type("chmod 600 /run/fuse");
        machines.logInAsUser(MACHINE);
        assertRefused("/dev/fuse: cannot be opened", "jpmxcfs cluster demo ~/demo");

        type("test ! -e .local/state/jpmxcfs/data && test ! -e demo");
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldNotLockAUserOutByAMountAsRoot() throws IOException {
        String mount = "jpmxcfs mount /mnt/alice/pve --data-dir=/mnt/alice/data";
        machines.logInAsUser(MACHINE);
        type(mount + " && jpmxcfs umount ~/pve");

        machines.logOut(MACHINE);
        assertRefused("take it over with: chown -R root /mnt/alice/data/", mount);
        assertEquals("", type("find /mnt/alice/data -user root"));
        type("jpmxcfs mount --data-dir=/mnt/alice/data && echo root >/etc/pve/file");
        type("jpmxcfs umount");

        machines.logInAsUser(MACHINE);
        assertRefused("sudo chown -R alice /mnt/alice/data/", mount);
        machines.logOut(MACHINE);
        type("chown -R alice /mnt/alice/data/");
        machines.logInAsUser(MACHINE);
        type(mount);
        assertEquals("root\n", type("cat ~/pve/file"));
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldLeadOutOfADemoWithADeadNode() throws IOException {
        // given
        mountDeadDemo();
        String advice = "'jpmxcfs cluster demo /mnt/alice/demo'";

        // when, then
        assertTrue(type("jpmxcfs status").contains(advice));
        assertRefused(advice, "jpmxcfs mount demo/node1");
        assertRefused("node1", "rm -r demo");
        type("jpmxcfs cluster demo demo --stop && rmdir demo");
    }

    @Test
    void shouldNameTheDemoBesideAMachinesNodeThatRecordsNothing() throws IOException {
        type("mkdir -p /var/lib/pve-cluster && touch /var/lib/pve-cluster/config.db");
        mountDeadDemo();
        String advice = "for the demo, add --mount=/mnt/alice/demo/node1";

        assertRefused("yet; " + advice, "jpmxcfs history");
        assertRefused(advice, "jpmxcfs undo 1");
    }

    /** Logs in as the owner of a demo's mount whose device is closed, as after a kill. */
    private void mountDeadDemo() throws IOException {
        machines.logInAsUser(MACHINE);
        type("mkdir -p demo/{.jpmxcfs-demo,node1}");
        machines.logOut(MACHINE);
        type(
                "mount -i -t fuse.jpmxcfs -o fd=7,rootmode=40000,user_id=4242,group_id=4242"
                        + " /dev/fuse /mnt/alice/demo/node1 7<>/dev/fuse");
        machines.logInAsUser(MACHINE);
    }

    @Test
    @LongTest(Subject.RAFT)
    void shouldReachAWitnessInsideAndOutsideALoginSession() throws IOException {
        // given
        type("install -d -o 4242 /run/user/4242");
        machines.logInAsUser(MACHINE);
        type("jpmxcfs cluster create home --data-dir=a --address=127.0.0.1");
        type("jpmxcfs mount pve --data-dir=a && await_writable pve");
        type(
                "jpmxcfs cluster invite pi --witness | jpmxcfs cluster join"
                        + " --data-dir=w --address=127.0.0.1 --port=5420");
        String inSession = "XDG_RUNTIME_DIR=/run/user/4242 ";

        // when, then
        type(inSession + "jpmxcfs mount witness --data-dir=w && jpmxcfs umount witness");
        type("jpmxcfs mount witness --data-dir=w && " + inSession + "jpmxcfs umount witness");
    }

    private void assertRefused(String reason, String command) throws IOException {
        machines.requireRefusal(MACHINE, reason, command);
    }

    private String type(String command) throws IOException {
        return machines.type(MACHINE, command).requireSuccess().out();
    }
}
