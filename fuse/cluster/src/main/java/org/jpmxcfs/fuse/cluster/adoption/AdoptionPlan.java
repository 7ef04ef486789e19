package org.jpmxcfs.fuse.cluster.adoption;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The changes that bring the former guests of a node into the tree of its cluster. Files of the
 * cluster stay as they are, apart from what the guests need. A plan that was carried out in part
 * can be made again: guests that are there already are recognized.
 *
 * @param leftOut files, or sections of them, that do not come along
 * @param freeIds as many as ids are taken
 */
public record AdoptionPlan(
        SharedFiles tree,
        List<AdoptedGuest> guests,
        List<FileEdit> edits,
        List<String> leftOut,
        List<String> warnings,
        List<Long> freeIds) {
    public enum State {
        NEW,
        PRESENT,
        /** Another guest of the cluster has its id. */
        TAKEN,
        /** One of the cluster has the same UUID or network card, and other disks: is it a copy? */
        UNCLEAR
    }

    /** A former guest, and the path of its configuration or of that of the guest in its way. */
    public record AdoptedGuest(FormerGuest guest, State state, GuestPath path) {}

    /**
     * Compares the former tree with the cluster's.
     *
     * @param renumbering new ids by old ones; a guest with the old id as its new one is brought
     *     even if the cluster has a copy of it
     */
    public static AdoptionPlan of(
            Tree former,
            String node,
            Map<Long, Long> renumbering,
            Set<Long> skipped,
            SharedFiles now)
            throws IOException {
        List<FormerGuest> all =
                FormerGuest.of(former, node, renumbering).stream()
                        .filter(guest -> !skipped.contains(guest.formerPath().id()))
                        .toList();
        SequencedFiles files = new SequencedFiles(() -> former, null); // it is only read
        GuestIds ids = GuestIds.of(now);
        Map<String, String> storages = new GuestReferences(files, all, node, now).storageNames;
        List<AdoptedGuest> guests = find(all, storages, renumbering.keySet(), ids, now);
        int taken = withState(guests, State.TAKEN).size();
        if (taken > 0) {
            Set<Long> reserved = new HashSet<>();
            all.forEach(guest -> reserved.addAll(List.of(guest.id(), guest.formerPath().id())));
            List<Long> free = ids.free(taken, reserved);
            return new AdoptionPlan(now, guests, List.of(), List.of(), List.of(), free);
        }
        List<FormerGuest> known =
                guests.stream()
                        .filter(guest -> guest.state() != State.UNCLEAR)
                        .map(AdoptedGuest::guest)
                        .toList();
        GuestReferences references = new GuestReferences(files, known, node, now);
        List<FileEdit> edits = references.edits(withState(guests, State.NEW));
        List<String> leftOut = references.leftOut(edits);
        byte[] rules = now.read(PortRules.PATH).orElse(null);
        boolean hasOtherRules =
                files.read(PortRules.PATH).filter(own -> !Arrays.equals(own, rules)).isPresent();
        List<String> warnings = warnings(guests, node, edits, hasOtherRules);
        return new AdoptionPlan(now, guests, edits, leftOut, warnings, List.of());
    }

    /** Looks for the guests. The former ids in {@code decided} have got their new ones by hand. */
    private static List<AdoptedGuest> find(
            List<FormerGuest> all,
            Map<String, String> storages,
            Set<Long> decided,
            GuestIds ids,
            SharedFiles now)
            throws IOException {
        PresentGuests present = new PresentGuests(ids, now);
        Set<Long> wanted = all.stream().map(FormerGuest::id).collect(Collectors.toSet());
        List<AdoptedGuest> guests = new ArrayList<>();
        for (FormerGuest former : all) {
            boolean isDecided = decided.contains(former.formerPath().id());
            FormerGuest guest =
                    isDecided && present.hasUidOf(former) ? former.withoutUid() : former;
            FormerGuest next = guest.withStorages(storages);
            Optional<GuestPath> holder = ids.holder(guest.id());
            Optional<GuestPath> same =
                    holder.filter(path -> present.isAt(path, next))
                            .or(() ->
                                    present.renumbered(next, path -> !wanted.contains(path.id())));
            Optional<GuestPath> copy = isDecided ? Optional.empty() : present.copyOf(next.config());
            if (same.isPresent()) {
                FormerGuest found =
                        new FormerGuest(guest.formerPath(), same.get().id(), guest.config());
                guests.add(new AdoptedGuest(found, State.PRESENT, same.get()));
            } else if (holder.isPresent()) {
                guests.add(new AdoptedGuest(guest, State.TAKEN, holder.get()));
            } else if (copy.isPresent()) {
                guests.add(new AdoptedGuest(guest, State.UNCLEAR, copy.get()));
            } else {
                guests.add(new AdoptedGuest(guest, State.NEW, guest.path()));
            }
        }
        return guests;
    }

    private static List<String> warnings(
            List<AdoptedGuest> guests, String node, List<FileEdit> edits, boolean hasOtherRules) {
        List<String> warnings = new ArrayList<>();
        for (AdoptedGuest adopted : guests) {
            FormerGuest guest = adopted.guest();
            if (guest.isRenumbered() && !guest.disks().isEmpty()) {
                warnings.add(
                        "guest %d keeps disks with the number %d: %s; rename them before another guest %2$d comes to %s"
                                .formatted(
                                        guest.id(),
                                        guest.formerPath().id(),
                                        guest.disksText(),
                                        Printable.name(node)));
            }
        }
        if (hasOtherRules && edits.stream().anyMatch(edit -> edit.path().endsWith(".fw"))) {
            warnings.add(
                    "firewall rules may name groups, IP sets and aliases of the former %s: add those that the cluster lacks"
                            .formatted(PortRules.PATH));
        }
        if (edits.stream().anyMatch(edit -> edit.path().equals(GuestReferences.HA))) {
            warnings.add(
                    "HA may start these guests on other nodes: make sure that their storages are there, or limit them to %s"
                            .formatted(Printable.name(node)));
        }
        return warnings;
    }

    private static List<AdoptedGuest> withState(List<AdoptedGuest> guests, State state) {
        return guests.stream().filter(guest -> guest.state() == state).toList();
    }

    /** The guests whose ids are taken. If there are any, nothing can be carried out. */
    public List<AdoptedGuest> taken() {
        return withState(guests, State.TAKEN);
    }

    /** The guests of which the administrator must say whether they are in the cluster already. */
    public List<AdoptedGuest> unclear() {
        return withState(guests, State.UNCLEAR);
    }

    /** The value of {@code --renumber} that gives all guests free ids. */
    public String offer() {
        return FormerGuest.offer(
                guests.stream().map(AdoptedGuest::guest).toList(),
                taken().stream().map(taken -> taken.guest().id()).toList(),
                freeIds);
    }

    /** Changes each file at one instant; {@code done} receives each change afterwards. */
    public void carryOut(Consumer<FileEdit> done) throws IOException {
        if (!taken().isEmpty()) {
            throw new IllegalStateException("ids are taken");
        }
        for (FileEdit edit : edits) {
            edit.carryOut(tree, true);
            done.accept(edit);
        }
    }
}
