package org.jpmxcfs.fuse.history.undo.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A guest before a change, after it and at present, each in {@link ShortForm}. {@code $A} and
 * {@code $B} are volumes, and {@code $X} is one that was destroyed.
 */
class GuestReversalTest {
    private static final String VOLUME = "nas:vm-103-disk-";
    private static final VolumeFacts FACTS = VolumeFacts.of((VOLUME + "X")::equals, Set.of());

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a disk that the change forgot; cores: 1|scsi0: $A|; cores: 1|; cores: 1|scsi0: $A|; check that $A still exists",
                "an unused one that it forgot; cores: 1|unused3: $A|; cores: 1|; cores: 1|unused3: $A|; check that $A still exists",
                "an unused one that it attached; cores: 1|unused3: $A|; cores: 1|scsi0: $A|; cores: 1|unused3: $A|; ''",
                "options and size of a disk; scsi0: $A,size=1G|; scsi0: $A,ssd=1,size=2G|; scsi0: $A,size=2G|; keeps its current size",
                "a disk that is named twice; cores: 1|scsi0: $A|scsi1: $A|; cores: 2|scsi0: $A|scsi1: $A|; cores: 1|scsi0: $A|scsi1: $A|; ''",
                "a new disk beside an unused one; cores: 1|unused0: $B|; cores: 1|scsi0: $A|unused0: $B|; cores: 1|unused0: $B|unused1: $A|; ''",
                "a disk of any name; scsi0: drbd:pm-1_103,size=1G|; scsi0: drbd:pm-1_103,size=2G|; scsi0: drbd:pm-1_103,size=2G|; keeps its current size",
                "a new one; cores: 1|; cores: 1|scsi0: local:103/a.raw|; cores: 1|unused0: local:103/a.raw|; ''",
                "an unused one that it found; cores: 1|; cores: 1|unused0: $A|; cores: 1|unused0: $A|; $A is kept as an unused disk",
                "a passed-through disk; cores: 1|; cores: 1|scsi0: /dev/sdb|; cores: 1|; ''",
                "a cloud-init drive; cores: 1|ide2: nas:vm-103-cloudinit|; cores: 1|; cores: 1|ide2: nas:vm-103-cloudinit|; ''",
                "enrolled certificates; efidisk0: $A|; efidisk0: $A,ms-cert=2023|; efidisk0: $A,ms-cert=2023|; keeps its current ms-cert",
                "a generation id; cores: 1|vmgenid: 1-a|; cores: 2|vmgenid: 2-b|; cores: 1|vmgenid: 2-b|; vmgenid is not reverted",
                "a template that was unmarked; cores: 1|template: 1|; cores: 1|; cores: 1|template: 1|; ''",
                "an applied value; memory: 512||[PENDING]|memory: 64|; memory: 64|; memory: 512|; ''",
                "a value over a pending one; name: a||[PENDING]|cores: 1|; cores: 3|name: a|; cores: 1|name: a|; ''",
                "one beside an edit; cores: 1|name: a||[PENDING]|cores: 3|; cores: 3|name: b|; cores: 3|name: a|; ''",
                "an applied detachment; cores: 1|scsi0: $A||[PENDING]|delete: scsi0|; cores: 1|unused0: $A|; cores: 1|scsi0: $A|; ''",
                "an applied request for a volume; cores: 1||[PENDING]|scsi0: nas:8|; cores: 1|scsi0: $A|; cores: 1|unused0: $A|; ''",
                "a pending exchange; scsi0: $A|unused0: $B|; scsi0: $A||[PENDING]|scsi0: $B|; scsi0: $A|unused0: $B|; ''",
                "another disk on another bus; scsi0: $A|; sata0: $B|unused0: $A|; scsi0: $A|unused0: $B|; attach $A in place of $B",
                "a CD; cores: 1|; cores: 1|ide2: $A,media=cdrom|; cores: 1|; ''",
                "a deleted snapshot; cores: 1||[s]|snaptime: 1|; cores: 1|; cores: 1|; the snapshot s is not restored",
                "an edited snapshot; cores: 1||[s]|cores: 1|snaptime: 1|; cores: 1||[s]|cores: 2|snapstate: delete|snaptime: 1|; cores: 1||[s]|cores: 1|snapstate: delete|snaptime: 1|; ''",
                "a snapshot that was taken again; cores: 1||[s]|cores: 1|snaptime: 1|; cores: 1||[s]|cores: 2|snaptime: 2|; cores: 1||[s]|cores: 2|snaptime: 2|; ''",
                "a pending removal; cores: 1|onboot: 1|; cores: 1|onboot: 1||[PENDING]|delete: !onboot|; cores: 1|onboot: 1|; ''",
                "a creation; -; cores: 1|; -; ''",
                "one with a disk; -; scsi0: $A|; -; $A can be deleted with 'pvesm free'",
                "a destruction; cores: 1|lock: backup|; -; cores: 1|; ''",
                "one with its disk; scsi0: $X|; -; scsi0: $X|; the data on $X was destroyed",
                "damage during a task; cores: 1|lock: backup|; a\0|; cores: 1|; ''",
            })
    void shouldTakeBackTheLastChange(
            String what, String before, String after, String expected, String note)
            throws ConflictException, RefusedException {
        Reversal reversal = reversed(before, after, after);

        assertEquals(lines(withVolumes(expected)), lines(ShortForm.of(reversal.content())), what);
        assertEquals(note.isEmpty() ? 0 : 1, reversal.notes().size(), reversal.notes()::toString);
        assertTrue(
                reversal.notes().toString().contains(withVolumes(note)),
                reversal.notes()::toString);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a new setting that is pending; cores: 1|; cores: 1|onboot: 1|; onboot: 0||[PENDING]|delete: cores|onboot: 1|; onboot: 0||[PENDING]|delete: cores,onboot|",
                "one of two pending removals; cores: 1|onboot: 1|; onboot: 1|; cores: 1|onboot: 1||[PENDING]|delete: cores,onboot|; cores: 1|onboot: 1||[PENDING]|delete: onboot|",
                "a disk whose removal is pending; cores: 1|; cores: 2|; cores: 2|scsi0: $A||[PENDING]|delete: scsi0|; cores: 1|scsi0: $A||[PENDING]|delete: scsi0|",
                "an unused disk that was freed later; cores: 1|unused0: $A|; cores: 2|unused0: $A|; cores: 2|; cores: 1|",
                "a creation, and an unused disk later; -; cores: 1|; cores: 1|unused0: $A|; -",
                "a file in an order of its own; onboot: 1|cores: 1|; cores: 2|onboot: 1|; cores: 2|onboot: 1|; onboot: 1|cores: 1|",
                "the same, undone by hand; onboot: 1|cores: 1|; cores: 2|onboot: 1|; cores: 1|onboot: 1|; cores: 1|onboot: 1|",
                "an option of a disk that grew later; scsi0: $A,size=1G|; scsi0: $A,size=1G,ssd=1|; scsi0: $A,backup=0,size=2G,ssd=1|; scsi0: $A,backup=0,size=2G|",
                "an option of a card; net0: e1000,bridge=a|; net0: e1000,bridge=a,tag=9|; net0: e1000,bridge=a,firewall=1,tag=9|; net0: e1000,bridge=a,firewall=1|",
                "a pending change that was dropped; cores: 1||[PENDING]|cores: 4|; cores: 1|; cores: 1|name: a|; cores: 1|name: a||[PENDING]|cores: 4|",
                "a faulty line that came later; cores: 1|; cores: 2|; cores: 2|what|; cores: 1|what|",
            })
    void shouldKeepWhatWasChangedLater(
            String what, String before, String after, String present, String expected)
            throws ConflictException, RefusedException {
        assertEquals(
                withVolumes(expected),
                ShortForm.of(reversed(before, after, present).content()),
                what);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "cores: 1|; -; cores: 2|; was created again",
                "cores: 1|; -; a\0|; was created again",
                "-; cores: 1|; cores: 1||[s]|snaptime: 1|; was changed since it was created",
                "cores: 1|; cores: 2|; -; was removed",
                "scsi0: $A|; scsi0: $A,ssd=1|; scsi0: $B,ssd=1|unused0: $A|; scsi0 of vm 103 was changed again",
                "scsi0: $A|; unused0: $A|; cores: 1|; unused0 of vm 103 was changed again",
                "cores: 1|; cores: 1|scsi0: $A|; boot: order=scsi0|scsi0: $A|; boot of vm 103 was changed again",
                "scsi0: /dev/sdb|; cores: 1|; cores: 1|sata0: /dev/sdb|; has attached /dev/sdb in another slot",
                "scsi0: $A|; unused0: $A|; sata0: $A||[PENDING]|delete: sata0|; in another slot",
                "scsi0: $A|; scsi0: $A,ssd=1|; scsi0: $A,ssd=0|; scsi0 of vm 103 was changed again",
                "scsi0: $A|; unused0: $A|; scsi0: $B|unused0: $A|; scsi0 of vm 103 was changed again",
            })
    void shouldRefuse(String before, String after, String present, String reason) {
        String message =
                assertThrows(ConflictException.class, () -> reversed(before, after, present))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                "a move; scsi0: $A|; scsi0: $B|unused0: $A|; $A lacks the data written",
                "one that deleted its source; scsi0: $X|; scsi0: $B|; $X lacks the data written",
                "one that was pending; scsi0: $A||[PENDING]|scsi0: $B|; scsi0: $B|unused0: $A|; $A lacks",
                "an EFI disk; efidisk0: $A|; efidisk0: $B|unused0: $A|; $A lacks the data written",
                "a passed-through disk; scsi0: /dev/sdb|; scsi0: $B|; /dev/sdb lacks the data written since",
                "a bind mount; mp0: /a,mp=/x|; mp0: /b,mp=/x|; /a lacks the data written since",
                "a missing volume; cores: 1|scsi0: $X|; cores: 2|; $X is not on its storage",
                "a missing unused one; cores: 1|unused3: $X|; cores: 2|; $X is not on its storage",
                "the disk of a snapshot; cores: 1||[s]|scsi0: $A|; cores: 2||[s]|scsi0: $B|; snapshot s now uses the volume $B",
                "the memory of a snapshot; cores: 1||[s]|vmstate: $A|; cores: 2||[s]|vmstate: $B|; $A lacks",
            })
    void shouldRefuseToMisplaceDataAndLeaveThemInARestoration(
            String what, String before, String after, String reason) throws Exception {
        String message =
                assertThrows(RefusedException.class, () -> reversed(before, after, after))
                        .getMessage();
        Reversal restored =
                GuestReversal.restored(versions(before, after, after), FACTS, EditOrigins.PROXMOX);

        assertTrue(message.contains(withVolumes(reason)), message);
        assertEquals(disks(withVolumes(after)), disks(ShortForm.of(restored.content())), what);
    }

    private static List<String> disks(String file) {
        return lines(file).stream().filter(line -> !line.startsWith("cores")).toList();
    }

    @Test
    void shouldNotRestoreARequestForAVolumeOverThatVolume() throws Exception {
        String present = "cores: 1|mp0: $A|";
        Versions file = versions("cores: 1||[PENDING]|mp0: nas:8|", present, present);

        Reversal restored = GuestReversal.restored(file, FACTS, EditOrigins.PROXMOX);

        assertEquals(withVolumes(present), ShortForm.of(restored.content()));
    }

    @Test
    void shouldSayThatAValueIsInEffectWhileItsUndoIsPending() throws Exception {
        Reversal reversal = reversed("cores: 1|", "cores: 2|", "cores: 2||[PENDING]|cores: 1|");

        assertEquals(
                List.of(
                        "vm 103: cores is already reverted, but the value is pending until the guest restarts"),
                reversal.notes());
    }

    @Test
    void shouldLeaveADeviceThatIsGoneOutOfTheOldBootOrder() throws Exception {
        String devices = "|net0: e1000|scsi0: $A|";
        String after = "boot: order=scsi0";

        Reversal reversal =
                reversed(
                        "boot: order=ide2;net0|ide2: none" + devices,
                        after + "|ide2: none" + devices,
                        after + devices);

        assertEquals(withVolumes("boot: order=net0" + devices), ShortForm.of(reversal.content()));
    }

    @Test
    void shouldNotBringALineBackIfThatWouldRemoveASnapshot()
            throws ConflictException, RefusedException {
        String after = "cores: 1||[s]|snaptime: 1|";

        Reversal reversal = reversed("cores: 1|what|", after, after);

        assertEquals(after, ShortForm.of(reversal.content()));
        assertTrue(
                reversal.notes()
                        .contains("vm 103: lines that Proxmox cannot read are not reverted"));
    }

    @Test
    void shouldPutARawLineBackBeforeThoseThatItWouldCancel()
            throws ConflictException, RefusedException {
        String raw = "lxc.devices.deny = a|lxc.devices.allow: c 1:3|";
        String without = "lxc.devices.allow: c 1:3|";

        Reversal reversal =
                reversed("cores: 1|" + raw, "cores: 1|" + without, "cores: 2|" + without);

        assertEquals("cores: 2|" + raw, ShortForm.of(reversal.content()));
    }

    @Test
    void shouldKeepALaterTag() throws ConflictException, RefusedException {
        Reversal reversal = reversed("tags: db|", "tags: old;db|", "tags: db;new;old|");

        assertEquals("tags: db;new|", ShortForm.of(reversal.content()));
    }

    private static Reversal reversed(String before, String after, String present)
            throws ConflictException, RefusedException {
        return GuestReversal.of(versions(before, after, present), FACTS, EditOrigins.PROXMOX);
    }

    private static Versions versions(String before, String after, String present) {
        return ShortForm.versions(
                "nodes/a/qemu-server/103.conf",
                withVolumes(before),
                withVolumes(after),
                withVolumes(present));
    }

    private static String withVolumes(String text) {
        return text.replace("$", VOLUME);
    }

    /** Without those that are empty or only open the pending changes. */
    private static List<String> lines(String file) {
        return Stream.of(file.split("\\|", -1))
                .filter(line -> !line.isEmpty() && !line.equals("[PENDING]"))
                .toList();
    }
}
