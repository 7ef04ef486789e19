package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.history.undo.reversal.FileReversal;
import org.jpmxcfs.fuse.history.undo.reversal.GuestReversal;
import org.jpmxcfs.fuse.history.undo.reversal.Reversal;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.undo.reversal.VolumeFacts;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What a restore does with guests. One that existed then gets its past settings on the node where
 * it is now; see {@link GuestReversal}. A new one goes with its firewall.
 */
final class PastGuests {
    private final PastState then;
    private final RestorationTarget target;
    private final SharedFiles now;
    private final boolean isExact;
    private final GuestHistory history;
    private final ActionPlanner out;
    private final GuestIds presentGuests;
    private final Map<Long, GuestPath> pastGuests;
    private final SectionFile pastStorages;
    private final Set<Long> planned = new HashSet<>();
    private final Set<Long> moved = new TreeSet<>(); // have come here from another node
    private final List<GuestPath> newGuests = new ArrayList<>();

    PastGuests(
            PastState then,
            RestorationTarget target,
            boolean isExact,
            GuestHistory history,
            ActionPlanner out)
            throws IOException {
        this.then = then;
        this.target = target;
        this.now = target.files();
        this.isExact = isExact;
        this.history = history;
        this.out = out;
        this.presentGuests = GuestIds.of(now);
        this.pastGuests = then.guests();
        this.pastStorages = SectionFile.of(StorageTypes.PATH, then.content(StorageTypes.PATH));
    }

    boolean existed(long id) {
        return pastGuests.containsKey(id);
    }

    /** Plans the guests that {@link #delete} has put off, once all others are planned. */
    void finish() throws IOException {
        for (long id : moved) {
            restore(id);
        }
        for (GuestPath guest : newGuests) {
            if (then.content(guest.firewall()).isEmpty()) {
                out.addVersion(guest.firewall(), Optional.empty());
            }
        }
    }

    /** Gives a guest that existed then its past settings. */
    void restore(long id) throws IOException {
        if (!planned.add(id)) {
            return;
        }
        GuestPath past = pastGuests.get(id);
        GuestPath guest = presentGuests.holder(past.id()).orElse(past);
        String path = guest.toString();
        byte[] content = then.content(past.toString()).orElseThrow();
        Optional<byte[]> present = now.readIfFile(path);
        GuestPath place = guest;
        try {
            EditOrigins origins = EditOrigins.PROXMOX;
            if (present.isPresent()
                    && !(guest.equals(past) && Arrays.equals(content, present.get()))) {
                Optional<List<Change>> since = history.changesAfter(guest.id(), then.index());
                if (since.isEmpty() && !Arrays.equals(content, present.get())) {
                    throw GuestHistory.anotherGuest(past, guest, then.index());
                }
                origins = since.map(EditOrigins::of).orElse(origins);
            }
            Versions versions = new Versions(path, Optional.of(content), present, present);
            Set<String> dispensable =
                    new DiskExchanges(target, guest, Optional.empty(), pastStorages::find)
                            .dispensable(versions.before(), present);
            Reversal reversal =
                    GuestReversal.restored(
                            versions,
                            VolumeFacts.of(target.destroyedVolumes(guest), dispensable),
                            origins);
            reversal.notes().forEach(out::note);
            // A move to a member may have rescued the guest from a failed node.
            boolean movesBack =
                    !guest.equals(past)
                            && !target.mayBeMember(guest.node())
                            && target.mayMoveBack(guest, origins.ofLocation())
                            && !target.lacksNode(past.node());
            if (present.isPresent()
                    && (movesBack || !Versions.isSame(reversal.content(), present))) {
                RestorationTarget.requireUnlocked(guest, present.get());
                if (target.isEditWithoutEffect(guest, origins)) {
                    out.writeDirectly(path);
                }
            }
            if (movesBack) {
                out.addDeletion(path);
                place = past;
            }
            out.addParents(place.toString());
            out.addFile(place.toString(), reversal.content().orElseThrow());
            if (!reversal.findings().isEmpty()) {
                Action rest =
                        new Action(Kind.REPLACE, place.toString(), content, reversal.content());
                out.add(
                        rest.refused(
                                "a disk or snapshot cannot be restored; see the 'Note:' lines of this output for the reason"));
            } else if (reversal.notes().isEmpty()
                    && Versions.isSame(reversal.content(), present)
                    && !Versions.isSame(versions.before(), present)) {
                out.note(
                        "%s differs only in parts that a restore never changes, such as its lock or the order of its lines"
                                .formatted(ObjectFile.keyOf(guest)));
            }
        } catch (RefusedException | ConflictException refused) {
            out.add(new Action(Kind.REPLACE, path, content, present).refused(refused.getMessage()));
        }
        if (!place.equals(past)) {
            out.note(
                    "%s is not moved from its current node, %s"
                            .formatted(ObjectFile.keyOf(guest), guest.node()));
        }
    }

