package org.jpmxcfs.fuse.proxmox.objects;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.UserFile.Entry;
import org.jpmxcfs.fuse.proxmox.UserFile.EntryType;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects.Version;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/**
 * The entries of {@code user.cfg} that belong to {@link SdnObjects}: their permissions, and the
 * VNets in pools.
 *
 * <p>An entry of a VNet names the VNet's zone, and has no effect if that is another zone. When SDN
 * is applied, Proxmox VE 9.3 drops the entries of deleted objects, and moves those of a VNet that
 * has changed its zone. So whoever writes SDN's past back has to do the reverse. Otherwise a VNet
 * is without its {@code NoAccess}, and open to all users of its zone.
 */
public final class SdnAccess {
    /** The field of a pool that lists its VNets. */
    public static final String NETWORK = "network";

    /** Explains an edit of {@code user.cfg} that the user has not asked for. */
    public static final String FOLLOW_NOTE =
            "in user.cfg, the permissions and pool entries of SDN follow their objects";

    private static final String PATH = "path";

    /** The zone of the bridges that are no VNets. */
    private static final String LOCAL_ZONE = "localnetwork";

    private static final Pattern OF_VNET =
            Pattern.compile("(?:/*sdn/+zones/+|vnet/)(?<zone>[^/]+)/+(?<id>[^/]+)(?:/.*)?");
    private static final Pattern OF_OTHER = Pattern.compile("/*sdn/+([^/]+)/+([^/]+)(?:/.*)?");

    private SdnAccess() {}

    /**
     * The object to which an entry belongs.
     *
     * @param zone in which the entry expects a VNet; empty for other objects
     */
    public record Owner(ObjectKey key, String zone) {}

    /** The owner of an ACL path or of a pool's network, if that is an object of SDN. */
    public static Optional<Owner> ownerOf(String place) {
        Matcher vnet = OF_VNET.matcher(place);
        if (vnet.matches()) {
            ObjectKey key = SdnObjects.keyOf(SdnObjects.VNETS, vnet.group("id"));
            return Optional.of(new Owner(key, vnet.group("zone")))
                    .filter(owner -> !owner.zone.equals(LOCAL_ZONE));
        }
        Matcher other = OF_OTHER.matcher(place);
        return other.matches() && SdnObjects.TYPES.contains(other.group(1))
                ? Optional.of(new Owner(SdnObjects.keyOf(other.group(1), other.group(2)), ""))
                : Optional.empty();
    }

    /** The ACL path or the networks in a line. */
    public static List<String> placesIn(Entry entry) {
        return entry.type() == EntryType.ACL ? List.of(entry.value(PATH)) : entry.items(NETWORK);
    }

    /** Whether an edit of {@code user.cfg} adds, changes or removes such an entry. */
    public static boolean isTouchedBy(ObjectChange edit) {
        return edit.key().kind() == ObjectKind.PERMISSION
                ? ownerOf(edit.key().name().split(" ", 2)[0]).isPresent()
                : edit.setting(NETWORK).isPresent();
    }

    /**
     * A content of {@code user.cfg} in which the entries of each VNet have followed it to another
     * zone. An entry that named a wrong zone stays without effect.
     */
    public static Optional<byte[]> moved(Optional<byte[]> users, SdnObjects from, SdnObjects to) {
        UnaryOperator<String> move = place -> moved(place, from, to);
        return from.zones().equals(to.zones())
                ? users
                : users.map(content ->
                        join(
                                linesOf(content).stream()
                                        .map(line -> movedLine(line, move))
                                        .toList()));
    }

    private static String movedLine(String line, UnaryOperator<String> move) {
        return UserFile.entryIn(line)
                .map(entry -> withPlaces(entry, placesIn(entry).stream().map(move).toList()))
                .orElse(line);
    }

    private static String moved(String place, SdnObjects from, SdnObjects to) {
        Matcher vnet = OF_VNET.matcher(place);
        return ownerOf(place)
                .filter(owner -> vnet.matches() && owner.zone.equals(from.zones().get(owner.key)))
                .map(owner -> to.zones().get(owner.key))
                .map(zone ->
                        place.substring(0, vnet.start("zone"))
                                + zone
                                + place.substring(vnet.end("zone")))
                .orElse(place);
    }

