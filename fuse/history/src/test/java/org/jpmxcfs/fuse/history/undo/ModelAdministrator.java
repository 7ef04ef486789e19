package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.ModelCluster.UNUSED;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.ModelCluster.Guest;

/** Chooses random operations that Proxmox would allow in the present state of a model. */
final class ModelAdministrator {
    /**
     * An operation, named after its task. It can be replayed without an earlier one.
     *
     * @param ifUndone what takes its place in a history without it
     */
    record Operation(String task, Consumer<ModelCluster> effect, Consumer<ModelCluster> ifUndone) {
        private Operation(String task, Consumer<ModelCluster> effect) {
            this(task, effect, _ -> {});
        }

        private Operation and(Consumer<ModelCluster> more) {
            return new Operation(task, effect.andThen(more), ifUndone);
        }

        private Operation storing(String disk, String volume) {
            return and(cluster -> cluster.volumes.put(disk, volume));
        }
    }

    private static final List<String> SETTINGS = List.of("cores", "memory", "sockets");
    private static final List<String> SLOTS = List.of("scsi1", "scsi2");
    private static final List<String> CONTENTS = List.of("iso", "backup", "vztmpl");
    private static final List<String> ROLES = List.of("PVEAuditor", "PVEVMAdmin");
    private static final List<String> NICS =
            List.of(
                    "virtio=BC:24:11:00:00:01,bridge=vmbr0",
                    "virtio=BC:24:11:00:00:02,bridge=vmbr0");

    private final ModelCluster model;
    private final Random random;
    private int serial; // numbers the lives of guests, disks and rules

    ModelAdministrator(ModelCluster model, Random random) {
        this.model = model;
        this.random = random;
    }

    Operation next() {
        int id = 100 + random.nextInt(2);
        Optional<Integer> life = lifeOf(id);
        if (life.isEmpty()) {
            return create(id);
        }
        Guest now = model.guests.get(life.get());
        if (now.lock.isPresent()) {
            return of("vzdump", life.get(), guest -> guest.lock = Optional.empty());
        }
        return switch (random.nextInt(12)) {
            case 0 -> editStorage();
            case 1, 2 -> runTask(life.get(), now);
            case 3, 4 -> editSetting(life.get(), now);
            case 5 -> editNic(life.get(), now);
            case 6 -> editPool(life.get(), now);
            case 7 -> editRole(life.get(), now);
            case 8 -> editRules(life.get(), now);
            default -> editDisks(life.get(), now);
        };
    }

    // --- guests ---------------------------------------------------------------------------------

    private Operation create(int id) {
        int life = ++serial;
        String disk = newDisk();
        Map<String, String> settings = Map.of("name", "guest" + life, "cores", "1", "scsi1", disk);
        return new Operation(
                        "qmcreate", cluster -> cluster.guests.put(life, new Guest(id, settings)))
                .storing(disk, newVolume(id));
    }

    private Operation runTask(int life, Guest now) {
        String node = now.node.equals("a") ? "b" : "a";
        return switch (random.nextInt(7)) {
            case 0 -> of("vzdump", life, guest -> guest.lock = Optional.of("backup"));
            case 1 -> of("qmigrate", life, guest -> guest.node = node);
            case 2 ->
                    new Operation(
                            "qmstart", edit(life, Guest::restart), edit(life, Guest::dropPending));
            case 3, 4 -> new Operation("qmdestroy", cluster -> cluster.guests.remove(life));
            default ->
                    now.snapshots.isEmpty() || random.nextBoolean()
                            ? takeSnapshot(life, now)
                            : rollBack(life, now);
        };
    }

    private static Operation takeSnapshot(int life, Guest now) {
        String name = "s" + now.snapshots.size();
        Map<String, String> taken = new TreeMap<>(now.active);
        taken.keySet().removeIf(setting -> setting.startsWith(UNUSED));
        return of(
                "qmsnapshot",
                life,
                guest -> {
                    guest.snapshots.put(name, taken);
                    guest.parent = Optional.of(name);
                });
    }

