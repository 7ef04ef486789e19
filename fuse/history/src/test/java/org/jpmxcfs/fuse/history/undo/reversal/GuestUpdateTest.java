package org.jpmxcfs.fuse.history.undo.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What goes to Proxmox's API, and what only a write of the file can do. */
class GuestUpdateTest {
    private static final GuestPath PATH = GuestPath.parse("nodes/a/qemu-server/103.conf");
    private static final String DISK = "nas:vm-103-disk-1";

    @Test
    void shouldSetDeleteAndRevertButSendNothingThatDestroysOrLeaks() {
        GuestUpdate update =
                new GuestUpdate(
                        PATH,
                        guest(
                                "balloon: 0|cores: 1|memory: 512|onboot: 1|unused0: "
                                        + DISK
                                        + "||[PENDING]|memory: 64|"),
                        guest(
                                "cipassword: made-up|cores: 2|memory: 512|meta: ctime=1|lxc.init.cmd: /x|"));

        assertEquals(
                List.of(
                        Map.of("revert", "memory"),
                        Map.of("cores", "2", "delete", "balloon,onboot")),
                update.parameters(_ -> true));
    }

    @ParameterizedTest
    @CsvSource({"#**Password%3A** made-up", "#Shop|#Password%3Amade-up", "#token%3Amade-up"})
    void shouldSendNoNotesWithASecret(String notes) {
        GuestUpdate update = new GuestUpdate(PATH, guest("cores: 1|"), guest(notes + "|cores: 2|"));

        assertEquals(List.of(Map.of("cores", "2")), update.parameters(_ -> true));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '!',
            textBlock =
                    """
                    a CD drive returns ! boot: order=net0| ! boot: order=ide2;net0|ide2: none,media=cdrom| ! [{ide2=none,media=cdrom}, {boot=order=ide2;net0}]
                    one that was not bootable ! boot: order=net0| ! boot: order=net0|ide2: none,media=cdrom| ! [{ide2=none,media=cdrom}, {boot=order=net0}]
                    a bootable one gets its image ! boot: order=ide2|ide2: none,media=cdrom| ! boot: order=ide2|ide2: a:iso/b,media=cdrom| ! [{ide2=a:iso/b,media=cdrom}]
                    a device goes while an order is pending ! boot: order=net0|net0: e1000||[PENDING]|boot: c| ! boot: c| ! [{delete=net0}, {boot=c}]
                    a card returns to the active order ! boot: order=net0||[PENDING]|boot: c| ! boot: order=net0|net0: e1000| ! [{net0=e1000}, {boot=order=net0}]
                    a disk changes its slot ! sata0: a:b| ! ide0: a:b| ! [{delete=sata0}, {ide0=a:b}]
                    a cloud-init drive returns ! cores: 1| ! cores: 1|ide2: a:103/vm-103-cloudinit.raw,media=cdrom| ! [{ide2=a:cloudinit,format=raw}]
                    one on a block storage ! boot: order=net0| ! boot: order=net0|ide2: a:vm-103-cloudinit,media=cdrom| ! [{ide2=a:cloudinit}]
                    one whose removal is pending ! ide2: a:vm-103-cloudinit||[PENDING]|delete: ide2| ! ide2: a:vm-103-cloudinit| ! [{revert=ide2}]
                    protection goes first ! protection: 1|sata0: a:b| ! unused0: a:b| ! [{delete=protection}, {delete=sata0}]
                    and comes last ! sata0: a:b| ! protection: 1|unused0: a:b| ! [{delete=sata0}, {protection=1}]
                    a balloon above the old memory ! balloon: 2048|memory: 4096| ! memory: 512| ! [{delete=balloon}, {memory=512}]
                    Windows pins the machine ! ostype: l26| ! ostype: win11| ! [{ostype=win11}, {delete=machine}]
                    a blank value ! tags: a| ! tags:  | ! [{delete=tags}]
                    a blank boot order ! boot: c| ! boot:  | ! [{boot= }]
                    """)
    void shouldSendRequestsInAnOrderThatLeavesNoSideEffect(
            String what, String present, String wanted, String requests) {
        GuestUpdate update = new GuestUpdate(PATH, guest(present), guest(wanted));

        assertEquals(requests, update.parameters(_ -> true).toString(), what);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '!',
            textBlock =
                    """
                    another boot order ! boot: order=ide2;net0| ! boot: order=net0;ide2| ! [boot]
                    a setting outside the plan ! cores: 2| ! cores: 2|machine: pc-i440fx-9.2| ! [machine]
                    a description in another order ! #a,b| ! #b,a| ! [description]
                    raw lines in another order ! lxc.a: 1|lxc.b: 2| ! lxc.b: 2|lxc.a: 1| ! [lxc.*]
                    a new cloud-init volume ! ide2: a:vm-103-cloudinit,media=cdrom,size=4M| ! ide2: a:vm-103-cloudinit.qcow2,media=cdrom| ! []
                    a blank value that was deleted ! cores: 2|tags:  | ! cores: 2| ! []
                    """)
    void shouldReadBackAllSettings(String what, String wanted, String read, String missed) {
        GuestUpdate update = new GuestUpdate(PATH, guest("cores: 1|"), guest(wanted));

        assertEquals(missed, update.missedIn(guest(read)).toString(), what);
    }

    @Test
    void shouldWriteADescriptionThatIsNotAsciiInsteadOfPassingItToPvesh() {
        GuestSettings wanted = guest("#J%C3%BCrgen|cores: 2|");
        GuestUpdate update = new GuestUpdate(PATH, guest("cores: 1|"), wanted);

        assertEquals(
                List.of(Map.of("cores", "2")),
                update.requests().stream().map(ProxmoxRequest::parameters).toList());
        assertEquals(wanted.file().objects(), update.withRest(guest("cores: 2|")).objects());
    }

    @Test
    void shouldSendAnUnknownSettingWriteAnUnknownListAndAcceptANewDefault() {
        GuestSettings wanted = guest("later: 1|list: a|list: b|");
        GuestUpdate update = new GuestUpdate(PATH, guest("gone: 1|"), wanted);

        assertEquals(
                List.of(Map.of("later", "1", "delete", "gone")),
                update.requests().stream().map(ProxmoxRequest::parameters).toList());
        assertEquals(wanted.file().objects(), update.withRest(guest("later: 1|")).objects());
        assertEquals(
                List.of("gone", "later"),
                update.missedIn(guest("added: 1|gone: 1|list: a|list: b|")));
    }

    @Test
    void shouldWriteTheRestIntoWhatTheApiHasLeft() {
        // given
        String snapshot = "|[s]|cores: %d|snaptime: 1|";
        GuestUpdate update =
                new GuestUpdate(
                        PATH,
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
                        PATH,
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
        return GuestSettings.read(PATH, ShortForm.content(file)).orElseThrow();
    }
}
