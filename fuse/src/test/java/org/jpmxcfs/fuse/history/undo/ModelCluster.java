package org.jpmxcfs.fuse.history.undo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Guests and storages as an administrator thinks of them, and the files that Proxmox writes. */
final class ModelCluster {
    /** One guest, from its creation to its destruction. */
    static final class Guest {
        final int id;
        final SortedMap<String, String> chosen = new TreeMap<>();
        final SortedMap<String, String> active = new TreeMap<>();
        final SortedMap<String, Map<String, String>> snapshots = new TreeMap<>();
        String node = "a";
        Optional<String> parent = Optional.empty();
        Optional<String> lock = Optional.empty();

        Guest(int id, Map<String, String> settings) {
            this.id = id;
            choose(settings);
        }

        void choose(Map<String, String> settings) {
            chosen.clear();
            chosen.putAll(settings);
            restart();
        }

        void restart() {
            active.clear();
            active.putAll(chosen);
        }

        String path() {
            return "nodes/%s/qemu-server/%d.conf".formatted(node, id);
        }

        private String text() {
            SortedMap<String, String> head = new TreeMap<>(active);
            parent.ifPresent(name -> head.put("parent", name));
            lock.ifPresent(name -> head.put("lock", name));
            SortedMap<String, String> pending = new TreeMap<>(chosen);
            pending.entrySet().removeAll(active.entrySet());
            active.keySet().stream()
                    .filter(name -> !chosen.containsKey(name))
                    .reduce((one, other) -> one + "," + other)
                    .ifPresent(names -> pending.put("delete", names));
            StringBuilder text = new StringBuilder(lines(head));
            if (!pending.isEmpty()) {
                text.append("\n[PENDING]\n").append(lines(pending));
            }
            snapshots.forEach((name, taken) -> text.append("\n[" + name + "]\n" + lines(taken)));
            return text.toString();
        }

        private static String lines(Map<String, String> settings) {
            StringBuilder text = new StringBuilder();
            settings.forEach((name, value) -> text.append(name + ": " + value + "\n"));
            return text.toString();
        }
    }

    /** The guests that exist, by the number of their life. */
    final SortedMap<Integer, Guest> guests = new TreeMap<>();

    /** The kinds of content of each storage. */
    final SortedMap<String, SortedSet<String>> storages = new TreeMap<>();

    Optional<Guest> guest(int life) {
        return Optional.ofNullable(guests.get(life));
    }

    /** All files by path. Lists have another order each time. */
    SortedMap<String, String> files(Random random) {
        SortedMap<String, String> files = new TreeMap<>();
        guests.values().forEach(guest -> files.put(guest.path(), guest.text()));
        StringBuilder text = new StringBuilder();
        storages.forEach(
                (name, kinds) -> {
                    List<String> items = new ArrayList<>(kinds);
                    Collections.shuffle(items, random);
                    text.append(
                            "dir: %s\n\tpath /%1$s\n\tcontent %s\n\n"
                                    .formatted(name, String.join(",", items)));
                });
        files.put("storage.cfg", text.toString());
        return files;
    }

    /** The chosen settings, one a line, without the places of guests and without snapshots. */
    SortedSet<String> settings() {
        SortedSet<String> all = new TreeSet<>();
        for (Guest guest : guests.values()) {
            guest.chosen.forEach((name, value) -> all.add(guest.id + " " + name + " " + value));
        }
        storages.forEach(
                (name, kinds) ->
                        Stream.concat(Stream.of("exists"), kinds.stream())
                                .forEach(kind -> all.add(name + " " + kind)));
        return all;
    }
}
