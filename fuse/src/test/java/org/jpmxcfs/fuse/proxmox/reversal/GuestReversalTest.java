package org.jpmxcfs.fuse.proxmox.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A guest before a change, after it and at present, each in {@link ShortForm}. {@code $A} and
 * {@code $B} are volumes, and {@code $X} is one that was destroyed.
 */
class GuestReversalTest {
    private static final String VOLUME = "nas:vm-103-disk-";

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a new disk in the place of an old one; scsi0: $A|; scsi0: $B|unused0: $A|; scsi0: $A|unused0: $B|; ''",
                "a disk that the change forgot; cores: 1|scsi0: $A|; cores: 1|; cores: 1|scsi0: $A|; check that $A still exists",
                "one that it destroyed; cores: 1|scsi0: $X|; cores: 1|; cores: 1|; scsi0 does not come back, because $X was destroyed",
                "an unused one that it forgot; cores: 1|unused3: $A|; cores: 1|; cores: 1|unused3: $A|; check that $A still exists",
                "an unused one that it destroyed; cores: 1|unused3: $X|; cores: 1|; cores: 1|; unused3 does not come back",
                "an unused one that it attached; cores: 1|unused3: $A|; cores: 1|scsi0: $A|; cores: 1|unused3: $A|; ''",
                "options and size of a disk; scsi0: $A,size=1G|; scsi0: $A,ssd=1,size=2G|; scsi0: $A,size=2G|; ''",
                "a disk that is named twice; cores: 1|scsi0: $A|scsi1: $A|; cores: 2|scsi0: $A|scsi1: $A|; cores: 1|scsi0: $A|scsi1: $A|; ''",
                "a new disk beside an unused one; cores: 1|unused0: $B|; cores: 1|scsi0: $A|unused0: $B|; cores: 1|unused0: $B|unused1: $A|; ''",
                "a new disk for one that it destroyed; scsi0: $X|; scsi0: $A|; scsi0: $A|; scsi0 does not come back",
                "a CD; cores: 1|; cores: 1|ide2: $A,media=cdrom|; cores: 1|; ''",
                "a deleted snapshot; cores: 1||[s]|snaptime: 1|; cores: 1|; cores: 1|; the snapshot s does not come back",
                "an edited snapshot; cores: 1||[s]|cores: 1|snaptime: 1|; cores: 1||[s]|cores: 2|snapstate: delete|snaptime: 1|; cores: 1||[s]|cores: 1|snapstate: delete|snaptime: 1|; ''",
                "a snapshot that was taken again; cores: 1||[s]|cores: 1|snaptime: 1|; cores: 1||[s]|cores: 2|snaptime: 2|; cores: 1||[s]|cores: 2|snaptime: 2|; ''",
                "a pending removal; cores: 1|onboot: 1|; cores: 1|onboot: 1||[PENDING]|delete: !onboot|; cores: 1|onboot: 1|; ''",
                "a creation; -; cores: 1|; -; ''",
                "one with a disk; -; scsi0: $A|; -; $A can be deleted with 'pvesm free'",
                "a destruction; cores: 1|lock: backup|; -; cores: 1|; ''",
                "one with its disk; scsi0: $X|; -; scsi0: $X|; the data of $X were destroyed",
                "damage during a task; cores: 1|lock: backup|; a\0|; cores: 1|; ''",
            })
    void shouldTakeBackTheLastChange(
            String what, String before, String after, String expected, String note)
            throws ConflictException {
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
                "a faulty line that came later; cores: 1|; cores: 2|; cores: 2|what|; cores: 1|what|",
            })
    void shouldKeepWhatWasChangedLater(
            String what, String before, String after, String present, String expected)
            throws ConflictException {
        assertEquals(
                withVolumes(expected),
                ShortForm.of(reversed(before, after, present).content()),
                what);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "cores: 1|; cores: 1|template: 1|; cores: 1|template: 1|; has become a template",
                "cores: 1|; -; cores: 2|; exists again",
                "cores: 1|; -; a\0|; exists again",
                "-; cores: 1|; cores: 1||[s]|snaptime: 1|; was changed since it was created",
                "cores: 1|; cores: 2|; -; no longer exists",
                "scsi0: $A|; scsi0: $A,ssd=1|; scsi0: $A,ssd=1,backup=0|; scsi0 of vm 103 was changed again",
                "scsi0: $A|; unused0: $A|; scsi0: $B|unused0: $A|; scsi0 of vm 103 was changed again",
            })
    void shouldRefuse(String before, String after, String present, String reason) {
        String message =
                assertThrows(ConflictException.class, () -> reversed(before, after, present))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldNotBringALineBackIfThatWouldRemoveASnapshot() throws ConflictException {
        String after = "cores: 1||[s]|snaptime: 1|";

        Reversal reversal = reversed("cores: 1|what|", after, after);

        assertEquals(after, ShortForm.of(reversal.content()));
        assertTrue(
                reversal.notes()
                        .contains("vm 103: lines that Proxmox cannot read stay as they are now"));
    }

    private static Reversal reversed(String before, String after, String present)
            throws ConflictException {
        Versions file =
                ShortForm.versions(
                        "nodes/a/qemu-server/103.conf",
                        withVolumes(before),
                        withVolumes(after),
                        withVolumes(present));
        return GuestReversal.of(file, volume -> volume.equals(VOLUME + "X"));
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
