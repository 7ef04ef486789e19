package org.jpmxcfs.fuse.proxmox.check;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** The contents of a tree as the checks look at them. A missing file is an empty one. */
final class ConfigFiles {
    static final String STORAGES = "storage.cfg";
    static final String USERS = "user.cfg";

    private final SortedMap<String, byte[]> contents;
    private final Map<GuestPath, GuestDefinition> guests = new LinkedHashMap<>();
    private final Set<String> nodeDirectories = new TreeSet<>();

    ConfigFiles(SortedMap<String, byte[]> contents) {
        this.contents = contents;
        contents.forEach(
                (path, content) -> {
                    GuestPath guest = GuestPath.parse(path);
                    if (guest != null) {
                        guests.put(guest, GuestDefinition.of(content));
                    }
                    if (path.startsWith(GuestPath.NODES)) {
                        nodeDirectories.add(path.split("/", 3)[1]);
                    }
                });
    }

    Set<String> paths() {
        return contents.keySet();
    }

    Map<GuestPath, GuestDefinition> guests() {
        return guests;
    }

    /** The names in {@code nodes/} that have files. */
    Set<String> nodeDirectories() {
        return nodeDirectories;
    }

    /** The nodes that corosync.conf lists; none if it is missing or damaged. */
    Set<String> members() {
        Set<String> names = new TreeSet<>();
        content(CorosyncConf.PATH)
                .map(Conf::of)
                .flatMap(Conf::parsed)
                .ifPresent(conf -> conf.nodes().forEach(it -> names.add(Names.ofText(it.name()))));
        return names;
    }

    Optional<byte[]> content(String path) {
        return Optional.ofNullable(contents.get(path));
    }

    String text(String path) {
        return content(path).map(Names::ofBytes).orElse("");
    }

    List<Section> sections(String path) {
        return SectionFile.of(content(path)).sections();
    }

    /** The fields of the lines of one kind in user.cfg, such as {@code pool}, after that word. */
    List<List<String>> userLines(String kind) {
        return text(USERS)
                .replace(SyntaxCheck.BYTE_ORDER_MARK, "")
                .lines()
                .map(line -> List.of(line.strip().split("\\s*:\\s*", -1)))
                .filter(fields -> fields.size() > 1 && fields.get(0).equals(kind))
                .map(fields -> fields.subList(1, fields.size()))
                .toList();
    }

    static Predicate<String> oneOf(String... paths) {
        return List.of(paths)::contains;
    }

    /** A file; a guest's configuration on whichever node. */
    static Predicate<String> file(String path) {
        GuestPath guest = GuestPath.parse(path);
        return guest == null ? path::equals : guest(Long.toString(guest.id()));
    }

    static Predicate<String> guest(String id) {
        return path -> path.endsWith("/" + id + ".conf") && GuestPath.parse(path) != null;
    }

    static Predicate<String> node(String name) {
        return path -> path.startsWith(GuestPath.NODES + name + "/");
    }

    /** The name of a file that stays when a guest migrates. */
    static String lastingName(String path) {
        GuestPath guest = GuestPath.parse(path);
        return guest == null ? path : "guest " + guest.id();
    }
}
