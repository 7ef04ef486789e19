package org.jpmxcfs.fuse.history.undo;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.views.GuestPath;

/** The texts of all files of a tree, and the settings in them. */
record ModelTree(Map<String, String> files) {
    /** A setting, or with an empty name the existence of its object, or the text of a file. */
    record Place(ObjectKey key, String setting) {}

    /** Without the files of services, such as the note of an undo. */
    ModelTree {
        files = new TreeMap<>(files);
        files.keySet().removeIf(BackgroundPaths::isOfServices);
    }

    /** This tree as a plan would leave it. */
    ModelTree after(RestorationPlan plan) {
        Map<String, String> result = new TreeMap<>(files);
        for (Action action : plan.actions()) {
            if (action.refusal().isEmpty()) {
                result.remove(action.presentPath());
                action.wanted()
                        .ifPresent(content -> result.put(action.path(), Names.ofBytes(content)));
            }
        }
        return new ModelTree(result);
    }

    /** The places that have another value in another tree. */
    Set<Place> differences(ModelTree other) {
        Map<Place, String> own = settings();
        Map<Place, String> others = other.settings();
        Set<Place> places = new HashSet<>(own.keySet());
        places.addAll(others.keySet());
        places.removeIf(place -> Objects.equals(own.get(place), others.get(place)));
        return places;
    }

    /** The guests that have a volume. */
    Set<ObjectKey> guestsWithDisks() {
        return files.entrySet().stream()
                .filter(file -> GuestPath.parse(file.getKey()) != null)
                .filter(file ->
                        !GuestDefinition.of(Names.toBytes(file.getValue())).storages().isEmpty())
                .map(file -> ObjectFile.keyOf(GuestPath.parse(file.getKey())))
                .collect(Collectors.toSet());
    }

    /** Of a guest, the chosen settings: without its node, lock, snapshots and unused disks. */
    Map<Place, String> settings() {
        Map<Place, String> settings = new HashMap<>();
        files.forEach((path, text) -> {
            if (!ObjectFile.hasObjects(path)) {
                settings.put(new Place(new ObjectKey(ObjectKind.FILE, path), ""), text);
                return;
            }
            Optional<byte[]> content = Optional.of(Names.toBytes(text));
            GuestPath guest = GuestPath.parse(path);
            Collection<ConfigObject> objects =
                    guest == null
                            ? ObjectFile.read(path, content).orElseThrow().objects().values()
                            : List.of(
                                    new ConfigObject(
                                            ObjectFile.keyOf(guest),
                                            GuestSettings.read(guest, content)
                                                    .orElseThrow()
                                                    .all()));
            for (ConfigObject object : objects) {
                if (!object.key().isImplicit()) {
                    settings.put(new Place(object.key(), ""), "there");
                }
                object.settings()
                        .forEach((name, value) ->
                                settings.put(new Place(object.key(), name), value));
            }
        });
        settings.keySet().removeIf(place -> Disk.isUnused(place.setting));
        return settings;
    }
}
