package org.jpmxcfs.fuse.proxmox.objects;

import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.CONTAINER;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.VM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the tables a {@code ~} separates lines. */
class SpellingTest {
    private static final Map<String, String> PATHS =
            Map.of("vm", VM, "ct", CONTAINER, "fw", "firewall/cluster.fw");

    @ParameterizedTest
    @CsvSource(
            delimiter = '^',
            textBlock =
                    """
                    vm ^ onboot: yes~acpi: Off ^ acpi: 0~onboot: 1
                    vm ^ cdrom: local:iso/a.iso,media=cdrom ^ ide2: local:iso/a.iso,media=cdrom
                    vm ^ scsi0: ssd=on,size=32768M,file=a:b,discard=on ^ scsi0: a:b,discard=on,size=32G,ssd=1
                    vm ^ sata0: a:b,size=1572864K ^ sata0: a:b,size=1536M
                    vm ^ net0: e1000,tag=7,firewall=on ^ net0: e1000,tag=7,firewall=1
                    vm ^ #a~#~#b~# ~# ^ #a~#~#b
                    vm ^ tags: prod,db db ^ tags: db;prod
                    ct ^ mp0: a:b,mp=/my data,backup=yes ^ mp0: a:b,mp=/my data,backup=1
                    ct ^ lxc.cap.drop =~cores: 1~lxc.a = b ^ cores: 1~lxc.cap.drop:~lxc.a: b
                    fw ^ [rules]~in ssh(ACCEPT)  --log info -i eth0#ours ^ [RULES]~IN SSH(ACCEPT) -i eth0 -log info # ours
                    fw ^ [group a1]~|out DROP -dport 1 -proto tcp -source ::1 ^ [group a1]~|OUT DROP -source ::1 -p tcp -dport 1
                    fw ^ [ipset a1] #1%41~::1/128~! 10.0.0.2/32#x~::/32 ^ [IPSET a1] # 1%41~!10.0.0.2 # x~::/32~::1
                    fw ^ [ALIASES]~nas 10.0.0.5/32   #big ^ [ALIASES]~nas 10.0.0.5 # big
                    fw ^ [OPTIONS]~Policy_In:drop ^ [OPTIONS]~policy_in: DROP
                    datacenter.cfg ^ migration: network=10.0.0.0/8,type=secure ^ migration: secure,network=10.0.0.0/8
                    datacenter.cfg ^ next-id: upper=9,lower=1~registered-tags: b;a ^ next-id: lower=1,upper=9~registered-tags: a;b
                    datacenter.cfg ^ next-id: unique=yes,enforce=on ^ next-id: enforce=1,unique=1
                    datacenter.cfg ^ token-policy: require-expiry=on,max-lifetime=9 ^ token-policy: max-lifetime=9,require-expiry=1
                    storage.cfg ^ dir: a1~ disable~ content iso,backup ^ dir: a1~ content backup,iso~ disable 1
                    storage.cfg ^ lvm: a1~ on-volume-remove discard=on ^ lvm: a1~ on-volume-remove discard=1
                    jobs.cfg ^ vzdump: j~ fleecing storage=s,enabled=yes ^ vzdump: j~ fleecing 1,storage=s
                    notifications.cfg ^ matcher: m~ target b~ target a~ disable 1 ^ matcher: m~ disable true~ target a~ target b
                    user.cfg ^ acl::vms//100/:a@pve:R1 ^ acl:0:/vms/100:a@pve:R1:
                    """)
    void shouldSeeNoChangeInWhatProxmoxRespells(String file, String typed, String saved) {
        assertEquals(List.of(), read(file, typed).changesTo(read(file, saved)));
        assertNotEquals(Map.of(), read(file, saved).objects());
        // The values are spelled as Proxmox has saved them. That of a role is in no line.
        read(file, typed).objects().values().stream()
                .filter(object -> object.key().kind() != ObjectKind.PERMISSION)
                .flatMap(object -> object.settings().values().stream())
                .flatMap(String::lines)
                .forEach(line -> assertTrue(saved.contains(line), line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '^',
            textBlock =
                    """
                    vm ^ boot: order=scsi0;net0 ^ boot: order=net0;scsi0
                    vm ^ scsi0: a:b,discard=on ^ scsi0: a:b,discard=1
                    vm ^ name: on ^ name: 1
                    vm ^ scsi0: a:b,ssd=0,ssd=1 ^ scsi0: a:b,ssd=1,ssd=0
                    ct ^ lxc.devices.deny: a~lxc.devices.allow: c ^ lxc.devices.allow: c~lxc.devices.deny: a
                    fw ^ [RULES]~IN DROP~IN ACCEPT ^ [RULES]~IN ACCEPT~IN DROP
                    fw ^ [RULES]~IN DROP -p  tcp ^ [RULES]~IN DROP -p tcp
                    fw ^ [IPSET a1]~fd00::/32 ^ [IPSET a1]~fd00::
                    user.cfg ^ acl:1:/vms/100,/vms/101:a@pve:R1: ^ acl:1:/vms/100:a@pve:R1:~acl:1:/vms/101:a@pve:R1:
                    """)
    void shouldSeeAChangeWhereProxmoxReadsSomethingElse(String file, String one, String other) {
        assertNotEquals(List.of(), read(file, one).changesTo(read(file, other)));
    }

    private static ObjectFile read(String file, String lines) {
        return SampleFiles.read(PATHS.getOrDefault(file, file), lines.replace('~', '\n') + "\n");
    }
}
