package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageTypesTest {
    @ParameterizedTest
    @CsvSource({
        "nfs: s, true",
        "nfs: s;content images, true",
        "nfs: s;content rootdir, true",
        "nfs: s;content iso, false",
        "nfs: s;content vm-vol, true",
        "nfs: s;content ct-vol, true",
        "nfs: s;content vm-state, true",
        "nvmeof: s;content images, true",
        "pbs: s, false",
        "lvm: s, false",
        "lvm: s;shared 0, false",
        "lvm: s;shared 1, true",
        "lvm: s;shared, true",
    })
    void shouldCallAStorageSharedIfSeveralNodesSeeItsDisks(String section, boolean isShared) {
        SectionFile file =
                SectionFile.of(
                        "storage.cfg", section.replace(";", "\n\t") + "\n", Diagnostic.DISCARD);

        assertEquals(isShared, StorageTypes.isShared(file.sections().getFirst()));
    }

    /** Undo and adoption both ask whether two storages have the same volumes. */
    @ParameterizedTest
    @CsvSource({
        "dir, path, false",
        "nfs, path, true",
        "nfs, export, false",
        "nfs, bwlimit, true",
        "nfs, future, false",
        "plugin, username, false",
        "plugin, content, true"
    })
    void shouldIgnoreOnlySettingsThatCannotMoveTheData(
            String type, String setting, boolean isSame) {
        assertEquals(isSame, place(type, setting, "a").equals(place(type, setting, "b")));
    }

    private static Map<String, String> place(String type, String setting, String value) {
        byte[] file = Names.toBytes("%s: s1\n\t%s %s\n".formatted(type, setting, value));
        return StorageTypes.placeOf(
                SectionFile.of(StorageTypes.PATH, Optional.of(file)).find("s1").orElseThrow());
    }
}
