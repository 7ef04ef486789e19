package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether two configurations are of one guest, on which undo and restore depend. */
class GuestDefinitionTest {
    /** A configuration is the last digit of its UUID and that of its card; {@code -} is none. */
    @ParameterizedTest(name = "{0} and {1}")
    @CsvSource({
        // one, other, surely the same, surely another
        "11, 12, true, false",
        "11, 21, false, true",
        "1-, 2-, false, true",
        "11, -1, true, false",
        "11, -2, false, true",
        "1-, -1, false, false",
        "11, --, false, false",
    })
    void shouldGoByTheUuidAndWithoutOneByTheCard(
            String one, String other, boolean isSame, boolean isAnother) {
        for (List<String> pair : List.of(List.of(one, other), List.of(other, one))) {
            assertEquals(isSame, guest(pair.get(0)).hasSameIdentity(guest(pair.get(1))));
            assertEquals(isAnother, guest(pair.get(0)).isAnotherThan(guest(pair.get(1))));
        }
    }

    @Test
    void shouldNotTakeTheLockOfASnapshotForThatOfTheGuest() {
        String snapshot = "cores: 1\n\n[s]\nlock: snapshot\n";

        assertEquals(Optional.empty(), new GuestDefinition(snapshot).lock());
        assertEquals(
                Optional.of("backup"), new GuestDefinition("lock: backup\n" + snapshot).lock());
    }

    @Test
    void shouldFindTheDisksWithItsIdAndRenameTheirStorages() throws UserException {
        String text = "scsi0: old:vm-100-disk-0\nscsi1: other:vm-1000-disk-0\n";
        GuestDefinition guest = new GuestDefinition(text);

        assertEquals(List.of("old:vm-100-disk-0"), guest.disksNamedAfter(100));
        assertEquals(text.replace("old:", "new:"), guest.withStorages(Map.of("old", "new")).text());
    }

    @Test
    void shouldHaveNothingInEffectIfItBeginsWithASection() {
        assertEquals(Map.of(), new GuestDefinition("[s]\ncores: 1\n").active());
    }

    private static GuestDefinition guest(String digits) {
        String uuid = "smbios1: uuid=11111111-2222-4333-8444-55555555555" + digits.charAt(0) + "\n";
        String card = "net0: virtio=BC:24:11:00:00:0" + digits.charAt(1) + "\n";
        return new GuestDefinition(
                (digits.startsWith("-") ? "" : uuid) + (digits.endsWith("-") ? "" : card));
    }
}
