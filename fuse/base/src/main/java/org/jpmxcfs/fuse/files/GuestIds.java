package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;

public final class GuestIds {
    public static final long MIN = 100;

    public static final long MAX = 999_999_999;

    private static final Pattern NEXT_ID =
            Pattern.compile("^next-id:.*?\\blower=(\\d{1,9})", Pattern.MULTILINE);

    private final SortedMap<Long, GuestPath> paths = new TreeMap<>();
    private final long lowest; // from which on Proxmox gives new guests their ids

    private GuestIds(long lowest) {
        this.lowest = lowest;
    }

    public static GuestIds of(SharedFiles files) throws IOException {
        String options = Names.ofBytes(files.read("datacenter.cfg").orElse(new byte[0]));
        Matcher next = NEXT_ID.matcher(options);
        GuestIds ids =
                new GuestIds(next.find() ? Math.max(MIN, Long.parseLong(next.group(1))) : MIN);
        for (String node : files.list("nodes")) {
            on(node, files).forEach(guest -> ids.paths.put(guest.id(), guest));
        }
        return ids;
    }

    public static List<GuestPath> on(String node, SharedFiles files) throws IOException {
        List<GuestPath> guests = new ArrayList<>();
        for (GuestType type : GuestType.values()) {
            String directory = GuestPath.NODES + node + "/" + type.directory();
            for (String name : files.list(directory)) {
                GuestPath guest = GuestPath.parse(directory + "/" + name);
                if (guest != null) {
                    guests.add(guest);
                }
            }
        }
        guests.sort(Comparator.comparing(GuestPath::id));
        return guests;
    }

    /** The path of the configuration of the guest with an id; empty if the id is free. */
    public Optional<GuestPath> holder(long id) {
        return Optional.ofNullable(paths.get(id));
    }

    public List<GuestPath> paths() {
        return List.copyOf(paths.values());
    }

    /** The lowest ids that no guest has and that are not reserved. */
    public List<Long> free(int count, Collection<Long> reserved) {
        List<Long> free = new ArrayList<>();
        for (long id = lowest; free.size() < count && id <= MAX; id++) {
            if (!paths.containsKey(id) && !reserved.contains(id)) {
                free.add(id);
            }
        }
        return free;
    }
}
