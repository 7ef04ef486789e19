package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectedPathsTest {
    /** The files of a Proxmox node, and one of each kind that services keep. */
    @ParameterizedTest
    @CsvSource({
        "nodes/a/qemu-server, GUEST",
        "nodes/a/qemu-server/100.conf, GUEST",
        "nodes/a/lxc/101.conf.tmp.4711, GUEST",
        "priv, PROTECTED",
        "priv/lock/file-storage_cfg, PROTECTED",
        "priv/shadow.cfg, PROTECTED",
        "nodes/a/priv/pve-ssl.key, PROTECTED",
        "nodes/a/pve-ssl.key, PROTECTED",
        "nodes/a/pve-ssl.pem, PROTECTED",
        "pve-root-ca.pem, PROTECTED",
        "pve-www.key, PROTECTED",
        "authkey.pub, PROTECTED",
        "authkey.pub.old, PROTECTED",
        "nodes/a/ssh_known_hosts, PROTECTED",
        "ha/manager_status, PROTECTED",
        "ha/crm_commands, PROTECTED",
        "nodes/a/lrm_status, PROTECTED",
        "nodes/a/lrm_status.tmp.4711, PROTECTED",
        "replication.cfg, PROTECTED",
        "sdn/pve-ipam-state.json, PROTECTED",
        "sdn/mac-cache.json, PROTECTED",
        "sdn/.lock, PROTECTED",
        "private.cfg, FREE",
        "storage.cfg, FREE",
        "corosync.conf, FREE",
        "datacenter.cfg, FREE",
        "user.cfg, FREE",
        "firewall, FREE",
        "firewall/cluster.fw, FREE",
        "firewall/100.fw, FREE",
        "sdn/zones.cfg, FREE",
        "sdn/.running-config, FREE",
        "ha/resources.cfg, FREE",
        "nodes/a, FREE",
        "nodes/a/host.fw, FREE"
    })
    void shouldKnowWhatMayBeSetToAnEarlierContent(String path, String expected) {
        String found =
                ProtectedPaths.isOfGuests(path)
                        ? "GUEST"
                        : ProtectedPaths.isKeyLockOrState(path) ? "PROTECTED" : "FREE";
        assertEquals(expected, found);
    }
}
