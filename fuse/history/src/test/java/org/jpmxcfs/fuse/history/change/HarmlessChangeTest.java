package org.jpmxcfs.fuse.history.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;

/** What is derived from a change, and leaves the node. */
class HarmlessChangeTest {
    /** They are stored in the note of an undo, and would let a short password be guessed. */
    @Test
    void shouldGiveEditsOfASecretTheSameChecksumsWhateverItsValue() {
        assertEquals(checksums("cipassword: a"), checksums("cipassword: b"));
        assertNotEquals(checksums("name: a"), checksums("name: b"));
    }

    @Test
    void shouldKeepOnlyTheFingerprintOfAnSshKey() {
        String path = "priv/authorized_keys";
        String entry = "SHA256:abc made-up";
        SettingChange added =
                new SettingChange(
                        entry, ValueForm.TEXT, Optional.empty(), Optional.of(SecretSettings.MASK));
        ChangedFile file =
                new ChangedFile(
                        Optional.of(path),
                        Optional.of(path),
                        1,
                        2,
                        false,
                        Optional.empty(),
                        List.of(),
                        false,
                        List.of(added),
                        Map.of());

        String harmless = file.withHarmlessValues().entries().getFirst().name();

        assertEquals("SHA256:abc", harmless);
    }

    private static Set<Integer> checksums(String line) {
        String path = "nodes/node1/qemu-server/100.conf";
        return EditChecksums.checksums(
                ObjectFile.changes(
                        path,
                        Optional.of(Names.toBytes("cores: 1\n")),
                        Optional.of(Names.toBytes("cores: 1\n" + line + "\n"))));
    }
}