    /** Disks that the snapshot does not have become unused. */
    private Operation rollBack(int life, Guest now) {
        String name = pick(List.copyOf(now.snapshots.keySet()));
        Map<String, String> settings = new TreeMap<>(now.snapshots.get(name));
        for (String value : now.chosen.values()) {
            if (model.volumes.containsKey(value) && !settings.containsValue(value)) {
                settings.put(freeUnusedSlot(settings), value);
            }
        }
        return of(
                "qmrollback",
                life,
                guest -> {
                    guest.choose(settings);
                    guest.parent = Optional.of(name);
                });
    }

    private Operation editSetting(int life, Guest now) {
        String name = pick(SETTINGS);
        Optional<String> value = pickOther(List.of("1", "2", "3"), now.get(name));
        boolean isPending = random.nextInt(3) == 0;
        return of("qmconfig", life, guest -> guest.set(name, value, isPending));
    }

    /** Gives the guest a MAC address that is free, or removes its network device. */
    private Operation editNic(int life, Guest now) {
        List<String> free = new ArrayList<>(NICS);
        free.removeAll(model.values().toList());
        Optional<String> value = pickOther(free, now.get("net0"));
        return of("qmconfig", life, guest -> guest.set("net0", value, false));
    }

    // --- disks ----------------------------------------------------------------------------------

    private Operation editDisks(int life, Guest now) {
        String slot = pick(SLOTS);
        String disk = now.chosen.get(slot);
        if (disk == null) {
            return attachOrAdd(life, now, slot);
        }
        // Proxmox neither frees nor renames a volume that has snapshots.
        boolean hasSnapshots =
                now.snapshots.values().stream().anyMatch(taken -> taken.containsValue(disk));
        return switch (hasSnapshots ? 0 : random.nextInt(5)) {
            case 0, 1 -> moveSetting(life, slot, freeUnusedSlot(now.chosen), disk);
            case 2 -> moveDisk(life, now, disk);
            case 3 -> reassign(life, now, slot, disk);
            default -> destroyDisk(life, slot, disk);
        };
    }

    private Operation attachOrAdd(int life, Guest now, String slot) {
        List<String> unused =
                now.chosen.keySet().stream().filter(name -> name.startsWith(UNUSED)).toList();
        if (!unused.isEmpty() && random.nextInt(3) > 0) {
            String from = pick(unused);
            return moveSetting(life, from, slot, now.chosen.get(from));
        }
        String disk = newDisk();
        return of("qmconfig", life, guest -> guest.set(slot, Optional.of(disk), false))
                .storing(disk, newVolume(now.id));
    }

    private static Operation moveSetting(int life, String from, String to, String disk) {
        return of(
                "qmconfig",
                life,
                guest -> {
                    guest.set(from, Optional.empty(), false);
                    guest.set(to, Optional.of(disk), false);
                });
    }

    /** Copies the data to a new volume. The source is deleted, or stays as an unused disk. */
    private Operation moveDisk(int life, Guest now, String disk) {
        String stale = newDisk();
        String slot = freeUnusedSlot(now.chosen);
        Optional<String> kept = Optional.of(stale).filter(_ -> random.nextInt(3) > 0);
        return of("qmmove", life, guest -> guest.set(slot, kept, false))
                .storing(stale, model.volumes.get(disk))
                .storing(disk, newVolume(now.id));
    }

    /** Gives the disk to the other guest, which renames its volume. */
    private Operation reassign(int life, Guest now, String slot, String disk) {
        int otherId = now.id == 100 ? 101 : 100;
        Optional<Integer> other = lifeOf(otherId);
        Optional<String> free =
                other.flatMap(model::guest)
                        .filter(guest -> guest.lock.isEmpty() && guest.node.equals(now.node))
                        .flatMap(guest -> freeSlot(guest.chosen, SLOTS.stream()));
        if (free.isEmpty()) {
            return moveDisk(life, now, disk);
        }
        return of("qmmove", life, guest -> guest.set(slot, Optional.empty(), false))
                .and(edit(other.get(), guest -> guest.set(free.get(), Optional.of(disk), false)))
                .storing(disk, newVolume(otherId));
    }

