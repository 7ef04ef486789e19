package org.jpmxcfs.fuse.cluster.separation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.HaState;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/** Collects the reasons not to separate, remove or rename a node; most are in a tree. */
public record Obstacles(SharedFiles tree, List<Obstacle> list) {
    public Obstacles(SharedFiles tree) {
        this(tree, new ArrayList<>());
    }

    /** Adds one that must be removed. */
    public void add(String text) {
        list.add(new Obstacle(Optional.empty(), text));
    }

    void add(Risk risk, String text) {
        list.add(new Obstacle(Optional.of(risk), text));
    }

    /** A quorum device, which {@code pvecm} removes only while all nodes are online. */
    void addQuorumDevice() throws IOException {
        Optional<byte[]> conf = tree.read(CorosyncConf.PATH);
        try {
            if (conf.isPresent() && ConfiguredCluster.votes(conf.get()).hasDevice()) {
                add(
                        Risk.QDEVICE,
                        "the cluster has a QDevice, whose votes depend on the number of nodes: run 'pvecm qdevice remove' while all nodes are online, and set it up again afterwards");
            }
        } catch (CorosyncException unreadable) {
            // Then Corosync does not use it either.
        }
    }

    /** Guests that HA would start on another node as soon as it does not see them any more. */
    public void addManaged(List<GuestPath> guests) throws IOException {
        if (HaState.isDisarmed(tree)) {
            return;
        }
        SectionFile resources = SectionFile.of("ha/resources.cfg", tree.read("ha/resources.cfg"));
        List<String> managed = new ArrayList<>();
        for (GuestPath guest : guests) {
            Optional<Section> resource = resources.find(Long.toString(guest.id()));
            if (resource.filter(one -> !one.has("state", "ignored")).isPresent()) {
                managed.add(guest.type().haType() + ":" + guest.id());
            }
        }
        if (!managed.isEmpty()) {
            add(
                    Risk.HA_GUESTS,
                    "HA manages %s, and starts them elsewhere when their node disappears: run 'ha-manager set ID --state ignored' for each of them"
                            .formatted(String.join(", ", managed)));
        }
    }

    /** Guests on which a task works, such as a migration. */
    public void addLocked(List<GuestPath> guests) throws IOException {
        for (GuestPath guest : guests) {
            Optional<byte[]> config = tree.read(guest.toString());
            Optional<String> lock = config.map(GuestDefinition::of).flatMap(GuestDefinition::lock);
            if (lock.isPresent()) {
                add(
                        "guest %d is locked (%s): wait for the end of that task; if it has failed, run '%s unlock %1$d'"
                                .formatted(
                                        guest.id(),
                                        Printable.line(lock.get()),
                                        guest.type().command()));
            }
        }
    }

    /** Storages that this node and others can use. */
    void addSharedStorages(String node) throws IOException {
        List<String> shared = new ArrayList<>();
        for (Section storage : SectionFile.of("storage.cfg", tree.read("storage.cfg")).sections()) {
            if (StorageTypes.isShared(storage)
                    && !StorageTypes.isSet(storage, "disable")
                    && storage.allows("nodes", node)) {
                shared.add(Printable.line(storage.id()));
            }
        }
        if (tree.kind("ceph.conf") == Kind.FILE) {
            shared.add("Ceph (ceph.conf)");
        }
        if (!shared.isEmpty()) {
            add(
                    Risk.SHARED_STORAGE,
                    "two clusters must not use one storage, and %s uses %s: move its guests' disks to a local storage, then remove %1$s from 'nodes' of these storages"
                            .formatted(node, String.join(", ", shared)));
        }
    }
}