    /**
     * A content of {@code user.cfg} with the entries that some objects had in an earlier version of
     * the tree. No present entry is removed, since it may be a {@code NoAccess}.
     *
     * @param objects has the zones for the entries
     */
    public static Optional<byte[]> withEntriesOf(
            Set<ObjectKey> owners, Optional<byte[]> users, Version earlier, SdnObjects objects)
            throws IOException {
        List<Entry> entries =
                UserFile.read(
                        moved(earlier.content(UserFile.PATH), SdnObjects.of(earlier), objects)
                                .map(Names::ofBytes)
                                .orElse(""));
        return users.map(content -> withEntriesOf(owners, content, entries));
    }

    private static byte[] withEntriesOf(Set<ObjectKey> owners, byte[] users, List<Entry> earlier) {
        Set<String> defined = definedIn(UserFile.read(Names.ofBytes(users)));
        Set<String> grants = new LinkedHashSet<>();
        Map<String, List<String>> networks = new HashMap<>(); // by pool
        for (Entry entry : earlier) {
            List<String> own = placesIn(entry).stream().filter(it -> isOf(owners, it)).toList();
            if (entry.type() == EntryType.POOL) {
                networks.put(entry.id(), own);
            } else if (!own.isEmpty()) {
                grantOfExisting(entry, defined).ifPresent(grants::add);
            }
        }
        List<String> lines = new ArrayList<>();
        for (String line : linesOf(users)) {
            grants.remove(line);
            lines.add(
                    UserFile.entryIn(line)
                            .filter(entry -> entry.type() == EntryType.POOL)
                            .map(pool ->
                                    withNetworks(pool, networks.getOrDefault(pool.id(), List.of())))
                            .orElse(line));
        }
        // A grant must stand below the definitions that it names.
        lines.addAll(lines.getLast().isEmpty() ? lines.size() - 1 : lines.size(), grants);
        return join(lines);
    }

    private static String withNetworks(Entry pool, List<String> further) {
        return withPlaces(pool, Stream.concat(placesIn(pool).stream(), further.stream()).toList());
    }

    /** A content of {@code user.cfg} without the entries of some objects. */
    public static Optional<byte[]> withoutEntriesOf(Set<ObjectKey> owners, Optional<byte[]> users) {
        return users.map(content ->
                join(
                        linesOf(content).stream()
                                .flatMap(line -> lineWithout(owners, line).stream())
                                .toList()));
    }

    private static Optional<String> lineWithout(Set<ObjectKey> owners, String line) {
        Optional<Entry> entry = UserFile.entryIn(line);
        if (entry.isEmpty()) {
            return Optional.of(line);
        }
        List<String> rest = placesIn(entry.get()).stream().filter(it -> !isOf(owners, it)).toList();
        return entry.filter(it -> it.type() != EntryType.ACL || !rest.isEmpty())
                .map(it -> withPlaces(it, rest));
    }

    private static boolean isOf(Set<ObjectKey> owners, String place) {
        return ownerOf(place).map(Owner::key).filter(owners::contains).isPresent();
    }

    /** The users, tokens, groups and roles of a file, as a grant names them. */
    private static Set<String> definedIn(List<Entry> entries) {
        Stream<String> names =
                entries.stream()
                        .filter(entry -> entry.type() != EntryType.POOL)
                        .map(it -> it.type() == EntryType.GROUP ? "@" + it.id() : it.id());
        return Stream.concat(names, Stream.of(UserFile.ROOT)).collect(Collectors.toSet());
    }

    /** A grant without the users and roles that are gone: the next of that name would get it. */
    private static Optional<String> grantOfExisting(Entry acl, Set<String> defined) {
        List<String> users = acl.items("users").stream().filter(defined::contains).toList();
        List<String> roles =
                acl.items("roles").stream()
                        .filter(role -> defined.contains(role) || UserFile.isBuiltInRole(role))
                        .toList();
        return UserFile.entryIn(acl.with("users", String.join(",", users)))
                .filter(_ -> !users.isEmpty() && !roles.isEmpty())
                .map(entry -> entry.with("roles", String.join(",", roles)));
    }

    /** The line of an entry, which stays as it is written unless it gets other places. */
    private static String withPlaces(Entry entry, List<String> places) {
        if (Set.copyOf(places).equals(Set.copyOf(placesIn(entry)))) {
            return entry.line();
        }
        return entry.with(
                entry.type() == EntryType.ACL ? PATH : NETWORK,
                places.stream().distinct().sorted().collect(Collectors.joining(",")));
    }

    private static List<String> linesOf(byte[] content) {
        return List.of(Names.ofBytes(content).split("\n", -1));
    }

    private static byte[] join(List<String> lines) {
        return Names.toBytes(String.join("\n", lines));
    }
}
