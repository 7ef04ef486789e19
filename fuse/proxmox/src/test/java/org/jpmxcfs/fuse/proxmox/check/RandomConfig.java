package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/** Random changes of a small cluster, whose files name each other by few names. */
final class RandomConfig {
    /** Stands for one of its alternatives. */
    private static final Pattern CHOICE = Pattern.compile("<([^>]*)>");

    private static final String ID = "<100|101|102|103>";
    private static final String NODE = "<a|b|c>";
    private static final String STORAGE = "<s1|s2|s3>";
    private static final String RULES =
            "[RULES]\nIN ACCEPT -source <office|+admins|10.0.0.1>\n<GROUP web|IN DROP|IN DROP -p icmp -dport 03>\n";

    private static final List<String> OF_GUEST =
            List.of(
                    "memory: <512|1024>\n<|||||what|memory: 1>\n",
                    "name: <web|db|db|pi>\n",
                    "meta: uid=aaaaabbbbbcccccdddd<a|b|c|d|e|f>\n",
                    "net0: virtio=BC:24:11:00:00:0<1|2|3|4|5|6>,bridge=vmbr0\n",
                    "smbios1: uuid=11111111-2222-4333-8444-55555555555<1|2|3|4|5|6>\n",
                    "scsi0: " + STORAGE + ":vm-" + ID + "-disk-0<|,replicate=0>\n",
                    "scsi1: </dev/disk/by-id/x|/dev/disk/by-id/y|none,media=cdrom>\n",
                    "<hostpci0: mapping=gpu|usb0: mapping=key|virtiofs0: share|cpu: custom-own>\n");

    private static final Map<String, String> OTHERS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(
                                    "storage.cfg",
                                    ("<zfspool|nfs>: "
                                                    + STORAGE
                                                    + "\n<\tnodes a|\tnodes c|\tcontent iso|#>\n\n")
                                            .repeat(2)),
                            Map.entry(
                                    "user.cfg",
                                    "pool:<web|db>::"
                                            + ID
                                            + ":"
                                            + STORAGE
                                            + ":\nacl:1:/vms/"
                                            + ID
                                            + ":root@pam:NoAccess:\n"),
                            Map.entry(
                                    "jobs.cfg",
                                    "vzdump: j\n\t<all 1|pool web|vmid 101|node c>\n<||\tvmid 102>\n\nvzdump: k\n\tstorage "
                                            + STORAGE),
                            Map.entry("virtual-guest/cpu-models.conf", "cpu-model: <own|other>\n"),
                            Map.entry("sdn/zones.cfg", "simple: z\n<|\tipam pve|\tipam pve>\n"),
                            Map.entry("sdn/subnets.cfg", "subnet: z-10.<1|2>.0.0-24\n"),
                            Map.entry(
                                    "sdn/pve-ipam-state.json",
                                    "{\"zones\":{\"z\":{\"subnets\":{\"10.<1|2>.0.0/24\":{}}}}}"),
                            Map.entry(
                                    "vzdump.cron",
                                    "0 1 * * * root vzdump " + ID + " --node " + NODE),
                            Map.entry(
                                    "ha/resources.cfg",
                                    ("vm: " + ID + "\n<|\tgroup g>\n\n").repeat(3)),
                            Map.entry(
                                    "ha/groups.cfg", "group: g\n\tnodes <a|a,b>\n\trestricted 1\n"),
                            Map.entry(
                                    "ha/rules.cfg",
                                    "node-affinity: r\n\tresources vm:"
                                            + ID
                                            + "\n\tnodes a\n\tstrict <0|1>\n"),
                            Map.entry("replication.cfg", "local: " + ID + "-0\n\ttarget " + NODE),
                            Map.entry("mapping/pci.cfg", "gpu\n\tmap id=1:2,node=" + NODE),
                            Map.entry("mapping/usb.cfg", "<key|other>\n\tmap node=" + NODE),
                            Map.entry("mapping/directory.cfg", "<share|other>\n\tmap node=a\n"),
                            Map.entry(
                                    "firewall/cluster.fw",
                                    "[ALIASES]\n<office|home> 10.1.0.0/16\n[IPSET <admins|all>]\n[group <web|db>]\n"),
                            Map.entry("firewall/100.fw", RULES),
                            Map.entry("nodes/b/host.fw", RULES),
                            Map.entry("sdn/firewall/net.fw", "[RULES]\nGROUP web\n"),
                            Map.entry("nodes/c/lrm_status", "{}"),
                            Map.entry("nodes/d/priv/key", "secret"),
                            Map.entry(CorosyncConf.PATH, conf())));

    private final Random random;

    RandomConfig(Random random) {
        this.random = random;
    }

    private static String conf() {
        return ("totem {;cluster_name: c;config_version: 1;};nodelist {;"
                        + "node {;name: a;nodeid: 1;ring0_addr: 10.0.0.1;};"
                        + "node {;name: <b|c>;nodeid: 2;ring0_addr: 10.0.0.2;};};")
                .replace(';', '\n');
    }

    /** New contents for a few files of a tree; empty for those that are deleted. */
    Map<String, Optional<byte[]>> changesOf(SortedMap<String, byte[]> tree)
            throws CorosyncException {
        Map<String, Optional<byte[]>> changes = new TreeMap<>();
        if (random.nextBoolean()) {
            changeGuest(tree, changes);
        }
        while (changes.isEmpty() || random.nextInt(5) == 0) {
            String path = pick(List.copyOf(OTHERS.keySet()));
            byte[] content = Names.toBytes(expanded(OTHERS.get(path)));
            if (path.equals(CorosyncConf.PATH) && random.nextBoolean()) {
                Member witness = new Member(9, "pi", "10.0.0.9", 5410, true, Member.Kind.WITNESS);
                content = CorosyncConf.parse(content).withNode(witness).toBytes();
            }
            changes.put(path, random.nextInt(5) == 0 ? Optional.empty() : Optional.of(content));
        }
        return changes;
    }

    /** Creates, edits, migrates or destroys a guest. */
    private void changeGuest(
            SortedMap<String, byte[]> tree, Map<String, Optional<byte[]>> changes) {
        String name = "/qemu-server/" + expanded(ID) + ".conf";
        String next = "nodes/" + expanded(NODE) + name;
        Optional<String> present =
                tree.keySet().stream().filter(it -> it.endsWith(name)).findFirst();
        List<String> parts = new ArrayList<>(OF_GUEST.stream().map(this::expanded).toList());
        if (present.isEmpty()) {
            changes.put(next, Optional.of(Names.toBytes(String.join("#\n", parts))));
            return;
        }
        byte[] content = tree.get(present.get());
        switch (random.nextInt(8)) {
            case 0 -> changes.put(present.get(), Optional.empty());
            case 1 -> {
                changes.put(present.get(), Optional.empty());
                changes.put(next, Optional.of(content));
            }
            default -> {
                String[] edited = Names.ofBytes(content).split("#\n", -1);
                int index = random.nextInt(edited.length);
                edited[index] = parts.get(index);
                changes.put(present.get(), Optional.of(Names.toBytes(String.join("#\n", edited))));
            }
        }
    }

    private String expanded(String form) {
        return CHOICE.matcher(form)
                .replaceAll(it ->
                        Matcher.quoteReplacement(pick(List.of(it.group(1).split("\\|", -1)))));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
