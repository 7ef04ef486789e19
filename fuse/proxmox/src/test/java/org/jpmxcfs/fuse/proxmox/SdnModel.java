package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Names;

/**
 * What Proxmox VE 9.3 does to the VNets of a tree, to their permissions and to the pool {@code
 * lab}. It shares no code with the product. An entry is {@code ZONE/VNET ROLE}, or {@code ZONE/VNET
 * pool}; all roles are of the user {@code carl@pve}.
 */
public record SdnModel(SharedFiles files) {
    public static final String USERS = "user.cfg";
    public static final String VNETS = "sdn/vnets.cfg";
    public static final String APPLIED = "sdn/.running-config";
    public static final String IN_POOL = "pool";

    private static final Pattern PENDING_VNET = Pattern.compile("vnet: (\\w+)\n\tzone (\\w+)");
    private static final Pattern APPLIED_VNET = Pattern.compile("\"(\\w+)\":\\{\"zone\":\"(\\w+)");
    private static final Pattern GRANT =
            Pattern.compile("acl:1:/sdn/zones/(\\w+/\\w+):carl@pve:(\\w+):");
    private static final Pattern NETWORK = Pattern.compile("vnet/(\\w+/\\w+)");

    /** The zones za and zb, and the VNet vault in za, which is in the pool and bars carl. */
    public void begin() throws IOException {
        files.makeDirectoriesAbove(VNETS);
        write("sdn/zones.cfg", "simple: za\n\nsimple: zb\n");
        write(USERS, "user:carl@pve:1:0::::::\npool:lab:::::\n");
        place("vault", "za");
        apply();
        toggle("vault", "NoAccess");
        toggle("vault", IN_POOL);
    }

    /** Creates a pending VNet, or moves it to another zone. */
    public void place(String vnet, String zone) throws IOException {
        SortedMap<String, String> zones = pending();
        zones.put(vnet, zone);
        writePending(zones);
    }

    public void delete(String vnet) throws IOException {
        SortedMap<String, String> zones = pending();
        zones.remove(vnet);
        writePending(zones);
    }

    /** Adds a role or the pool to an applied VNet, or takes it away. */
    public void toggle(String vnet, String role) throws IOException {
        NavigableSet<String> entries = entries();
        String entry = applied().get(vnet) + "/" + vnet + " " + role;
        if (!entries.remove(entry)) {
            entries.add(entry);
        }
        writeEntries(entries);
    }

    public void apply() throws IOException {
        SortedMap<String, String> next = pending();
        NavigableSet<String> entries = entries();
        for (Map.Entry<String, String> vnet : applied().entrySet()) {
            String zone = next.get(vnet.getKey());
            String from = vnet.getValue() + "/" + vnet.getKey() + " ";
            String to = zone + "/" + vnet.getKey() + " ";
            List<String> own = entries.stream().filter(it -> it.startsWith(from)).toList();
            own.forEach(entries::remove);
            if (zone != null && !own.isEmpty()) {
                assertFalse(
                        entries.stream().anyMatch(it -> it.startsWith(to)),
                        "Proxmox refuses to move permissions onto others");
                own.forEach(entry -> entries.add(entry.replace(from, to)));
            }
        }
        if (!entries.equals(entries())) {
            writeEntries(entries);
        }
        String vnets =
                next.entrySet().stream()
                        .map(it -> "\"%s\":{\"zone\":\"%s\"}".formatted(it.getKey(), it.getValue()))
                        .collect(Collectors.joining(","));
        write(APPLIED, "{\"vnets\":{\"ids\":{" + vnets + "}}}");
    }

    /** The zone of each pending VNet. */
    public SortedMap<String, String> pending() throws IOException {
        return zonesIn(VNETS, PENDING_VNET);
    }

    public SortedMap<String, String> applied() throws IOException {
        return zonesIn(APPLIED, APPLIED_VNET);
    }

    public NavigableSet<String> entries() throws IOException {
        NavigableSet<String> entries = new TreeSet<>();
        String text = text(USERS);
        GRANT.matcher(text).results().forEach(it -> entries.add(it.group(1) + " " + it.group(2)));
        NETWORK.matcher(text).results().forEach(it -> entries.add(it.group(1) + " " + IN_POOL));
        return entries;
    }

    private SortedMap<String, String> zonesIn(String path, Pattern vnet) throws IOException {
        SortedMap<String, String> zones = new TreeMap<>();
        vnet.matcher(text(path)).results().forEach(it -> zones.put(it.group(1), it.group(2)));
        return zones;
    }

    private void writePending(SortedMap<String, String> zones) throws IOException {
        write(
                VNETS,
                zones.entrySet().stream()
                        .map(it -> "vnet: " + it.getKey() + "\n\tzone " + it.getValue() + "\n\n")
                        .collect(Collectors.joining()));
    }

    private void writeEntries(NavigableSet<String> entries) throws IOException {
        List<String> lines = new ArrayList<>(text(USERS).lines().toList());
        lines.removeIf(GRANT.asMatchPredicate());
        List<String> networks = new ArrayList<>();
        for (String entry : entries) {
            String[] words = entry.split(" ", 2);
            if (words[1].equals(IN_POOL)) {
                networks.add("vnet/" + words[0]);
            } else {
                lines.add("acl:1:/sdn/zones/%s:carl@pve:%s:".formatted(words[0], words[1]));
            }
        }
        String pool = "pool:lab::::" + String.join(",", networks) + ":";
        lines.replaceAll(line -> line.startsWith("pool:lab:") ? pool : line);
        write(USERS, String.join("\n", lines) + "\n");
    }

    public String text(String path) throws IOException {
        return files.read(path).map(Names::ofBytes).orElse("");
    }

    public void write(String path, String text) throws IOException {
        files.replace(path, Names.toBytes(text));
    }
}
