package org.jpmxcfs.fuse.proxmox.objects;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * The objects that an edit makes another one depend on, apart from guests, nodes and the storages
 * of disks.
 *
 * <p>Beside the rows of {@link Reference}, these are names that need not exist for Proxmox, such as
 * the path of a permission, or a bridge, which may be a VNet.
 */
public final class Dependencies {
    /** The paths of permissions. The group is the name of the object. */
    private static final Map<ObjectKind, Pattern> PATHS =
            Map.of(
                    ObjectKind.POOL, Pattern.compile("/pool/(.+)"),
                    ObjectKind.STORAGE, Pattern.compile("/storage/([^/]+)"),
                    ObjectKind.GROUP, Pattern.compile("/access/groups/([^/]+)"),
                    ObjectKind.REALM, Pattern.compile("/access/realm/([^/]+)"),
                    ObjectKind.ZONE, Pattern.compile("/sdn/zones/([^/]+)"),
                    ObjectKind.VNET, Pattern.compile("/sdn/zones/[^/]+/([^/]+)"),
                    ObjectKind.PCI_MAPPING, Pattern.compile("/mapping/pci/([^/]+)"),
                    ObjectKind.USB_MAPPING, Pattern.compile("/mapping/usb/([^/]+)"),
                    ObjectKind.DIRECTORY_MAPPING, Pattern.compile("/mapping/dir/([^/]+)"));

    private static final Pattern POOL_NETWORK = Pattern.compile("vnet/[^/]+/([^/]+)");

    private Dependencies() {}

    /** What the object names after the edit, and did not name in that setting before. */
    public static Set<ObjectKey> addedBy(ObjectChange edit) {
        Set<ObjectKey> added = new LinkedHashSet<>();
        if (edit.effect() == ObjectChange.Effect.ADDED) {
            ownerOf(edit.key()).ifPresent(added::add);
        }
        for (SettingChange setting : edit.settings()) {
            Set<ObjectKey> named = namedIn(edit.key(), setting.name(), setting.added());
            // A changed propagate flag counts as a new grant of the role.
            if (edit.key().kind() != ObjectKind.PERMISSION) {
                named.removeAll(namedIn(edit.key(), setting.name(), setting.removed()));
            }
            added.addAll(named);
        }
        return added;
    }

    /** The file that defines an object of access control, or one that is a section. */
    public static String fileOf(ObjectKey dependency) {
        return dependency.kind().sectionFile().orElse(UserFile.PATH);
    }

    private static Optional<ObjectKey> ownerOf(ObjectKey key) {
        String name = key.name();
        return switch (key.kind()) {
            case TOKEN -> Optional.of(holder(name.split("!", 2)[0]));
            case USER ->
                    Optional.of(
                            new ObjectKey(
                                    ObjectKind.REALM, name.substring(name.lastIndexOf('@') + 1)));
            default -> Optional.empty();
        };
    }

    private static Set<ObjectKey> namedIn(ObjectKey key, String setting, List<String> items) {
        return items.stream()
                .flatMap(item -> namedIn(key, new Field(setting, item, 0)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Stream<ObjectKey> namedIn(ObjectKey key, Field item) {
        return switch (key.kind()) {
            case PERMISSION -> ofPermission(key.name(), item.name());
            case GROUP ->
                    item.name().equals("users") ? Stream.of(holder(item.value())) : Stream.empty();
            case POOL -> ofPool(item);
            case VM, CONTAINER -> key.isSnapshot() ? Stream.empty() : ofGuest(item);
            default ->
                    key.kind().sectionFile().stream()
                            .flatMap(path -> References.namesInProperty(path, item).stream())
                            .flatMap(Dependencies::keysOf);
        };
    }

    private static Stream<ObjectKey> ofPermission(String pathAndHolder, String role) {
        int space = pathAndHolder.lastIndexOf(' ');
        Stream.Builder<ObjectKey> named = Stream.builder();
        named.add(holder(pathAndHolder.substring(space + 1)));
        named.add(new ObjectKey(ObjectKind.ROLE, role));
        PATHS.forEach(
                (kind, form) -> {
                    Matcher path = form.matcher(pathAndHolder.substring(0, space));
                    if (path.lookingAt()) {
                        named.add(new ObjectKey(kind, path.group(1)));
                    }
                });
        return named.build();
    }

    private static Stream<ObjectKey> ofPool(Field member) {
        Matcher network = POOL_NETWORK.matcher(member.value());
        if (member.name().equals("network") && network.lookingAt()) {
            return Stream.of(new ObjectKey(ObjectKind.VNET, network.group(1)));
        }
        return member.name().equals("storage")
                ? Stream.of(new ObjectKey(ObjectKind.STORAGE, member.value()))
                : Stream.empty();
    }

    private static Stream<ObjectKey> ofGuest(Field setting) {
        if (Device.NET.matches(setting.name())) {
            return Stream.ofNullable(PropertyString.options(setting.value()).get("bridge"))
                    .map(bridge -> new ObjectKey(ObjectKind.VNET, bridge));
        }
        return References.namesInGuest(setting).stream()
                .filter(named -> named.target() != Reference.Target.STORAGE)
                .flatMap(Dependencies::keysOf);
    }

    private static Stream<ObjectKey> keysOf(References.Named named) {
        if (named.target() == Reference.Target.POOL) {
            return Stream.of(new ObjectKey(ObjectKind.POOL, named.name()));
        }
        return ObjectKind.sectionFiles().stream()
                .filter(path -> Reference.DEFINITIONS.get(path) == named.target())
                .map(
                        path ->
                                new ObjectKey(
                                        ObjectKind.ofSectionFile(path).orElseThrow(),
                                        named.name()));
    }

    private static ObjectKey holder(String name) {
        if (name.startsWith("@")) {
            return new ObjectKey(ObjectKind.GROUP, name.substring(1));
        }
        return new ObjectKey(name.contains("!") ? ObjectKind.TOKEN : ObjectKind.USER, name);
    }
}
