package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * The tree of a cluster with 8 nodes and 60 guests, which uses each file that Proxmox VE 9 watches
 * and everything that can name a node or a guest. The name of a node, and the id of a guest, are
 * part of no other text.
 */
public final class ProxmoxCluster {
    /** The names of the nodes. */
    public static final List<String> NODES =
            List.of(
                    "berlin", "bremen", "dresden", "essen", "hamburg", "kassel", "leipzig",
                    "munich");

    private static final int GUESTS = 60;
    private static final int FIRST = 7001;

    private ProxmoxCluster() {}

    /** The ids of the guests of a node. */
    public static List<String> guests(String node) {
        return IntStream.range(0, GUESTS)
                .filter(i -> NODES.get(i % NODES.size()).equals(node))
                .mapToObj(i -> Integer.toString(FIRST + i))
                .toList();
    }

    /** Each file by its path. */
    public static Map<String, String> files() throws CorosyncException {
        Map<String, String> files = new TreeMap<>();
        files.put("corosync.conf", corosync());
        NODES.forEach(node -> addNode(node, files));
        addGuestFiles(files);
        addNetworks(files);
        addPermissions(files);
        files.put(
                "storage.cfg",
                """
                dir: local
                \tpath /var/lib/vz
                \tcontent iso,vztmpl,backup

                lvmthin: local-lvm
                \tthinpool data
                \tvgname pve
                \tcontent rootdir,images

                zfspool: fast
                \tpool fast
                \tcontent images
                \tnodes berlin,hamburg

                pbs: backups
                \tdatastore main
                \tserver 10.0.9.9
                \tcontent backup

                dir: scratch
                \tpath /scratch
                \tcontent images
                \tnodes hamburg
                """);
        files.put("datacenter.cfg", "keyboard: de\nmigration: secure\nnext-id: lower=7000\n");
        files.put("domains.cfg", "pam: pam\n\tcomment Linux\n\npve: pve\n\tcomment Proxmox VE\n");
        files.put("status.cfg", "influxdb: metrics\n\tserver 10.0.9.8\n\tport 8089\n");
        files.put("vzdump.conf", "");
        files.put(
                "vzdump.cron",
                """
                # cluster wide vzdump cron schedule
                PATH="/usr/sbin:/usr/bin:/sbin:/bin"

                0 2 * * 6           root vzdump --node hamburg --all 1 --storage backups --quiet 1
                0 3 * * 6           root vzdump 7001 7005 7009 --storage backups --quiet 1
                0 4 * * 6           root vzdump --all 1 --exclude 7005,7006 --storage backups
                """);
        files.put(
                "notifications.cfg",
                """
                sendmail: mail-to-root
                \tmailto-user root@pam

                matcher: of-one-host
                \tmatch-field exact:hostname=hamburg
                \ttarget mail-to-root

                matcher: errors
                \tmatch-severity error
                \ttarget mail-to-root
                """);
        files.put("virtual-guest/cpu-models.conf", "cpu-model: avx\n\tflags +avx\n");
        return files;
    }

    private static String corosync() throws CorosyncException {
        CorosyncConf conf = CorosyncConf.fresh("home", member(0));
        for (int i = 1; i < NODES.size(); i++) {
            conf = conf.withNode(member(i));
        }
        return new String(conf.toBytes());
    }

    private static Member member(int i) {
        return new Member(i + 1, NODES.get(i), "10.0.0." + (i + 1), 5410, true);
    }

    private static void addNode(String node, Map<String, String> files) {
        String directory = "nodes/" + node + "/";
        files.put(directory + "config", "description: a node\n");
        files.put(directory + "host.fw", "[OPTIONS]\nenable: 1\n");
        files.put(directory + "pve-ssl.key", "key");
        files.put(directory + "pve-ssl.pem", "certificate for " + node);
        files.put(directory + "lrm_status", "{\"mode\":\"active\"}");
    }

