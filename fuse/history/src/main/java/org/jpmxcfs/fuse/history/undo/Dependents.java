package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds what still needs an object of the cluster, although {@code check} is silent. */
final class Dependents {
    private final Draft draft;
    private final List<String> findings = new ArrayList<>();

    private Dependents(Draft draft) {
        this.draft = draft;
    }

    /** A finding for each dependent of what an action of a draft takes away. */
    static List<String> of(Draft draft, RestorationPlan.Action action) throws IOException {
        Dependents dependents = new Dependents(draft);
        for (ObjectChange change :
                ObjectFile.changes(action.path(), action.present(), action.wanted())) {
            ObjectKey key = change.key();
            if (change.effect() == Effect.REMOVED && !key.isBuiltIn()) {
                dependents.addRemoval(key);
            } else if (change.effect() == Effect.CHANGED
                    && key.kind() == ObjectKind.ZONE
                    && change.setting("ipam").isPresent()) {
                dependents.addSubnets(key);
            }
        }
        return dependents.findings;
    }

    private void addRemoval(ObjectKey key) throws IOException {
        addSecrets(key);
        switch (key.kind()) {
            case POOL -> addNestedPools(key);
            case REALM -> addUsers(key);
            case VNET -> addConnectedGuests(key);
            default -> {}
        }
    }

    private void addSecrets(ObjectKey owner) throws IOException {
        for (String path : SecretOwners.pathsOf(owner)) {
            if (SecretOwners.in(path, draft.content(path)).contains(owner)) {
                add(
                        new ObjectKey(ObjectKind.FILE, Names.toText(path)),
                        "its secret would go to the next",
                        owner);
            }
        }
    }

    /** Proxmox keeps a pool for as long as one is nested in it. */
    private void addNestedPools(ObjectKey pool) throws IOException {
        objects(UserFile.PATH, ObjectKind.POOL)
                .filter(other -> other.name().startsWith(pool.name() + "/"))
                .forEach(other -> add(other, "it is nested in", pool));
    }

    private void addUsers(ObjectKey realm) throws IOException {
        objects(UserFile.PATH, ObjectKind.USER)
                .filter(user -> user.name().endsWith("@" + realm.name()))
                .forEach(user -> add(user, "it logs in through", realm));
    }

    /** Proxmox cannot move addresses from one IPAM to another. */
    private void addSubnets(ObjectKey zone) throws IOException {
        objects(Subnet.PATH, ObjectKind.SUBNET)
                .filter(
                        key ->
                                Subnet.of(key.name())
                                        .filter(subnet -> subnet.zone().equals(zone.name()))
                                        .isPresent())
                .forEach(subnet -> add(subnet, "it depends on the ipam of", zone));
    }

    /** To {@code check}, the name of a removed VNet could be that of any bridge. */
    private void addConnectedGuests(ObjectKey vnet) throws IOException {
        for (GuestPath guest : draft.guests()) {
            if (GuestSettings.read(guest, draft.content(guest.toString())).stream()
                    .flatMap(GuestSettings::networkDevices)
                    .map(device -> PropertyString.options(device).get("bridge"))
                    .anyMatch(vnet.name()::equals)) {
                add(ObjectFile.keyOf(guest), "it is connected to", vnet);
            }
        }
    }

    private Stream<ObjectKey> objects(String path, ObjectKind kind) throws IOException {
        return ObjectFile.read(path, draft.content(path)).stream()
                .flatMap(file -> file.objects().keySet().stream())
                .filter(key -> key.kind() == kind);
    }

    private void add(ObjectKey dependent, String relation, ObjectKey needed) {
        findings.add(Printable.line("%s: %s %s".formatted(dependent, relation, needed)));
    }
}
