package org.jpmxcfs.fuse.history.undo.reversal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value before a change, after it and at present. */
class SettingReversalTest {
    @ParameterizedTest(name = "{1}: {3}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    VM | tags | web | bad;web | bad;prod;web | prod;web
                    VM | net0 | virtio=MAC,bridge=b | virtio=MAC,bridge=b,tag=9 | virtio=MAC,bridge=b,firewall=1,tag=9 | virtio=MAC,bridge=b,firewall=1
                    VM | net0 | virtio=MAC,bridge=b | e1000=MAC,bridge=b | e1000=MAC,bridge=c | virtio=MAC,bridge=c
                    VM | scsi0 | s:d,cache=none,size=1G | s:d,size=1G | s:d,size=2G | s:d,cache=none,size=2G
                    VM | agent | 0 | 1 | 1,type=isa | 0,type=isa
                    VM | cpu | cputype=kvm64 | host | host,flags=+aes | cputype=kvm64,flags=+aes
                    CONTAINER | net0 | name=e,gw=g,ip=a | name=e,ip=dhcp | name=e,hwaddr=MAC,ip=dhcp | name=e,gw=g,hwaddr=MAC,ip=a
                    DATACENTER | migration | secure | insecure | insecure,network=n | secure,network=n
                    HA_RULE | nodes | a:2,b | a:5,b | a:5,b:1 | a:2,b:1
                    """)
    void shouldKeepWhatLaterChangesDidToOtherItems(
            ObjectKind kind, String name, String before, String after, String now, String wanted)
            throws ConflictException {
        assertEquals(value(wanted), reversed(kind, name, before, after, now));
    }

    @ParameterizedTest(name = "{1}: {4}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    VM | net0 | virtio=MAC,tag=1 | virtio=MAC,tag=2 | virtio=MAC,tag=3
                    VM | net0 | virtio=MAC | e1000=MAC | rtl8139=MAC
                    VM | net0 | | virtio=MAC | virtio=MAC,tag=3
                    VM | scsi0 | s:d,size=1G | t:d,size=1G | t:d,size=2G
                    VM | hostpci0 | mapping=a,pcie=1 | mapping=a | mapping=b
                    VM | ipconfig0 | gw=g,ip=a | ip=a | ip=dhcp
                    VM | args | -a b=1,c=1 | -a b=2,c=1 | -a b=2,c=2
                    JOB | prune-backups | keep-daily=1,keep-last=1 | keep-last=1 | keep-all=1
                    JOB | vmid | 100 | 100,101 | 101
                    HA_RULE | nodes | a:5,b | a:1,b | a:3,b
                    HA_RULE | nodes | a:2,b:1 | a:2 | a:2,b:9
                    CLUSTER_FIREWALL | members | 192.0.2.1 | | !192.0.2.1 # spam
                    """)
    void shouldRefuseAnItemThatWasChangedAgain(
            ObjectKind kind, String name, String before, String after, String now) {
        ConflictException conflict =
                assertThrows(
                        ConflictException.class, () -> reversed(kind, name, before, after, now));

        assertEquals(Optional.of(name), conflict.setting());
    }

    private static Optional<String> reversed(
            ObjectKind kind, String name, String before, String after, String now)
            throws ConflictException {
        SettingChange change =
                new SettingChange(name, ValueForm.of(kind, name), value(before), value(after));
        return SettingReversal.of(new ObjectKey(kind, "100"), change, value(now));
    }

    private static Optional<String> value(String text) {
        return Optional.ofNullable(text).map(it -> it.replace("MAC", "BC:24:11:00:04:00"));
    }
}