    private static Operation destroyDisk(int life, String slot, String disk) {
        return of("qmconfig", life, guest -> guest.set(slot, Optional.empty(), false))
                .and(cluster -> cluster.volumes.remove(disk));
    }

    private String newDisk() {
        return "#" + ++serial;
    }

    /** Proxmox takes the first free name, and so uses names again. Other makers' plugins do not. */
    private String newVolume(int id) {
        if (random.nextInt(3) == 0) {
            return "san:pm-%08x_%d".formatted(++serial, id);
        }
        List<String> used = model.values().map(model::withVolumes).toList();
        return numbered(number -> "nas:%d/vm-%1$d-disk-%d.raw".formatted(id, number))
                .filter(Predicate.not(used::contains))
                .findFirst()
                .orElseThrow();
    }

    private static String freeUnusedSlot(Map<String, String> settings) {
        return freeSlot(settings, numbered(number -> UNUSED + number)).orElseThrow();
    }

    private static Optional<String> freeSlot(Map<String, String> settings, Stream<String> slots) {
        return slots.filter(Predicate.not(settings::containsKey)).findFirst();
    }

    private static Stream<String> numbered(IntFunction<String> name) {
        return IntStream.iterate(0, number -> number + 1).mapToObj(name);
    }

    // --- other files ----------------------------------------------------------------------------

    private Operation editPool(int life, Guest now) {
        Optional<String> pool =
                now.pool.isPresent() ? Optional.empty() : Optional.of(pick(ModelCluster.POOLS));
        return of("pool", life, guest -> guest.pool = pool);
    }

    private Operation editRole(int life, Guest now) {
        String role = pick(ROLES);
        return now.roles.contains(role)
                ? of("acl", life, guest -> guest.roles.remove(role))
                : of("acl", life, guest -> guest.roles.add(role));
    }

    /** Deletes a rule of the guest's firewall, or adds one at the top. */
    private Operation editRules(int life, Guest now) {
        if (!now.rules.isEmpty() && random.nextBoolean()) {
            String rule = pick(now.rules);
            return of("firewall", life, guest -> guest.rules.remove(rule));
        }
        String rule = "IN DROP -p tcp -dport " + ++serial;
        return of(
                "firewall",
                life,
                guest -> {
                    guest.hasFirewall = true;
                    guest.rules.add(0, rule);
                });
    }

    private Operation editStorage() {
        String name = pick(List.of("one", "two"));
        SortedSet<String> now = model.storages.get(name);
        if (now == null) {
            return new Operation(
                    "storage",
                    cluster -> cluster.storages.put(name, new TreeSet<>(List.of("images"))));
        } else if (random.nextInt(6) == 0) {
            return new Operation("storage", cluster -> cluster.storages.remove(name));
        }
        String kind = pick(CONTENTS);
        boolean isAdded = !now.contains(kind);
        return new Operation(
                "storage",
                cluster -> {
                    SortedSet<String> kinds = cluster.storages.getOrDefault(name, new TreeSet<>());
                    kinds.remove(kind);
                    if (isAdded) {
                        kinds.add(kind);
                    }
                });
    }

    // --- choices --------------------------------------------------------------------------------

    private Optional<Integer> lifeOf(int id) {
        return model.guests.keySet().stream()
                .filter(life -> model.guests.get(life).id == id)
                .findFirst();
    }

    private static Operation of(String task, int life, Consumer<Guest> effect) {
        return new Operation(task, edit(life, effect));
    }

    private static Consumer<ModelCluster> edit(int life, Consumer<Guest> effect) {
        return cluster -> cluster.guest(life).ifPresent(effect);
    }

    /** One of the values or none, and not the present one if there is a choice. */
    private Optional<String> pickOther(List<String> values, Optional<String> present) {
        List<Optional<String>> choices =
                Stream.concat(
                                values.stream().map(Optional::of),
                                Stream.of(Optional.<String>empty()))
                        .filter(value -> !value.equals(present))
                        .toList();
        return choices.isEmpty() ? present : pick(choices);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
