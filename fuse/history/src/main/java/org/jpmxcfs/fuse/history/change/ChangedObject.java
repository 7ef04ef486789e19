package org.jpmxcfs.fuse.history.change;

import java.util.List;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * One object that a change touched, with what happened to it.
 *
 * @param key of kind {@code FILE} for a file without objects. A password or a node's membership has
 *     the key of its user or node, though its file has no objects.
 * @param sections all changed sections and settings; the events interpret them
 * @param events at least one
 * @param dependents what was created or removed with it, such as the firewall of a guest
 * @param isRoutine whether it is listed only on request: locks, directories, generated keys,
 *     defaults that Proxmox writes, an editor's backup
 */
public record ChangedObject(
        ObjectKey key,
        ChangedFile file,
        List<ObjectChange> sections,
        List<Event> events,
        List<ChangedObject> dependents,
        boolean isRoutine) {
    public ChangedObject {
        sections = List.copyOf(sections);
        events = List.copyOf(events);
        dependents = List.copyOf(dependents);
    }

    /** Whether the object itself was added or removed. */
    public ObjectChange.Effect effect() {

        return sections.stream()
                .filter(section -> section.key().equals(key))
                .map(ObjectChange::effect)
                .findFirst()
                .orElse(ObjectChange.Effect.CHANGED);
    }

    public boolean has(Class<? extends Event> kind) {
        return events.stream().anyMatch(kind::isInstance);
    }

    /** Whether it has such an event, or an edit that looks like one. */
    public boolean mayHave(Class<? extends Event> kind) {
        return events.stream().map(Event::operation).anyMatch(kind::isInstance);
    }

    /** Such as {@code vm 103 db} or {@code file ceph.conf}. */
    public String label() {
        if (has(Event.SdnApplied.class)) {
            return "sdn";
        }
        return (key + " " + givenName()).strip();
    }

    /** The name of a guest, or the alias of another object; empty if it has none. */
    public String givenName() {
        boolean isOfGuest = key.kind().isGuest() || key.kind() == ObjectKind.GUEST_FIREWALL;
        return isOfGuest
                ? file.guest().map(ChangedFile.Owner::name).orElse("")
                : file.aliases().getOrDefault(key, "");
    }
}
