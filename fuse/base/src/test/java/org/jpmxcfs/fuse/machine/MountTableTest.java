package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MountTableTest {
    private static final String ROOT = "25 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw";
    private static final String OURS = "30 25 0:40 / /mnt/pve rw shared:7 - fuse /dev/fuse rw";
    private static final String ABOVE = "31 25 0:41 / /mnt rw - tmpfs none rw";

    @Test
    void shouldFindWhatIsMountedThere() {
        MountTable table = new MountTable(List.of(ROOT, OURS));

        assertEquals(Optional.of("fuse"), typeAt("/mnt/pve", table));
        assertEquals(Optional.of("ext4"), typeAt("/", table));
        assertEquals(Optional.empty(), typeAt("/mnt", table));
        assertEquals(Optional.empty(), typeAt("/mnt/pve/nodes", table));
    }

    @Test
    void shouldNotFindWhatAnotherMountHides() {
        String other = "32 31 0:42 / /mnt/pve rw - xfs /dev/vdb rw";
        String onTop = "33 32 0:43 / /mnt/pve rw - fuse.other other rw";

        assertEquals(
                Optional.empty(), typeAt("/mnt/pve", new MountTable(List.of(ROOT, OURS, ABOVE))));
        assertEquals(
                Optional.of("xfs"),
                typeAt("/mnt/pve", new MountTable(List.of(ROOT, OURS, ABOVE, other))));
        assertEquals(
                Optional.of("fuse.other"),
                typeAt("/mnt/pve", new MountTable(List.of(ROOT, onTop, OURS, ABOVE, other))));
    }

    @Test
    void shouldFindMountsInARootThatIsNone() {
        assertEquals(Optional.of("fuse"), typeAt("/mnt/pve", new MountTable(List.of(OURS))));
        assertEquals(
                Optional.of("fuse"),
                typeAt(
                        "/mnt/pve",
                        new MountTable(List.of("1 1 0:2 / / rw - rootfs rootfs rw", ROOT, OURS))));
    }

    @Test
    void shouldTellItsOwnKindOfMountFromOthersInUserSpace() {
        String other = "31 25 0:41 / /mnt/disk rw - fuse.sshfs host:/srv rw";
        MountTable table = new MountTable(List.of(ROOT, OURS, other));

        assertTrue(table.at(Path.of("/mnt/pve")).orElseThrow().isOurs());
        assertTrue(table.at(Path.of("/mnt/disk")).orElseThrow().isFuse());
        assertFalse(table.at(Path.of("/mnt/disk")).orElseThrow().isOurs());
    }

    private static Optional<String> typeAt(String path, MountTable table) {
        return table.at(Path.of(path)).map(MountTable.Mounted::type);
    }

    @Test
    void shouldFindAMountPointWithASpace() {
        String spaced = "30 25 0:40 / /mnt/a\\040b rw - fuse /dev/fuse rw";

        assertEquals(
                Optional.of("fuse"), typeAt("/mnt/a b", new MountTable(List.of(ROOT, spaced))));
    }

    @Test
    void shouldListTheMountsThatEveryUserMayEnter() {
        MountTable table =
                new MountTable(
                        List.of(
                                ROOT,
                                OURS,
                                "31 25 0:41 / /mnt/a\\040\u00c3\u00a4 rw - fuse /dev/fuse rw,allow_other",
                                "32 25 0:42 / /srv rw - fuse.sshfs host:/srv rw,allow_other"));

        assertEquals(List.of(Path.of("/mnt/a \u00e4")), table.ours(DaemonUser.ROOT));
    }

    @Test
    void shouldListTheMountOfAnOrdinaryUserOnlyForThatUser() {
        MountTable table =
                new MountTable(
                        List.of(
                                ROOT,
                                "31 25 0:41 / /etc/pve rw - fuse /dev/fuse rw,user_id=0,allow_other",
                                "32 25 0:42 / /home/a rw - fuse /dev/fuse rw,user_id=1000",
                                "33 25 0:43 / /home/b rw - fuse /dev/fuse rw,user_id=1001,allow_other"));

        assertEquals(List.of(Path.of("/etc/pve")), table.ours(DaemonUser.ROOT));
        assertEquals(
                List.of(Path.of("/etc/pve"), Path.of("/home/a")),
                table.ours(new DaemonUser(1000, 1000)));
    }

    @Test
    void shouldReadTheTableOfThisMachine() {
        assertEquals(Optional.of("proc"), typeAt("/proc", MountTable.read()));
    }
}
