package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;
import org.jpmxcfs.transport.ipc.GuestProperties;

/**
 * The names of guests, which their configurations hold. A configuration is read when its name is
 * first needed, and again after it has changed: a search needs all names. Any thread.
 */
final class GuestNames {
    private static final Map<GuestType, String> PROPERTIES =
            Map.of(GuestType.QEMU, "name", GuestType.LXC, "hostname");

    private final Supplier<Tree> tree;
    private final Map<Long, Read> readById = new ConcurrentHashMap<>();

    /** The name that a guest had, or null. Each change of a configuration makes a new guest. */
    private record Read(Guest guest, String name) {}

    GuestNames(Supplier<Tree> tree) {
        this.tree = tree;
    }

    String of(Guest guest) {
        Read known = readById.get(guest.id());
        if (known == null || known.guest != guest) {
            known = new Read(guest, read(guest));
            readById.put(guest.id(), known);
        }
        return known.name;
    }

    private String read(Guest guest) {
        String property = PROPERTIES.get(guest.type());
        Content config = property == null ? null : tree.get().guestConfig(guest.id());
        return config == null ? null : GuestProperties.read(config.toBytes()).get(property);
    }

    /** Whether the name or the id of a guest contains this text, which is in lower case. */
    boolean matches(Guest guest, String text) {
        if (Long.toString(guest.id()).contains(text)) {
            return true;
        }
        String name = of(guest);
        return name != null && name.toLowerCase(Locale.ROOT).contains(text);
    }

    /** The inodes of the configurations of all guests that match a text; none for an empty one. */
    Set<Long> search(String text) {
        Set<Long> inodes = new HashSet<>();
        for (Guest guest : text.isEmpty() ? List.<Guest>of() : tree.get().guests().list()) {
            if (matches(guest, text)) {
                inodes.add(guest.inode());
            }
        }
        return inodes;
    }

    /** Adds {@code guestName} to a file or a change, if its path is that of a guest with a name. */
    ObjectNode addTo(ObjectNode json) {
        GuestPath path = GuestPath.parse(json.path("to").asText(json.path("path").asText()));
        Guest guest = path == null ? null : tree.get().guests().get(path.id());
        String name = guest == null ? null : of(guest);
        return name == null ? json : json.put("guestName", name);
    }

    void prune() {
        readById.keySet().removeIf(id -> tree.get().guests().get(id) == null);
    }
}
