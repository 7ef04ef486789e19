package org.jpmxcfs.fuse.http.api;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;
import org.jpmxcfs.transport.ipc.GuestProperties;
import tools.jackson.databind.node.ObjectNode;

/**
 * The names of the guests of a tree, for its listings. A configuration is read when its name is
 * first needed, and again after it has changed: a search needs all names. Any thread.
 */
final class GuestNames {
    private static final Map<GuestType, String> PROPERTIES =
            Map.of(GuestType.QEMU, "name", GuestType.LXC, "hostname");

    private final Map<Long, Read> readById = new ConcurrentHashMap<>();

    /** The name that a guest had, or null. Each change of a configuration makes a new guest. */
    private record Read(Guest guest, String name) {}

    String of(Tree tree, Guest guest) {
        Read known = readById.get(guest.id());
        if (known == null || known.guest != guest) {
            known = new Read(guest, read(tree, guest));
            readById.put(guest.id(), known);
        }
        return known.name;
    }

    private static String read(Tree tree, Guest guest) {
        Content config = tree.guestConfig(guest.id());
        return config == null ? null : in(guest.type(), config.toBytes()).orElse(null);
    }

    /** The name in a version of a file, if that is the configuration of a guest. */
    static Optional<String> in(String path, byte[] content) {
        return Optional.ofNullable(GuestPath.parse(path))
                .flatMap(guest -> in(guest.type(), content));
    }

    private static Optional<String> in(GuestType type, byte[] config) {
        return Optional.ofNullable(PROPERTIES.get(type)).map(GuestProperties.read(config)::get);
    }

    /** Whether the name or the id of a guest contains this text, which is in lower case. */
    boolean matches(Tree tree, Guest guest, String text) {
        if (Long.toString(guest.id()).contains(text)) {
            return true;
        }
        String name = of(tree, guest);
        return name != null && name.toLowerCase(Locale.ROOT).contains(text);
    }

    /** The inodes of the configurations of all guests that match a text; none for an empty one. */
    Set<Long> search(Tree tree, String text) {
        Set<Long> inodes = new HashSet<>();
        for (Guest guest : text.isEmpty() ? List.<Guest>of() : tree.guests().list()) {
            if (matches(tree, guest, text)) {
                inodes.add(guest.inode());
            }
        }
        return inodes;
    }

    /** Adds {@code guestName} to a file of a tree, if its path is that of a guest with a name. */
    ObjectNode addTo(Tree tree, ObjectNode json) {
        Guest guest = guestAt(tree, json.path("path").asString());
        String name = guest == null ? null : of(tree, guest);
        return name == null ? json : json.put("guestName", name);
    }

    /** The guest whose configuration has this path, or null. */
    static Guest guestAt(Tree tree, String path) {
        GuestPath parsed = GuestPath.parse(path);
        return parsed == null ? null : tree.guests().get(parsed.id());
    }

    /** Forgets guests that are gone. The tree is not asked for while there are none. */
    void prune(Supplier<Tree> present) {
        if (!readById.isEmpty()) {
            Tree tree = present.get();
            readById.keySet().removeIf(id -> tree.guests().get(id) == null);
        }
    }
}
