package org.jpmxcfs.fuse.proxmox.check;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallLevel;
import org.jpmxcfs.fuse.proxmox.JsonReferences;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The files of a tree as the checks look at them. Each version of a file is parsed once. A missing
 * file is an empty one.
 */
final class ConfigFiles {
    static final String STORAGES = "storage.cfg";

    private static final String DATACENTER = OptionsFile.OF_DATACENTER;

    /** The files with names to check. Secret ones name machines outside the cluster, too. */
    static final List<String> WITH_REFERENCES =
            References.files().stream()
                    .filter(path -> !TreePaths.isSecret(path))
                    .filter(path -> !JsonReferences.PATHS.contains(path))
                    .toList();

    /** The files that are read, beside those of guests and of the firewall. */
    static final Set<String> OF_CLUSTER =
            Stream.of(
                            WITH_REFERENCES,
                            ObjectKind.sectionFiles(),
                            List.of(
                                    DATACENTER,
                                    CorosyncConf.PATH,
                                    JsonReferences.ADDRESSES,
                                    SdnObjects.APPLIED))
                    .flatMap(List::stream)
                    .collect(Collectors.toUnmodifiableSet());

    private final BiFunction<GuestPath, byte[], GuestFacts> guestParser;
    private final SortedMap<String, GuestFacts> guests = new TreeMap<>(); // by path
    private final Map<String, byte[]> contents =
            new HashMap<>(); // of the other files that are read
    private final Map<String, Parsed> parsed = new HashMap<>(); // from the contents, on demand
    private final SortedMap<String, Set<String>> nodeFiles = new TreeMap<>(); // paths, by node

    /** What was found in a file that is no guest's. Only its format's component has a value. */
    private record Parsed(
            List<ConfigFault> dropped,
            List<Mention> mentions,
            List<Section> sections,
            List<UserFile.Entry> users,
            Optional<FirewallFile> clusterFirewall) {}

    ConfigFiles(BiFunction<GuestPath, byte[], GuestFacts> guestParser) {
        this.guestParser = guestParser;
    }

    /** The same files, which can be updated independently. Nothing is parsed again. */
    ConfigFiles copy() {
        ConfigFiles copy = new ConfigFiles(guestParser);
        copy.guests.putAll(guests);
        copy.contents.putAll(contents);
        copy.parsed.putAll(parsed);
        nodeFiles.forEach((node, paths) -> copy.nodeFiles.put(node, new HashSet<>(paths)));
        return copy;
    }

    /** Whether the content of a file matters, and not only that it exists. */
    static boolean isRead(String path) {
        return GuestPath.parse(path) != null
                || OF_CLUSTER.contains(path)
                || FirewallLevel.of(path).isPresent();
    }

    /** Sets the content of a file, or removes it. Returns whether a check could notice that. */
    boolean update(String path, Optional<byte[]> content) {
        boolean hasNodeChanged =
                path.startsWith(GuestPath.NODES) && updateNode(path, content.isPresent());
        GuestPath guest = GuestPath.parse(path);
        if (guest != null) {
            GuestFacts next = content.map(bytes -> guestParser.apply(guest, bytes)).orElse(null);
            return !Objects.equals(
                    next, next == null ? guests.remove(path) : guests.put(path, next));
        }
        if (!isRead(path) || Arrays.equals(contents.get(path), content.orElse(null))) {
            return hasNodeChanged;
        }
        contents.compute(path, (_, _) -> content.orElse(null));
        parsed.remove(path);
        if (path.equals(FirewallFile.OF_CLUSTER)) { // the others use its names
            parsed.keySet().removeIf(other -> FirewallLevel.of(other).isPresent());
        }
        return true;
    }

    /** Returns whether the file is the first or was the last of its node. */
    private boolean updateNode(String path, boolean exists) {
        String node = path.split("/", 3)[1];
        int nodeCount = nodeFiles.size();
        Set<String> paths = nodeFiles.computeIfAbsent(node, _ -> new HashSet<>());
        if (exists) {
            paths.add(path);
        } else {
            paths.remove(path);
        }
        if (paths.isEmpty()) {
            nodeFiles.remove(node);
        }
        return nodeFiles.size() != nodeCount;
    }

