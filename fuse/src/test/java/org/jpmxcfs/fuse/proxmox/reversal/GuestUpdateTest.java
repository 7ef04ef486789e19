package org.jpmxcfs.fuse.proxmox.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Test;

/** What goes to Proxmox's API, and what only a write of the file can do. */
class GuestUpdateTest {
    private static final String DISK = "nas:vm-103-disk-1";

    @Test
    void shouldSetDeleteAndRevertButSendNothingThatDestroysOrLeaks() {
        GuestUpdate update =
                new GuestUpdate(
                        guest(
                                "balloon: 0|cores: 1|memory: 512|onboot: 1|unused0: "
                                        + DISK
                                        + "||[PENDING]|memory: 64|"),
                        guest(
                                "cipassword: made-up|cores: 2|memory: 512|meta: ctime=1|lxc.init.cmd: /x|"));

        assertEquals(
                Map.of("cores", "2", "delete", "balloon,onboot", "revert", "memory"),
                update.parameters());
    }

    @Test
    void shouldWriteTheRestIntoWhatTheApiHasLeft() {
        // given
        String snapshot = "|[s]|cores: %d|snaptime: 1|";
        GuestUpdate update =
                new GuestUpdate(
                        guest("cores: 1|unused0: " + DISK + "0|" + snapshot.formatted(1)),
                        guest(
                                "cores: 2|meta: ctime=1|unused4: "
                                        + DISK
                                        + "|"
                                        + snapshot.formatted(8)));

        // when
        ObjectFile written =
                update.withRest(guest("cores: 3|unused0: " + DISK + "0|" + snapshot.formatted(1)));

        // then
        String expected = "cores: 3|meta: ctime=1|unused0: %s0|unused4: %1$s|".formatted(DISK);
        assertEquals(guest(expected + snapshot.formatted(8)).file().objects(), written.objects());
    }

    @Test
    void shouldReadBackWhateverOrderAndSizeProxmoxHasChosen() {
        // given
        GuestUpdate update =
                new GuestUpdate(
                        guest("cores: 1|unused0: " + DISK + "|"),
                        guest(
                                "cores: 2|ivshmem: size=1|scsi0: "
                                        + DISK
                                        + ",ssd=1,backup=0,size=1G|"));

        // when
        GuestSettings read =
                guest(
                        "cores: 1|ivshmem: size=2|scsi0: %s,backup=0,size=2G,ssd=1|unused0: %1$s0||[PENDING]|cores: 2|"
                                .formatted(DISK));

        // then
        assertEquals(List.of("ivshmem"), update.missedIn(read));
        assertEquals(List.of("cores"), update.pendingIn(read));
    }

    private static GuestSettings guest(String file) {
        return GuestSettings.read(
                        GuestPath.parse("nodes/a/qemu-server/103.conf"), ShortForm.content(file))
                .orElseThrow();
    }
}