    /** Plans to delete a guest that was created since then. Returns false if it stays. */
    boolean delete(GuestPath guest, byte[] content) throws IOException {
        if (pastGuests.containsKey(guest.id())) {
            moved.add(guest.id());
            return false;
        }
        try {
            if (isExact) { // otherwise the policy keeps such a guest
                RestorationTarget.requireUnlocked(guest, content);
                target.requireStopped(guest);
            }
        } catch (RefusedException refused) {
            out.add(
                    new Action(Kind.DELETE, guest.toString(), null, Optional.of(content))
                            .refused(refused.getMessage()));
            return false;
        }
        newGuests.add(guest);
        out.addDeletion(guest.toString());
        return true;
    }

    /** Adds the firewall, the HA resource and the permissions of a guest. */
    void restoreOtherParts(Subject.OfGuest guest) throws IOException {
        out.addVersion(guest.firewall(), then.content(guest.firewall()));
        for (String path : Subject.OfGuest.SHARED_FILES) {
            Optional<byte[]> past = then.content(path);
            Optional<byte[]> present = now.readIfFile(path);
            List<ObjectChange> since = ObjectFile.changes(path, past, present);
            try {
                Set<ObjectKey> chosen = withoutOrphans(since, guest::owns);
                out.addVersion(
                        path,
                        FileReversal.withObjectsOf(
                                path, present, past, it -> chosen.contains(it.key())));
                since.stream()
                        .map(ObjectChange::key)
                        .filter(key -> guest.owns(key) && !chosen.contains(key))
                        .forEach(key ->
                                out.note(
                                        Printable.line(
                                                key
                                                        + " is not restored, because its owner has since been removed")));
            } catch (ConflictException unreadable) {
                out.note(
                        "%s, so the guest's entries in it are not restored"
                                .formatted(unreadable.getMessage()));
            }
        }
    }

    /**
     * Some of the changed objects, without the permissions of the users, tokens and groups that the
     * same changes remove: the next one of that name would get them.
     */
    static Set<ObjectKey> withoutOrphans(
            List<ObjectChange> changes, Predicate<ObjectKey> isWanted) {
        List<ObjectKey> removed =
                changes.stream()
                        .filter(change -> change.effect() == ObjectChange.Effect.REMOVED)
                        .map(ObjectChange::key)
                        .toList();
        return changes.stream()
                .filter(change -> isWanted.test(change.key()))
                .filter(change ->
                        removed.stream()
                                .noneMatch(owner -> DependentObjects.belongsTo(owner, change)))
                .map(ObjectChange::key)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether the guest that has an id did not have it then. Nothing of the past is for it. */
    boolean isNew(long id) throws IOException {
        if (!pastGuests.containsKey(id)) {
            return true;
        }
        Optional<byte[]> past = then.content(pastGuests.get(id).toString());
        Optional<GuestPath> holder = presentGuests.holder(id);
        return holder.isPresent()
                && !Versions.isSame(past, now.readIfFile(holder.get().toString()))
                && history.changesAfter(id, then.index()).isEmpty();
    }
}
