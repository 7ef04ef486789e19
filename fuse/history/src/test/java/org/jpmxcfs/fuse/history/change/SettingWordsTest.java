package org.jpmxcfs.fuse.history.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingWordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    VM | '' | onboot | 1 | | onboot 1 -> default (0)
                    VM | '' | kvm | 0 | | kvm 0 -> default
                    VM | '' | bios | ovmf | | bios ovmf -> default
                    VM | '' | serial0 | socket | | serial0 removed (was socket)
                    VM | '' | new-option | 1 | | new-option removed (was 1)
                    VM | pending | onboot | 1 | | onboot removed (was 1)
                    VM | '' | net0 | e1000,firewall=1,tag=2 | e1000 | net0 firewall 1 -> default (0) and tag removed (was 2)
                    VM | '' | scsi0 | a:b,backup=0 | a:b | scsi0 backup 0 -> default (1)
                    VM | '' | scsi0 | a:b,replicate=0 | a:b | scsi0 replicate 0 -> default
                    VM | '' | vga | qxl,memory=32 | memory=32 | vga qxl,memory=32 -> memory=32
                    CONTAINER | '' | mp0 | a:b,backup=1 | a:b | mp0 backup 1 -> default (0)
                    JOB | '' | enabled | 0 | | enabled 0 -> default (1)
                    VNET | '' | tag | 5 | | tag removed (was 5)
                    STORAGE | '' | nodes | a | | nodes a -> default (all)
                    STORAGE | '' | nodes | | a | nodes set to a
                    STORAGE | '' | nodes | a,b | a | nodes -b
                    CLUSTER_FIREWALL | options | enable | 1 | | enable 1 -> default (0)
                    CLUSTER_FIREWALL | aliases | enable | ::1 | | enable removed (was ::1)
                    """)
    void shouldNameADefaultOnlyWhereOneAppliesAndItsValueOnlyIfCertain(
            ObjectKind kind,
            String section,
            String name,
            String before,
            String after,
            String words) {
        SettingChange change =
                new SettingChange(
                        name,
                        ValueForm.of(kind, name),
                        Optional.ofNullable(before),
                        Optional.ofNullable(after));

        assertEquals(words, SettingWords.of(new ObjectKey(kind, "100", section), change));
    }
}
