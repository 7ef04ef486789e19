package org.jpmxcfs.fuse.proxmox.objects;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** A file of each form, and random edits of it. */
public final class SampleFiles {
    public static final String VM = "nodes/node1/qemu-server/103.conf";
    public static final String CONTAINER = "nodes/node2/lxc/200.conf";

    public static final Map<String, String> TEXTS =
            new TreeMap<>(
                    Map.of(
                            VM,
                            """
                            #Datenbank f%C3%BCr den Shop%3A
                            #100%25 wichtig
                            cores: 2
                            memory:   4096
                            name: db
                            net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=7
                            parent: before
                            what is this
                            scsi0: local-lvm:vm-103-disk-0,size=32G

                            [PENDING]
                            cores: 4

                            [special:cloudinit]
                            name: old

                            [before]
                            #first try
                            memory: 512
                            snaptime: 1700000000
                            """,
                            CONTAINER,
                            """
                            hostname: dns
                            rootfs: local:200/vm-200-disk-0.raw,size=8G
                            lxc.cgroup2.devices.allow: c 10:200 rwm
                            lxc.mount.entry = /dev/net dev/net none bind
                            lxc.cgroup2.devices.allow: c 226:0 rwm

                            [pve:pending]
                            delete: swap
                            """,
                            "storage.cfg",
                            """
                            # by hand
                            dir:  local
                            \tpath /var/lib/vz
                                content vztmpl,iso,backup

                            # the big one
                            NFS: nas
                            \tserver 10.0.0.9
                            \tnodes node2,node1
                            \tdisable
                            """,
                            "mapping/pci.cfg",
                            """
                            gpu
                            \tmap id=10de:1,node=node1
                            \tmap id=10de:1,node=node2

                            """,
                            "user.cfg",
                            """
                            user:ann@pve:1:0:Ann:M%C3%BCller::::
                            token:ann@pve!ci:0:1::
                            user:ben@pve:1:0:

                            group:ops:ben@pve,ann@pve::

                            pool:prod:in use:103,200:nas:
                            # grants
                            acl:1:/vms/103:ann@pve,@ops:PVEAuditor,PVEVMUser:
                            acl:0:/:ben@pve:Administrator:
                            """,
                            "datacenter.cfg",
                            "keyboard: de\r\nmigration: secure,network=10.0.1.0/24\r\n",
                            "firewall/cluster.fw",
                            """
                            [OPTIONS]

                            enable: 1

                            [ALIASES]

                            office 10.1.0.0/16 # second floor

                            [IPSET admins] # may log in

                            10.0.0.5
                            !10.0.0.6

                            [RULES]

                            IN SSH(ACCEPT) -source +admins
                            # for the shop
                            IN ACCEPT -p tcp -dport 443
                            |IN DROP

                            [group web]

                            IN HTTP(ACCEPT)
                            """));

    private SampleFiles() {}

    public static ObjectFile read(String path) {
        return read(path, TEXTS.get(path));
    }

    public static ObjectFile read(String path, String text) {
        return ObjectFile.read(path, Optional.of(text.getBytes(StandardCharsets.UTF_8)))
                .orElseThrow();
    }

    public static String text(ObjectFile file) {
        return new String(file.content().orElseThrow(), StandardCharsets.UTF_8);
    }

    /**
     * A version of a sample with one object or setting changed. The guest of the file stays.
     *
     * @param sample has the kinds of objects and settings to choose from
     */
    public static ObjectFile edit(ObjectFile file, ObjectFile sample, Random random) {
        ConfigObject model = pick(List.copyOf(sample.objects().values()), random);
        ObjectKey key = random.nextInt(3) == 0 ? sibling(model.key()) : model.key();
        boolean isGuest = key.kind().isGuest() && key.section().isEmpty();
        if (file.find(key).isEmpty()) {
            return file.with(new ConfigObject(key, model.settings()));
        }
        if (!isGuest && random.nextInt(4) == 0) {
            return file.without(key);
        }
        String setting = pick(List.copyOf(model.settings().keySet()), random);
        Map<String, String> settings = new LinkedHashMap<>(file.objects().get(key).settings());
        if (random.nextInt(3) == 0 && !setting.equals(ConfigObject.TYPE)) {
            settings.remove(setting);
        } else {
            settings.put(setting, value(model, setting, random));
        }
        return file.with(new ConfigObject(key, settings));
    }

    private static ObjectKey sibling(ObjectKey key) {
        if (key.isSnapshot() || (key.kind().isFirewall() && !key.isImplicit())) {
            return key.withSection(key.section() + "2");
        }
        boolean isOnlyOne = key.kind().isGuest() || key.kind().isFirewall() || key.name().isEmpty();
        return isOnlyOne ? key : new ObjectKey(key.kind(), key.name() + "2");
    }

    private static String value(ConfigObject model, String setting, Random random) {
        String old = model.settings().get(setting);
        int number = random.nextInt(4);
        if (model.key().kind() == ObjectKind.PERMISSION) {
            return random.nextBoolean() ? ConfigObject.PROPAGATED : AccessForm.NOT_PROPAGATED;
        }
        if (setting.equals("expire")) {
            return Integer.toString(number);
        }
        String line = (setting.equals(ConfigObject.RAW_LINES) ? "lxc.raw: " : "line ") + number;
        return switch (ValueForm.of(model.key().kind(), setting)) {
            case SET, TAGS -> "item" + number + "," + old;
            case LINES, LINE_SET -> random.nextBoolean() ? line : old + "\n" + line;
            case TEXT, BOOLEAN, OPTIONS ->
                    setting.equals("comment") || setting.equals("description")
                            ? "Größe: " + number + " %41 $1 \\"
                            : old + "x" + number;
        };
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
