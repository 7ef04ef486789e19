package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.FileReversal;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;

/**
 * Brings back, with an object, the entries of {@code user.cfg} that Proxmox dropped at a later save
 * only because the object was gone. The rest of that save stays. The {@linkplain SdnAccess entries
 * of a VNet} also follow it to its zone.
 *
 * @param removal the change that is undone
 * @param takenBack the numbers of the later changes that the draft is without
 */
record DroppedEntries(ChangeUndo.Context context, ChangeHead removal, Set<Long> takenBack) {

    /** Adds the entries of the objects that a draft has gained since an earlier one. */
    void restoreIn(Draft draft, Draft before) throws IOException {
        Map<String, List<ObjectChange>> edits = draft.editsSince(before);
        Set<ObjectKey> returning =
                edits.getOrDefault(UserFile.PATH, List.of()).stream()
                        .filter(edit -> edit.effect() == ObjectChange.Effect.ADDED)
                        .map(ObjectChange::key)
                        .collect(Collectors.toCollection(HashSet::new));
        if (edits.keySet().stream().noneMatch(SdnObjects::areDefinedIn)) {
            restoreWith(returning, draft);
            return;
        }
        SdnObjects former = SdnObjects.of(before::content);
        SdnObjects next = SdnObjects.of(draft::content);
        returning.addAll(next.without(former).keys());
        restoreWith(returning, draft);
        // While a draft lacks a VNet, its entries name the zone that was applied at this change.
        SdnObjects applied = new SdnVersions(context, draft).appliedAt(removal.number());
        draft.put(
                UserFile.PATH,
                SdnAccess.moved(
                        draft.content(UserFile.PATH),
                        applied.overlaidWith(former),
                        applied.overlaidWith(next)));
    }

    private void restoreWith(Set<ObjectKey> returning, Draft draft) throws IOException {
        if (returning.isEmpty()) {
            return;
        }
        for (Change save : context.view().savesWithCleanups(removal.number())) {
            long number = save.head().number();
            boolean isReverted = context.selected().contains(number) && takenBack.contains(number);
            List<ObjectChange> dropped =
                    save.cleanups().stream()
                            .filter(cleanup -> !(isReverted && cleanup.isOfSdn()))
                            .filter(cleanup -> cleanup.mayBeCausedBy(removal))
                            .filter(cleanup ->
                                    cleanup.missing().filter(returning::contains).isPresent())
                            .map(CleanedUp::dropped)
                            .toList();
            dropped.forEach(entry -> returning.add(entry.key())); // a user's token has permissions
            for (ObjectChange entry : dropped) {
                restore(entry, save, returning, draft);
            }
        }
    }

    private void restore(ObjectChange dropped, Change save, Set<ObjectKey> returning, Draft draft)
            throws IOException {
        Optional<ObjectKey> gone = otherObjectGone(dropped, returning);
        if (gone.isPresent()) {
            draft.note(
                    Printable.line(
                            "%s is not restored, because %s has since been removed"
                                    .formatted(dropped.key(), gone.get())));
            return;
        }
        context.versions().load(List.of(save));
        for (ChangedFile file : save.files()) {
            Versions versions =
                    new Versions(
                            UserFile.PATH,
                            context.versions().before(file),
                            context.versions().after(file),
                            draft.content(UserFile.PATH));
            try {
                draft.put(UserFile.PATH, FileReversal.without(dropped, versions));
            } catch (ConflictException conflict) {
                draft.note(Printable.line(conflict.getMessage() + ", so it is not reverted"));
            }
        }
    }

    /** Another object that an entry names, such as its guest, and whose life has ended since. */
    private Optional<ObjectKey> otherObjectGone(ObjectChange dropped, Set<ObjectKey> returning)
            throws IOException {
        for (NameUse use : NameUse.in(dropped)) {
            for (List<NameIndex.LifeEvent> events :
                    context.names().livesAfter(removal, use.name(), takenBack).values()) {
                ObjectKey object = events.getFirst().object();
                if (!events.getFirst().isCreation()
                        && use.mayMean(object)
                        && !SdnObjects.isKey(object) // a VNet may return in another zone
                        && !returning.contains(object)) {
                    return Optional.of(object);
                }
            }
        }
        return Optional.empty();
    }
}
