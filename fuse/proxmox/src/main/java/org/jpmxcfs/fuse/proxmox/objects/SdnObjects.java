package org.jpmxcfs.fuse.proxmox.objects;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.JsonNode;

/**
 * The objects of SDN that can have permissions, in one version of the tree.
 *
 * <p>SDN has two configurations. The <em>pending</em> one is in the files {@code sdn/TYPE.cfg}. An
 * apply copies it to the <em>applied</em> one in {@link #APPLIED}, which the networks and the
 * {@linkplain SdnAccess permissions} follow.
 *
 * @param zones the zone of each VNet
 */
public record SdnObjects(Set<ObjectKey> keys, Map<ObjectKey, String> zones) {
    public static final String APPLIED = "sdn/.running-config";

    /** The note of a plan that writes a file which {@link #needsApply needs an apply}. */
    public static final String APPLY_NOTE =
            "the changes of SDN take effect when SDN is applied; 'pvesh set /cluster/sdn' applies all that is pending";

    static final String VNETS = "vnets";
    private static final String ROUTE_MAPS = "route-maps";

    /** Each is the name of a file, a field of the applied configuration and a part of ACL paths. */
    static final List<String> TYPES =
            List.of("zones", VNETS, "controllers", "fabrics", ROUTE_MAPS, "prefix-lists");

    private static final List<String> PATHS =
            Stream.concat(TYPES.stream().map(SdnObjects::fileOf), Stream.of(APPLIED)).toList();

    /** Gives the files of one version of the tree. */
    @FunctionalInterface
    public interface Version {
        Optional<byte[]> content(String path) throws IOException;
    }

    public SdnObjects {
        keys = Set.copyOf(keys);
        zones = Map.copyOf(zones);
    }

    /** The files that {@link #of} reads. */
    public static List<String> paths() {
        return PATHS;
    }

    public static boolean areDefinedIn(String path) {
        return PATHS.contains(path);
    }

    /** Whether the networks ignore a new version of a file until SDN is applied. */
    public static boolean needsApply(String path) {
        return areDefinedIn(path) || ObjectKind.SUBNET.sectionFile().orElseThrow().equals(path);
    }

    /** Whether a key is of one of the types. */
    public static boolean isKey(ObjectKey key) {
        return key.kind()
                .sectionFile()
                .or(() -> Optional.of(key.name().split(" ", 2)[0]))
                .filter(SdnObjects::areDefinedIn)
                .isPresent();
    }

    /** The pending and the applied objects. A VNet that is applied has its applied zone. */
    public static SdnObjects of(Version tree) throws IOException {
        Set<ObjectKey> keys = new HashSet<>();
        Map<ObjectKey, String> zones = new HashMap<>();
        for (String type : TYPES) {
            String path = fileOf(type);
            String text = tree.content(path).map(Names::ofBytes).orElse("");
            for (SectionFile.Section section : SectionFile.of(path, text, _ -> {}).sections()) {
                ObjectKey key = keyOfSection(type, section.id());
                keys.add(key);
                if (type.equals(VNETS)) {
                    section.property("zone").ifPresent(zone -> zones.put(key, zone));
                }
            }
        }
        return new SdnObjects(keys, zones).overlaidWith(applied(tree.content(APPLIED)));
    }

    /** The objects in a content of {@link #APPLIED}; none if it is damaged. */
    public static SdnObjects applied(Optional<byte[]> content) {
        JsonNode config;
        try {
            config = StatusJson.parse(content.orElseGet(() -> Names.toBytes("{}")));
        } catch (IOException damaged) {
            return new SdnObjects(Set.of(), Map.of());
        }
        Set<ObjectKey> keys = new HashSet<>();
        Map<ObjectKey, String> zones = new HashMap<>();
        for (String type : TYPES) {
            for (Map.Entry<String, JsonNode> section : config.path(type).path("ids").properties()) {
                ObjectKey key = keyOfSection(type, section.getKey());
                keys.add(key);
                if (type.equals(VNETS)) {
                    section.getValue()
                            .path("zone")
                            .stringValueOpt()
                            .ifPresent(zone -> zones.put(key, zone));
                }
            }
        }
        return new SdnObjects(keys, zones);
    }

    /** The objects of both; the other's zone of a VNet counts. */
    public SdnObjects overlaidWith(SdnObjects other) {
        Set<ObjectKey> allKeys = new HashSet<>(keys);
        allKeys.addAll(other.keys);
        Map<ObjectKey, String> allZones = new HashMap<>(zones);
        allZones.putAll(other.zones);
        return new SdnObjects(allKeys, allZones);
    }

    /** Those that the other lacks. */
    public SdnObjects without(SdnObjects other) {
        Map<ObjectKey, String> rest = new HashMap<>(zones);
        rest.keySet().removeAll(other.keys);
        return new SdnObjects(
                keys.stream().filter(key -> !other.keys.contains(key)).collect(Collectors.toSet()),
                rest);
    }

    /** A route map consists of the sections {@code NAME_ORDER}. */
    private static ObjectKey keyOfSection(String type, String id) {
        return keyOf(type, type.equals(ROUTE_MAPS) ? id.replaceFirst("_\\d+$", "") : id);
    }

    static ObjectKey keyOf(String type, String id) {
        String path = fileOf(type);
        return ObjectKind.ofSectionFile(path)
                .map(kind -> new ObjectKey(kind, id))
                .orElseGet(() -> new ObjectKey(ObjectKind.SECTION, path + " " + id));
    }

    private static String fileOf(String type) {
        return "sdn/" + type + ".cfg";
    }
}
