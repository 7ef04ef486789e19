package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

        assertEquals(isShared, StorageTypes.isShared(file.sections().get(0)));
    }
}
