package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The ids of the guests whose permissions, pools, jobs, HA or firewall differ between two drafts.
 *
 * @param gaining those of them for which something is added or edited, and not only removed
 */
record NamedGuests(Set<Long> all, Set<Long> gaining) {
    static NamedGuests between(Draft before, Draft after, Map<String, List<ObjectChange>> edits)
            throws IOException {
        NamedGuests guests = new NamedGuests(new TreeSet<>(), new TreeSet<>());
        for (String path : edits.keySet()) {
            if (GuestPath.parse(path) == null) {
                guests.addOwners(edits.get(path));
                guests.addMembers(path, before.content(path), after.content(path));
            }
        }
        return guests;
    }

    /** Of objects that belong to one guest. */
    private void addOwners(List<ObjectChange> changes) {
        for (ObjectChange change : changes) {
            change.key()
                    .guest()
                    .ifPresent(id -> add(id, change.effect() != ObjectChange.Effect.REMOVED));
        }
    }

    /** Of lists of guests. */
    private void addMembers(String path, Optional<byte[]> before, Optional<byte[]> after) {
        if (References.files().contains(path)) {
            Map<Long, Integer> growth = new HashMap<>();
            count(path, before, -1, growth);
            count(path, after, 1, growth);
            growth.values().removeIf(places -> places == 0);
            growth.forEach((id, places) -> add(id, places > 0));
        }
    }

    private static void count(
            String path, Optional<byte[]> content, int sign, Map<Long, Integer> places) {
        String text = content.map(Names::ofBytes).orElse("");
        for (SectionFile.Section section : References.partsOf(path, text).sections()) {
            for (References.Named named : References.names(path, section)) {
                if (named.target() == Reference.Target.GUEST && named.name().matches("\\d{1,18}")) {
                    places.merge(Long.parseLong(named.name()), sign, Integer::sum);
                }
            }
        }
    }

    private void add(long id, boolean gains) {
        all.add(id);
        if (gains) {
            gaining.add(id);
        }
    }
}
