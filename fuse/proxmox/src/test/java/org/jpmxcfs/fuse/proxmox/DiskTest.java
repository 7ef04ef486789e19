package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    scsi0   | lvm:vm-100-disk-0,size=8G           | lvm:vm-100-disk-0
                    scsi0   | drbd:pm-0a1b2c3d_101,size=32G       | drbd:pm-0a1b2c3d_101
                    unused3 | local:103/appliance.qcow2           | local:103/appliance.qcow2
                    sata1   | size=8G,file=nas:0.0.1.scsi-36001   | nas:0.0.1.scsi-36001
                    rootfs  | volume=zfs:subvol-100-disk-0        | zfs:subvol-100-disk-0
                    ide2    | local:iso/debian.iso                |
                    ide2    | lvm:vm-100-cloudinit,media=cdrom    |
                    scsi1   | /dev/disk/by-id/usb-Flash_1-0:0     |
                    mp0     | /srv/data,mp=/a:b                   |
                    mp0     | lvm:8,mp=/data                      |
                    scsihw  | lvm:vm-100-disk-0                   |
                    scsi    | lvm:vm-100-disk-0                   |
                    rootfs0 | lvm:vm-100-disk-0                   |
                    usb0    | host=abcd:1234                      |
                    """)
    void shouldTakeAnyVolumeInTheSettingOfADiskThatIsNoCd(
            String setting, String value, String volume) {
        assertEquals(
                Optional.ofNullable(volume),
                Disk.of(setting, Optional.of(value)).map(Disk::volume));
    }
}
