package org.jpmxcfs.fuse.history.git;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jpmxcfs.fuse.proxmox.SecretSettings.ScannedLine;

/**
 * Finds the secret of the present file that each mask of an edited file stands for.
 *
 * <p>A mask belongs to the secret with its name and its line. Equal lines are told apart by the
 * lines above them. If that leaves one mask and one secret of a name in the same position, their
 * line or label was edited. Any other mask gets no secret.
 */
final class SecretPairing {
    /** Bounds the work for a file with many equal lines. */
    private static final int DISTANCE_MAX = 100;

    private static final int UP = -1;
    private static final int DOWN = 1;

    /**
     * A secret or a mask in a file. Lines can be huge and have many secrets, so they are interned,
     * and never copied into a key.
     *
     * @param name with those of its sections
     * @param maskedLine the line that has it
     * @param number counts the secrets of its name in that line
     * @param line the index of that line
     * @param offset its index in the file
     */
    record Secret(
            List<String> name, String maskedLine, int number, int line, int offset, String text) {
        List<Object> withName() {
            return List.of(name, text);
        }

        List<Object> inLine() {
            return List.of(name, maskedLine, number);
        }
    }

    /** Masks, and the secrets that they could stand for, each in the order of their file. */
    private record Group(List<Secret> masks, List<Secret> secrets) {
        boolean isPair() {
            return masks.size() == 1 && secrets.size() == 1;
        }

        List<Group> split(Function<Secret, Object> ofMask, Function<Secret, Object> ofSecret) {
            Map<Object, List<Secret>> byKey = secrets.stream().collect(groupingBy(ofSecret));
            return masks.stream().collect(groupingBy(ofMask)).entrySet().stream()
                    .filter(same -> byKey.containsKey(same.getKey()))
                    .map(same -> new Group(same.getValue(), byKey.get(same.getKey())))
                    .toList();
        }
    }

    /** The masked lines of a file. Empty lines tell nothing apart, so they are left out. */
    private static final class Surroundings {
        private final List<String> lines = new ArrayList<>();
        private final int[] positions;

        Surroundings(List<ScannedLine> file) {
            positions = new int[file.size()];
            for (int index = 0; index < file.size(); index++) {
                positions[index] = lines.size();
                String text = file.get(index).masked().strip();
                if (!text.isEmpty() && !text.equals("#")) {
                    lines.add(text.intern());
                }
            }
        }

        /** The line at a distance from a secret; empty beyond the ends of the file. */
        String at(Secret secret, int distance) {
            int position = positions[secret.line] + distance;
            return position >= 0 && position < lines.size() ? lines.get(position) : "";
        }
    }

    private final Surroundings edited;
    private final Surroundings present;

    SecretPairing(List<ScannedLine> edited, List<ScannedLine> present) {
        this.edited = new Surroundings(edited);
        this.present = new Surroundings(present);
    }

    /** The secret of each mask that certainly has one, in a modifiable map. */
    Map<Secret, Secret> pairs(List<Secret> masks, List<Secret> secrets) {
        Map<Secret, Secret> meant = new HashMap<>();
        for (Group named : new Group(masks, secrets).split(Secret::name, Secret::name)) {
            Map<Secret, Secret> pairs = new HashMap<>();
            for (Group equal : named.split(Secret::inLine, Secret::inLine)) {
                pairs.putAll(ofEqualLines(equal));
            }
            addLeftOver(named, pairs);
            meant.putAll(pairs);
        }
        return meant;
    }

    private Map<Secret, Secret> ofEqualLines(Group group) {
        int count = group.masks.size();
        if (group.isPair()) {
            return Map.of(group.masks.getFirst(), group.secrets.getFirst());
        } else if (count != group.secrets.size()) {
            return Map.of();
        }
        Map<Secret, Secret> above = byNeighbors(group, UP);
        Map<Secret, Secret> below = byNeighbors(group, DOWN);
        // Labels may also stand below their secrets, unless only the lines above explain all masks.
        boolean mayBeBelow = below.size() == count || above.size() < count;
        addLeftOver(group, above);
        return mayBeBelow && !above.entrySet().containsAll(below.entrySet()) ? Map.of() : above;
    }

    /** Pairs each mask with the only secret that has the same lines next to it in a direction. */
    private Map<Secret, Secret> byNeighbors(Group group, int direction) {
        Map<Secret, Secret> pairs = new HashMap<>();
        List<Group> open = List.of(group);
        for (int steps = 1; steps <= DISTANCE_MAX && !open.isEmpty(); steps++) {
            int distance = steps * direction;
            List<Group> parts = new ArrayList<>();
            for (Group one : open) {
                parts.addAll(
                        one.split(
                                mask -> edited.at(mask, distance),
                                secret -> present.at(secret, distance)));
            }
            parts.stream()
                    .filter(Group::isPair)
                    .forEach(pair -> pairs.put(pair.masks.getFirst(), pair.secrets.getFirst()));
            open = parts.stream().filter(not(Group::isPair)).toList();
        }
        return pairs;
    }

    /** Adds the only mask and the only secret without a partner, if their positions are equal. */
    private static void addLeftOver(Group group, Map<Secret, Secret> pairs) {
        int count = group.masks.size();
        if (count != group.secrets.size() || pairs.size() != count - 1) {
            return;
        }
        Set<Secret> taken = new HashSet<>(pairs.values());
        for (int index = 0; index < count; index++) {
            if (!taken.contains(group.secrets.get(index))) {
                pairs.putIfAbsent(group.masks.get(index), group.secrets.get(index));
            }
        }
    }
}
