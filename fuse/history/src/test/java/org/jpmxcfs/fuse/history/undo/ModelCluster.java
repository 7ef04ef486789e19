package org.jpmxcfs.fuse.history.undo;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Guests and storages as an administrator thinks of them, and the files that Proxmox writes.
 *
 * <p>A setting names a disk, such as {@code #7}, and not its volume. A disk is its data: it stays
 * the same when it moves to another volume, and a stale copy is another disk.
 */
final class ModelCluster {
    static final List<String> POOLS = List.of("prod", "test");
    static final String UNUSED = "unused";
    private static final Pattern DISK = Pattern.compile("#\\d+");

    /** Something that has a value; its owner is a storage, or one life of a guest. */
    record Fact(String owner, String name) {}

    /** One guest, from its creation to its destruction. */
    static final class Guest {
        final int id;
        final SortedMap<String, String> chosen = new TreeMap<>();
        final SortedMap<String, String> active = new TreeMap<>();
        final SortedMap<String, Map<String, String>> snapshots = new TreeMap<>();
        final SortedSet<String> roles = new TreeSet<>();
        final List<String> rules = new ArrayList<>();
        boolean hasFirewall; // the file stays when its last rule is deleted
        String node = "a";
        Optional<String> pool = Optional.empty();
        Optional<String> parent = Optional.empty();
        Optional<String> lock = Optional.empty();
        Optional<String> uid = Optional.empty();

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

        void dropPending() {
            choose(Map.copyOf(active));
        }

        Optional<String> get(String name) {
            return Optional.ofNullable(chosen.get(name));
        }

        /** Sets a value, or deletes it. A pending one takes effect at the next restart. */
        void set(String name, Optional<String> value, boolean isPending) {
            chosen.compute(name, (_, _) -> value.orElse(null));
            if (!isPending) {
                active.compute(name, (_, _) -> value.orElse(null));
            }
        }

        String path() {
            return "nodes/%s/qemu-server/%d.conf".formatted(node, id);
        }

        private String text() {
            SortedMap<String, String> head = new TreeMap<>(active);
            parent.ifPresent(name -> head.put("parent", name));
            lock.ifPresent(name -> head.put("lock", name));
            uid.ifPresent(it -> head.put("meta", "rtime=1,uid=" + it));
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

    /** The volume with the newest data of each disk. A disk that was destroyed has none. */
    final Map<String, String> volumes = new TreeMap<>();

    ModelCluster() {
        for (String name : List.of("nas", "san", "one")) {
            storages.put(name, new TreeSet<>(List.of("images")));
        }
    }

    /** Gives a uid to each guest that lacks one and differs from its file, as a save does. */
    void identifySaved(Map<String, String> files) {
        guests.forEach((life, guest) -> {
            String saved = files.get(guest.path());
            if (guest.uid.isEmpty() && saved != null && !saved.equals(withVolumes(guest.text()))) {
                guest.uid =
                        Optional.of(
                                "%20s"
                                        .formatted(Integer.toOctalString(life))
                                        .replace(' ', 'x')
                                        .replace('0', 'a')
                                        .replace('1', 'b'));
            }
        });
    }

    Optional<Guest> guest(int life) {
        return Optional.ofNullable(guests.get(life));
    }

    /** The values of all settings of all guests, and of their snapshots. */
    Stream<String> values() {
        return guests.values().stream()
                .flatMap(guest ->
                        Stream.concat(Stream.of(guest.chosen), guest.snapshots.values().stream()))
                .flatMap(settings -> settings.values().stream());
    }

    /** All files by path. Lists have another order each time. */
    SortedMap<String, String> files(Random random) {
        SortedMap<String, String> files = new TreeMap<>();
        for (Guest guest : guests.values()) {
            files.put(guest.path(), withVolumes(guest.text()));
            if (guest.hasFirewall) {
                String rules = guest.rules.stream().map(rule -> rule + "\n").collect(joining());
                files.put(
                        "firewall/" + guest.id + ".fw",
                        rules.isEmpty() ? "" : "[RULES]\n\n" + rules + "\n");
            }
        }
        files.put("storage.cfg", storageText(random));
        files.put("user.cfg", userText());
        return files;
    }

    /** The text with the present volume in place of each disk. */
    String withVolumes(String text) {
        return DISK.matcher(text)
                .replaceAll(disk -> volumes.getOrDefault(disk.group(), "(destroyed)"));
    }

    private String storageText(Random random) {
        StringBuilder text = new StringBuilder();
        storages.forEach((name, kinds) -> {
            List<String> items = new ArrayList<>(kinds);
            Collections.shuffle(items, random);
            text.append(
                    "dir: %s\n\tpath /%1$s\n\tcontent %s\n\n"
                            .formatted(name, String.join(",", items)));
        });
        return text.toString();
    }

    private String userText() {
        List<Guest> byId =
                guests.values().stream().sorted(comparingInt(guest -> guest.id)).toList();
        StringBuilder text = new StringBuilder("user:ben@pve:1:0::::::\n\n");
        for (String pool : POOLS) {
            String members =
                    byId.stream()
                            .filter(guest -> guest.pool.equals(Optional.of(pool)))
                            .map(guest -> Integer.toString(guest.id))
                            .collect(joining(","));
            text.append("pool:%s::%s::\n".formatted(pool, members));
        }
        for (Guest guest : byId) {
            if (!guest.roles.isEmpty()) {
                text.append(
                        "acl:1:/vms/%d:ben@pve:%s:\n"
                                .formatted(guest.id, String.join(",", guest.roles)));
            }
        }
        return text.toString();
    }

    /** What was chosen, without nodes, snapshots and unused disks. */
    Map<Fact, String> facts() {
        Map<Fact, String> all = new HashMap<>();
        guests.forEach((life, guest) -> {
            Map<String, String> own = new HashMap<>(guest.chosen);
            own.keySet().removeIf(name -> name.startsWith(UNUSED));
            guest.pool.ifPresent(pool -> own.put("pool", pool));
            guest.roles.forEach(role -> own.put(role, "granted"));
            if (!guest.rules.isEmpty()) {
                own.put("rules", guest.rules.toString());
            }
            own.forEach((name, value) ->
                    all.put(new Fact("life " + life, guest.id + " " + name), value));
        });
        storages.forEach((name, kinds) ->
                kinds.forEach(kind -> all.put(new Fact(name, name + " " + kind), "allowed")));
        return all;
    }

    /** Facts as sorted lines, such as {@code 100 cores 2}, with the present volumes of disks. */
    List<String> lines(Map<Fact, String> facts) {
        return facts.entrySet().stream()
                .map(fact -> withVolumes(fact.getKey().name + " " + fact.getValue()))
                .sorted()
                .toList();
    }
}