    private static void addGuestFiles(Map<String, String> files) {
        for (int i = 0; i < GUESTS; i++) {
            int id = FIRST + i;
            String node = "nodes/" + NODES.get(i % NODES.size());
            String card = "BC:24:11:00:AA:%02X".formatted(i);
            if (i % 3 == 2) {
                files.put(
                        "%s/lxc/%d.conf".formatted(node, id),
                        """
                        hostname: container-%c%c
                        net0: name=eth0,bridge=vmbr0,hwaddr=%s
                        rootfs: local-lvm:vm-%d-disk-0,size=8G
                        """
                                .formatted('a' + i / 26, 'a' + i % 26, card, id));
            } else {
                files.put(
                        "%s/qemu-server/%d.conf".formatted(node, id),
                        """
                        name: machine-%c%c
                        net0: virtio=%s,bridge=vmbr0
                        scsi0: local-lvm:vm-%d-disk-0,size=32G
                        smbios1: uuid=00000000-aaaa-4000-8000-0000000000%02x
                        """
                                .formatted('a' + i / 26, 'a' + i % 26, card, id, i));
            }
            files.put("firewall/%d.fw".formatted(id), "[OPTIONS]\nenable: 1\n");
        }
        files.put("firewall/cluster.fw", "[OPTIONS]\nenable: 0\n\n[RULES]\n\nIN SSH(ACCEPT)\n");
        files.put(
                "ha/resources.cfg",
                "vm: 7001\n\tstate started\n\nvm: 7005\n\tgroup south\n\tstate ignored\n\n"
                        + "ct: 7003\n\tstate started\n");
        files.put("ha/groups.cfg", "group: south\n\tnodes hamburg:2,munich:1\n\trestricted 1\n");
        files.put(
                "ha/rules.cfg",
                """
                node-affinity: prefer
                \tnodes berlin:2,hamburg:1
                \tresources vm:7001,vm:7005

                resource-affinity: apart
                \taffinity negative
                \tresources vm:7001,vm:7005,ct:7003
                """);
        files.put(
                "ha/fence.cfg",
                "device power:1 fence_apc ip=10.0.9.7\n"
                        + "connect power:1 node=berlin plug=1\nconnect power:1 node=hamburg plug=2\n");
        files.put(
                "replication.cfg",
                "local: 7001-0\n\ttarget hamburg\n\nlocal: 7005-0\n\ttarget berlin\n\n"
                        + "local: 7002-0\n\ttarget munich\n\tsource bremen\n");
        files.put(
                "jobs.cfg",
                """
                vzdump: backup-all
                \tall 1
                \texclude 7005,7006
                \tschedule sun 01:00
                \tstorage backups

                vzdump: backup-some
                \tschedule 21:00
                \tstorage backups
                \tvmid 7001,7005,7013

                vzdump: backup-host
                \tall 1
                \tnode hamburg
                \tschedule 22:00
                \tstorage backups
                """);
        files.put(
                "mapping/pci.cfg",
                """
                gpu
                \tmap id=10de:2204,iommugroup=1,node=berlin,path=0000:01:00.0
                \tmap id=10de:2204,iommugroup=1,node=hamburg,path=0000:02:00.0
                """);
        files.put("mapping/usb.cfg", "dongle\n\tmap id=1234:5678,node=hamburg\n");
        files.put("mapping/directory.cfg", "share\n\tmap node=berlin,path=/srv/share\n");
    }

