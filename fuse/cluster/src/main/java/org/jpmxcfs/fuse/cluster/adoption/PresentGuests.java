package org.jpmxcfs.fuse.cluster.adoption;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.materializer.views.GuestPath;

/** The guests of the cluster, indexed by their disks and by what identifies them. */
final class PresentGuests {
    private final Map<GuestPath, GuestDefinition> configs = new HashMap<>();
    private final Map<String, List<GuestPath>> byDisk = new HashMap<>();
    private final Map<String, List<GuestPath>> byIdentity = new HashMap<>();

    PresentGuests(GuestIds ids, SharedFiles files) throws IOException {
        for (GuestPath path : ids.paths()) {
            Optional<GuestDefinition> config = files.read(path.toString()).map(GuestDefinition::of);
            if (config.isPresent()) {
                configs.put(path, config.get());
                add(byDisk, config.get().disks(), path);
                add(byIdentity, identitiesOf(config.get()), path);
            }
        }
    }

    private static void add(
            Map<String, List<GuestPath>> index, Collection<String> keys, GuestPath path) {
        keys.forEach(key -> index.computeIfAbsent(key, _ -> new ArrayList<>()).add(path));
    }

    private static List<String> identitiesOf(GuestDefinition config) {
        List<String> identities = new ArrayList<>(config.uuids());
        identities.addAll(config.networkCards());
        config.uid().ifPresent(identities::add);
        return identities;
    }

    /** Whether the guest at a path is a former one; false if it was deleted meanwhile. */
    boolean isAt(GuestPath path, FormerGuest guest) {
        return configs.containsKey(path) && guest.isAt(path, configs.get(path));
    }

    /** The guest among the eligible ones that is a former guest under another id. */
    Optional<GuestPath> renumbered(FormerGuest guest, Predicate<GuestPath> isEligible) {
        return first(byDisk, guest.config().disks(), isEligible.and(path -> isAt(path, guest)));
    }

    /** A guest with the same identity. */
    Optional<GuestPath> copyOf(GuestDefinition config) {
        return first(
                byIdentity,
                identitiesOf(config),
                path -> config.hasSameIdentity(configs.get(path)));
    }

    /** Whether a guest with another id has the uid of a former one. */
    boolean hasUidOf(FormerGuest guest) {
        List<String> uid = guest.config().uid().stream().toList();
        return first(byIdentity, uid, path -> path.id() != guest.id()).isPresent();
    }

    /** The matching guest with the lowest id among those that have one of the keys. */
    private static Optional<GuestPath> first(
            Map<String, List<GuestPath>> index,
            Collection<String> keys,
            Predicate<GuestPath> matches) {
        return keys.stream()
                .map(key -> index.getOrDefault(key, List.of()))
                .flatMap(paths -> paths.stream().filter(matches).limit(1))
                .min(Comparator.comparingLong(GuestPath::id));
    }
}
