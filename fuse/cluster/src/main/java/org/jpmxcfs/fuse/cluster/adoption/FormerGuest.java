package org.jpmxcfs.fuse.cluster.adoption;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;

/** A guest that this node had before it joined its cluster, and its id there. */
public record FormerGuest(GuestPath formerPath, long id, GuestDefinition config) {
    /** The guests of a node in its former tree; {@code renumbering} has new ids by old ones. */
    public static List<FormerGuest> of(Tree former, String node, Map<Long, Long> renumbering)
            throws UserException {
        List<FormerGuest> guests = new ArrayList<>();
        Set<Long> used = new HashSet<>();
        Set<Long> unknown = new HashSet<>(renumbering.keySet());
        for (Guest guest : former.guests().list()) {
            if (!guest.node().equals(node)) {
                continue;
            }
            long id = renumbering.getOrDefault(guest.id(), guest.id());
            if (!used.add(id)) {
                throw new UserException(
                        "two guests would have id " + id + "; choose another one in --renumber");
            }
            unknown.remove(guest.id());
            GuestDefinition config =
                    GuestDefinition.of(former.contentOnce(guest.inode()).toBytes());
            guests.add(new FormerGuest(guest.path(), id, config));
        }
        if (!unknown.isEmpty()) {
            throw new UserException(
                    "--renumber names guest %d, which is not among those of %s; leave it out"
                            .formatted(unknown.iterator().next(), ProxmoxText.printable(node)));
        }
        for (FormerGuest guest : guests) {
            if (guest.isRenumbered() && renumbering.containsKey(guest.id)) {
                throw new UserException(
                        "--renumber: guest %d cannot become %d, as Proxmox would take the disks of the former guest %2$d for its own; choose another id"
                                .formatted(guest.formerPath().id(), guest.id));
            }
            if (guest.isRenumbered() && (guest.id < GuestIds.MIN || guest.id > GuestIds.MAX)) {
                throw new UserException(
                        "--renumber: %d cannot be the id of a guest; choose one from %d to %d"
                                .formatted(guest.id, GuestIds.MIN, GuestIds.MAX));
            }
        }
        return guests;
    }

    /** The value of {@code --renumber} that gives all guests free ids, such as {@code 100:103}. */
    public static String offer(
            List<FormerGuest> guests, Collection<Long> taken, Collection<Long> free) {
        Iterator<Long> next = free.iterator();
        List<String> offers = new ArrayList<>();
        for (FormerGuest guest : guests) {
            boolean isTaken = taken.contains(guest.id);
            if (isTaken || guest.isRenumbered()) {
                offers.add(guest.formerPath.id() + ":" + (isTaken ? next.next() : guest.id));
            }
        }
        return String.join(",", offers);
    }

    public String label() {
        return ProxmoxText.printable("%d %s".formatted(formerPath.id(), config.name()).strip())
                + (isRenumbered() ? " becomes " + id : "");
    }

    /** The disks that keep the former id in their names, for people; empty if there are none. */
    public String disksText() {
        return ProxmoxText.printable(String.join(", ", disks()));
    }

    public boolean isRenumbered() {
        return id != formerPath.id();
    }

    /** Its disks whose names contain its former id. They are not renamed. */
    public List<String> disks() {
        return config.disksNamedAfter(formerPath.id());
    }

    GuestPath path() {
        return new GuestPath(id, formerPath.node(), formerPath.type());
    }

    /**
     * Whether a guest of the cluster is this one. Its disks decide: a name of a disk means the same
     * disk on this node, and on another node if the UUID or a network card is the same, too.
     */
    boolean isAt(GuestPath path, GuestDefinition found) {
        if (path.id() == id && config.equals(found)) {
            return true;
        }
        if (Collections.disjoint(config.disks(), found.disks())) {
            return false;
        }
        // With another id, the administrator has said that the holder of the former one is another.
        boolean isOther = isRenumbered() && path.id() == formerPath.id();
        boolean haveUuids = !config.uuids().isEmpty() && !found.uuids().isEmpty();
        return config.hasSameIdentity(found)
                || path.node().equals(formerPath.node()) && !haveUuids && !isOther;
    }

    FormerGuest withoutUid() {
        String text = GuestIdentity.NONE.writtenInto(config.text());
        return new FormerGuest(formerPath, id, new GuestDefinition(text));
    }

    FormerGuest withStorages(Map<String, String> names) throws UserException {
        return new FormerGuest(formerPath, id, config.withStorages(names));
    }
}