    private Parsed parsed(String path) {
        Parsed file = parsed.get(path);
        if (file == null) {
            file = parse(path); // which may parse the firewall of the cluster first
            parsed.put(path, file);
        }
        return file;
    }

    private Parsed parse(String path) {
        SyntaxCheck syntax = new SyntaxCheck(path, content(path).orElse(new byte[0]));
        List<Section> sections = List.of();
        List<UserFile.Entry> users = List.of();
        Optional<FirewallFile> clusterFirewall = Optional.empty();
        if (ObjectKind.sectionFiles().contains(path)) {
            sections =
                    syntax.read((text, out) -> ValueCheck.readSections(path, text, out)).sections();
        } else if (path.equals(UserFile.PATH)) {
            users = syntax.read(UserFile::read);
        } else if (path.equals(DATACENTER)) {
            syntax.read((text, out) -> ValueCheck.readOptions(ObjectKind.DATACENTER, text, out));
        } else if (path.equals(FirewallFile.OF_CLUSTER)) {
            clusterFirewall = Optional.of(readFirewall(path, syntax, Optional.empty()));
        } else if (FirewallLevel.of(path).isPresent()) {
            readFirewall(path, syntax, parsed(FirewallFile.OF_CLUSTER).clusterFirewall());
        }
        List<Mention> mentions =
                WITH_REFERENCES.contains(path)
                        ? ReferenceCheck.mentionsIn(path, syntax.text())
                        : List.of();
        return new Parsed(syntax.faults(), mentions, sections, users, clusterFirewall);
    }

    private static FirewallFile readFirewall(
            String path, SyntaxCheck syntax, Optional<FirewallFile> cluster) {
        FirewallLevel level = FirewallLevel.of(path).orElseThrow();
        return syntax.read((text, out) -> FirewallFile.of(text, level, cluster, out));
    }

    /** The faults of syntax in all files, by path. */
    List<ConfigFault> dropped() {
        SortedMap<String, List<ConfigFault>> byPath = new TreeMap<>();
        contents.keySet().forEach(path -> byPath.put(path, parsed(path).dropped()));
        guests.forEach((path, guest) -> {
            if (!guest.dropped().isEmpty()) {
                byPath.put(path, guest.dropped());
            }
        });
        return byPath.values().stream().flatMap(List::stream).toList();
    }

    /** Whether a file that is no guest's has no fault of syntax. */
    boolean isReadWhole(String path) {
        return !contents.containsKey(path) || parsed(path).dropped().isEmpty();
    }

    /** The guests, by path. */
    Collection<GuestFacts> guests() {
        return guests.values();
    }

    /** The claims of the guest with a path; none if there is no such guest. */
    GuestFacts.Claims claims(String path) {
        return guests.containsKey(path) ? guests.get(path).claims() : GuestFacts.Claims.NONE;
    }

    /** The names in {@code nodes/} that have files. */
    Set<String> nodeDirectories() {
        return nodeFiles.keySet();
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

    List<Mention> mentions(String path) {
        return parsed(path).mentions();
    }

    List<Section> sections(String path) {
        return parsed(path).sections();
    }

    List<UserFile.Entry> users() {
        return parsed(UserFile.PATH).users();
    }

    /** The entries of one type in user.cfg. */
    List<UserFile.Entry> users(UserFile.EntryType type) {
        return users().stream().filter(it -> it.type() == type).toList();
    }

    static Predicate<String> oneOf(String... paths) {
        return List.of(paths)::contains;
    }

    /** A file; a guest's configuration on whichever node. */
    static Predicate<String> file(String path) {
        GuestPath guest = GuestPath.parse(path);
        return guest == null ? path::equals : guests(Set.of(Long.toString(guest.id())));
    }

    /** The configurations of the guests with some ids. */
    static Predicate<String> guests(Set<String> ids) {
        return path -> {
            GuestPath guest = GuestPath.parse(path);
            return guest != null && ids.contains(Long.toString(guest.id()));
        };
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