    private static void addNetworks(Map<String, String> files) {
        files.put(
                "sdn/zones.cfg",
                """
                vlan: lan
                \tbridge vmbr0
                \tnodes berlin,hamburg

                evpn: wide
                \tcontroller evpn
                \texitnodes hamburg,munich
                \texitnodes-primary hamburg
                \tvrf-vxlan 100

                simple: alone
                \tnodes hamburg
                """);
        files.put(
                "sdn/vnets.cfg",
                "vnet: office\n\tzone lan\n\ttag 5\n\nvnet: lonely\n\tzone alone\n");
        files.put(
                "sdn/subnets.cfg",
                "subnet: alone-10.9.0.0-24\n\tvnet lonely\n\tgateway 10.9.0.1\n");
        files.put(
                "sdn/controllers.cfg",
                "evpn: evpn\n\tasn 65000\n\tpeers 10.0.0.1,10.0.0.2\n\n"
                        + "bgp: border\n\tasn 65000\n\tnode hamburg\n\tpeers 10.0.0.254\n");
        files.put(
                "sdn/fabrics.cfg",
                """
                wireguard_fabric: mesh
                \tpersistent_keepalive 25

                wireguard_node: mesh_berlin
                \tinterfaces name=wg0,listen_port=51820
                \tpeers type=internal,node=hamburg,node_iface=wg0
                \tpeers type=internal,node=munich,node_iface=wg0

                wireguard_node: mesh_hamburg
                \tinterfaces name=wg0,listen_port=51820
                \tpeers type=internal,node=berlin,node_iface=wg0
                """);
        files.put(
                "priv/wg-keys.cfg",
                "node: berlin\n\tinterfaces name=wg0,private_key=A\n\n"
                        + "node: hamburg\n\tinterfaces name=wg0,private_key=B\n");
        files.put(
                "sdn/.running-config",
                "{\"version\":3,\"zones\":{\"ids\":{\"lan\":{\"type\":\"vlan\",\"nodes\":{\"berlin\":1,"
                        + "\"hamburg\":1},\"bridge\":\"vmbr0\"},\"alone\":{\"type\":\"simple\",\"nodes\":"
                        + "{\"hamburg\":1}}}},\"vnets\":{\"ids\":{\"office\":{\"type\":\"vnet\",\"zone\":"
                        + "\"lan\",\"tag\":5}}},\"controllers\":{\"ids\":{\"border\":{\"type\":\"bgp\","
                        + "\"node\":\"hamburg\"}}},\"fabrics\":{\"ids\":{\"mesh_berlin\":{\"type\":"
                        + "\"wireguard_node\",\"peers\":[\"type=internal,node=hamburg\","
                        + "\"type=internal,node=munich\"]}}}}");
        files.put(
                "sdn/pve-ipam-state.json",
                "{\"zones\":{\"lan\":{\"subnets\":{\"10.8.0.0/24\":{\"ips\":{"
                        + "\"10.8.0.1\":{\"gateway\":1},\"10.8.0.5\":{\"vmid\":\"7005\",\"mac\":"
                        + "\"BC:24:11:00:AA:04\"},\"10.8.0.2\":{\"vmid\":\"7002\"}}}}}}}");
        files.put(
                "sdn/mac-cache.json",
                "{\"macs\":{\"BC:24:11:00:AA:04\":{\"ip4\":\"10.8.0.5\"},"
                        + "\"BC:24:11:00:AA:01\":{\"ip4\":\"10.8.0.2\"}}}");
        files.put("sdn/ipams.cfg", "pve: pve\n");
        files.put("sdn/dns.cfg", "");
        files.put("sdn/prefix-lists.cfg", "");
        files.put("sdn/route-maps.cfg", "");
    }

    private static void addPermissions(Map<String, String> files) {
        files.put(
                "user.cfg",
                """
                user:root@pam:1:0:::root@example.com::
                user:anna@pve:1:0:::::
                group:ops:anna@pve:Operators:

                pool:web:Web servers:7001,7013:local-lvm,scratch:
                pool:lab::7005::

                role:Starter:VM.PowerMgmt:

                acl:1:/:@ops:PVEAuditor:
                acl:1:/nodes/hamburg:anna@pve:PVEAdmin:
                acl:1:/vms/7005:anna@pve:PVEVMUser:
                acl:1:/storage/scratch:anna@pve:PVEDatastoreUser:
                """);
        List<String> keys = new ArrayList<>();
        List<String> hosts = new ArrayList<>();
        for (int i = 0; i < NODES.size(); i++) {
            String name = NODES.get(i);
            keys.add("ssh-rsa AAAA%d root@%s".formatted(i, name));
            hosts.add("%s ssh-rsa BBBB%d".formatted(name, i));
            hosts.add("10.0.0.%d ssh-rsa BBBB%d".formatted(i + 1, i));
        }
        keys.add("ssh-ed25519 CCCC anna");
        files.put("priv/authorized_keys", lines(keys));
        files.put("priv/known_hosts", lines(hosts));
        files.put("priv/shadow.cfg", "anna:secret:\n");
        files.put("priv/tfa.cfg", "{}");
        files.put("priv/token.cfg", "");
        files.put("priv/notifications.cfg", "");
    }

    private static String lines(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
