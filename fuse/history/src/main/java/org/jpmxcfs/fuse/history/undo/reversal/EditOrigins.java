package org.jpmxcfs.fuse.history.undo.reversal;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;

/**
 * Who has changed the settings and sections of a guest's file. What was only {@linkplain
 * ChangeHead#isEdit edited} can come back as it was, even if it describes data on a storage.
 *
 * @param parts by the name of a setting, or of a section in brackets
 * @param others the origin of all other parts
 * @param byHandSince the time of the first change, if none of them went through Proxmox's API
 */
public record EditOrigins(
        Map<String, ChangeOrigin> parts, ChangeOrigin others, Optional<Instant> byHandSince) {

    /** Proxmox has changed everything, with all effects that this can have. */
    public static final EditOrigins PROXMOX =
            new EditOrigins(Map.of(), ChangeOrigin.PROXMOX, Optional.empty());

    /** The origins in some changes, each of which has only the guest's file. */
    public static EditOrigins of(List<Change> changes) {
        if (changes.stream().anyMatch(EditOrigins::replacesGuest)) {
            return PROXMOX;
        }
        Map<String, ChangeOrigin> parts = new HashMap<>();
        for (Change change : changes) {
            ChangeOrigin origin = change.head().originOfEffects();
            change.files().stream()
                    .flatMap(file -> file.objects().stream())
                    .flatMap(EditOrigins::partsOf)
                    .forEach(part -> parts.merge(part, origin, EditOrigins::combined));
        }
        ChangeOrigin others =
                changes.stream()
                        .map(change -> change.head().originOfEffects())
                        .reduce(EditOrigins::combined)
                        .orElse(ChangeOrigin.PROXMOX);
        return new EditOrigins(parts, others, byHandSince(changes));
    }

    /** Whether a change has restored a backup over the guest, which frees all its snapshots. */
    public static boolean replacesGuest(Change change) {
        return change.objects().stream().anyMatch(object -> object.has(Event.Restored.class));
    }

    private static ChangeOrigin combined(ChangeOrigin one, ChangeOrigin other) {
        if (one == ChangeOrigin.PROXMOX || other == ChangeOrigin.PROXMOX) {
            return ChangeOrigin.PROXMOX;
        }
        return one == other ? one : ChangeOrigin.UNKNOWN;
    }

    private static Stream<String> partsOf(ObjectChange change) {
        return GuestSettings.isOwnSection(change.key())
                ? change.settings().stream()
                        .flatMap(it ->
                                Stream.concat(Stream.of(it.name()), GuestSettings.namesIn(it)))
                : Stream.of(partOf(change.key().section()));
    }

    private static String partOf(String section) {
        return "[" + section + "]";
    }

    /** The lock of a backup does not count. */
    private static Optional<Instant> byHandSince(List<Change> changes) {
        List<ChangeHead> edits =
                changes.stream()
                        .filter(change ->
                                change.head().isEdit()
                                        || !change.objects().stream()
                                                .allMatch(ChangedObject::isRoutine))
                        .map(Change::head)
                        .toList();
        return edits.stream().allMatch(ChangeHead::isDirectEdit)
                ? edits.stream()
                        .map(head -> Instant.ofEpochMilli(head.timeMillis()))
                        .min(Comparator.naturalOrder())
                : Optional.empty();
    }

    boolean isEdit(String setting) {
        return parts.getOrDefault(setting, others) == ChangeOrigin.OTHER;
    }

    boolean isEdit(ObjectKey section) {
        return isEdit(partOf(section.section()));
    }

    /** Who has moved the file between the directories of nodes. */
    public ChangeOrigin ofLocation() {
        return parts.getOrDefault(partOf(GuestLife.LOCATION), others);
    }

    boolean isUnknown(ObjectKey section) {
        return parts.getOrDefault(partOf(section.section()), others) == ChangeOrigin.UNKNOWN;
    }
}
