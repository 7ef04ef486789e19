package org.jpmxcfs.fuse.cluster.adoption;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan.AdoptedGuest;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.ProtectedPaths;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.FileEdit.Merge;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.JsonReferences;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.Reference.IfGone;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.References.Named;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The files that come along with guests, and what the former tree says of these in other files:
 * storages, pools, backup jobs, replication, HA and devices. What the cluster has already stays.
 */
final class GuestReferences {
    private static final String STORAGES = "storage.cfg";
    private static final String USERS = "user.cfg";
    private static final String JOBS = "jobs.cfg";
    private static final String REPLICATION = "replication.cfg";
    private static final String GROUPS = "ha/groups.cfg";
    private static final String RULES = "ha/rules.cfg";
    static final String HA = "ha/resources.cfg";

    /** Files whose sections come along; that on which HA acts by itself comes last. */
    private static final List<String> FILES =
            List.of(
                    USERS,
                    "mapping/pci.cfg",
                    "mapping/usb.cfg",
                    "mapping/directory.cfg",
                    JOBS,
                    REPLICATION,
                    GROUPS,
                    RULES,
                    HA);

    private static final List<String> OWN_FILES =
            List.of("config", "host.fw", "pveproxy-ssl.pem", "pveproxy-ssl.key");

    /** Directories with secrets of storages; their names begin with that of the storage. */
    private static final List<String> SECRETS = List.of("priv/storage", "priv/ceph");

    private final SequencedFiles former;
    private final SharedFiles now;
    private final String node;
    private final List<String> nodes; // of the cluster
    private final SectionFile groups; // of the cluster
    private final Map<String, FormerGuest> guests = new TreeMap<>(); // by former id
    private final Map<String, Map<String, String>> ids = new HashMap<>(); // new by old, by path

    /** The names in the cluster of the storages that are needed, by their former names. */
    final Map<String, String> storageNames = ids.computeIfAbsent(STORAGES, key -> new HashMap<>());

    GuestReferences(SequencedFiles former, List<FormerGuest> guests, String node, SharedFiles now)
            throws IOException {
        this.former = former;
        this.now = now;
        this.node = node;
        nodes = now.list("nodes");
        groups = SectionFile.of(GROUPS, now.read(GROUPS));
        guests.forEach(guest -> this.guests.put(Long.toString(guest.formerPath().id()), guest));
        edit(STORAGES); // finds their names
    }

    private FileEdit edit(String path) throws IOException {
        List<String> lines = new ArrayList<>();
        merge(path, now.read(path), lines);
        return new FileEdit(path, lines, present -> merge(path, present, new ArrayList<>()));
    }

    /** The changes that are needed, with the configurations of new guests. */
    List<FileEdit> edits(List<AdoptedGuest> fresh) throws IOException {
        // A guest comes after what it needs, and before what refers to it.
        List<FileEdit> planned = new ArrayList<>();
        SectionFile known = SectionFile.of(STORAGES, now.read(STORAGES));
        for (Map.Entry<String, String> storage : storageNames.entrySet()) {
            // The cluster's own would encrypt everybody's backups with a key that it gets here.
            if (known.find(storage.getValue()).isEmpty()) {
                addSecrets(storage.getKey(), storage.getValue(), planned);
            }
        }
        planned.add(edit(STORAGES));
        for (AdoptedGuest guest : fresh) {
            addGuest(guest.guest().withStorages(storageNames), planned);
        }
        for (String path : ownFiles()) {
            addCopy(path, path, "of this node", planned);
        }
        for (String path : FILES) {
            planned.add(edit(path));
        }
        List<FileEdit> needed = new ArrayList<>();
        for (FileEdit edit : planned) {
            if (!edit.lines().isEmpty() && edit.isNeeded(now)) {
                needed.add(edit);
            }
        }
        return needed;
    }

    private List<String> ownFiles() {
        return OWN_FILES.stream().map(name -> "nodes/" + node + "/" + name).toList();
    }

    private void addCopy(String from, String to, String line, List<FileEdit> edits) {
        Optional<byte[]> content = former.read(from);
        if (content.isPresent()) {
            edits.add(FileEdit.of(to, line, present -> present.or(() -> content).get()));
        }
    }

    private void addSecrets(String before, String name, List<FileEdit> edits) throws IOException {
        String label = ProxmoxText.printable(name);
        for (String path : former.contents(SECRETS, path -> true).keySet()) {
            if (path.contains("/" + before + ".")) {
                String next = path.replace("/" + before + ".", "/" + name + ".");
                addCopy(path, next, "secret of storage " + label, edits);
            }
        }
        Section storage =
                SectionFile.of(STORAGES, former.read(STORAGES)).find(before).orElseThrow();
        String key = "priv/zfs/%s_id_rsa".formatted(storage.property("portal").orElse(""));
        addCopy(key, key, "key of storage " + label, edits);
    }

    private void addGuest(FormerGuest guest, List<FileEdit> edits) throws IOException {
        String label =
                ProxmoxText.printable(
                        "guest %d %s".formatted(guest.id(), guest.config().name()).strip());
        Optional<byte[]> rules = former.read(guest.formerPath().firewall());
        if (rules.isPresent()) {
            String path = guest.path().firewall();
            byte[] leftover = now.read(path).orElse(new byte[0]); // of an earlier guest
            Merge merge =
                    present ->
                            present.filter(found -> !Arrays.equals(found, leftover))
                                    .orElse(rules.get());
            edits.add(FileEdit.of(path, "rules of " + label, merge));
        }
        edits.add(FileEdit.of(guest.path().toString(), label, present -> configOf(guest, present)));
    }

    private static byte[] configOf(FormerGuest guest, Optional<byte[]> present)
            throws UserException {
        if (present.filter(found -> !guest.isAt(guest.path(), GuestDefinition.of(found)))
                .isPresent()) {
            throw new UserException(
                    "another guest with id %d was created meanwhile; try it again"
                            .formatted(guest.id()));
        }
        return present.orElseGet(() -> Names.toBytes(guest.config().text()));
    }

    /** Lists the files that do not come along, apart from keys, locks and states. */
    List<String> leftOut(List<FileEdit> edits) throws IOException {
        SortedMap<String, byte[]> files = former.contents(List.of(""), path -> true);
        Set<String> shown = Set.of(REPLICATION, JsonReferences.ADDRESSES); // though they are states
        files.keySet().removeIf(p -> ProtectedPaths.isKeyLockOrState(p) && !shown.contains(p));
        files.keySet().removeAll(ownFiles());
        files.remove(CorosyncConf.PATH);
        for (FormerGuest guest : guests.values()) {
            files.remove(guest.formerPath().toString());
            files.remove(guest.formerPath().firewall());
        }
        Map<String, List<FileEdit>> byPath =
                edits.stream().collect(Collectors.groupingBy(FileEdit::path));
        List<String> leftOut = new ArrayList<>();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            List<FileEdit> ofFile = byPath.getOrDefault(file.getKey(), List.of());
            leftOutOf(file.getKey(), file.getValue(), ofFile).ifPresent(leftOut::add);
        }
        return leftOut;
    }

    /** A line about a file of which the cluster will lack something, with the missing sections. */
    private Optional<String> leftOutOf(String path, byte[] before, List<FileEdit> edits)
            throws IOException {
        Optional<byte[]> after = now.read(path);
        for (FileEdit edit : edits) {
            after = Optional.of(edit.merge().of(after));
        }
        if (before.length == 0 || Arrays.equals(before, after.orElse(null))) {
            return Optional.empty();
        }
        List<Section> sections = SectionFile.of(path, Optional.of(before)).sections();
        // Other files have lines that look like headers, without properties below them.
        if (sections.stream().allMatch(section -> section.properties().isEmpty())) {
            return Optional.of(Printable.path(path));
        }
        SectionFile next = SectionFile.of(path, after);
        List<String> missing =
                sections.stream()
                        .map(Section::id)
                        .filter(id -> next.find(idInCluster(path, id)).isEmpty())
                        .map(ProxmoxText::printable)
                        .toList();
        return Optional.of(Printable.path(path) + ": " + String.join(", ", missing))
                .filter(line -> !missing.isEmpty());
    }

    /** The storages that guests and their backup jobs need, each after the one that it is on. */
    private Collection<Section> neededStorages() throws IOException {
        Set<String> names = new TreeSet<>();
        guests.values().forEach(guest -> names.addAll(guest.config().storages()));
        sections(JOBS).forEach(job -> names.addAll(storagesIn(JOBS, job)));
        SectionFile all = SectionFile.of(STORAGES, former.read(STORAGES));
        SectionFile present = SectionFile.of(STORAGES, now.read(STORAGES));
        for (Section storage : all.sections()) { // the cluster may have forgotten this node
            if (storage.property("nodes").isPresent()
                    && storage.allows("nodes", node)
                    && present.find(storage.id())
                            .filter(found -> isSame(STORAGES, found, storage))
                            .isPresent()) {
                names.add(storage.id());
            }
        }
        Set<Section> needed = new LinkedHashSet<>();
        for (Section storage : names.stream().flatMap(name -> all.find(name).stream()).toList()) {
            storagesIn(STORAGES, storage).forEach(base -> all.find(base).ifPresent(needed::add));
            needed.add(storage);
        }
        return needed;
    }

    private static List<String> storagesIn(String path, Section section) {
        return References.names(path, section).stream()
                .filter(named -> named.target() == Target.STORAGE)
                .map(Named::name)
                .toList();
    }

    /** The sections of a file that concern the node or its guests. */
    private List<Section> sections(String path) {
        return SectionFile.of(path, former.read(path)).sections().stream()
                .filter(section -> !guests.isEmpty())
                .filter(section -> concerns(path, section) || isForAll(path, section))
                .toList();
    }

    private boolean concerns(String path, Section section) {
        Set<Named> names = References.names(path, section);
        return names.contains(new Named(Target.NODE, node))
                || names.stream()
                        .anyMatch(named ->
                                named.target() == Target.GUEST && guests.containsKey(named.name()));
    }

    /** Whether a section is a backup job for all guests, or for a pool with guests that come. */
    private boolean isForAll(String path, Section section) {
        Optional<String> pool = section.property("pool");
        return path.equals(JOBS)
                && (section.has("all", "1")
                        || pools(former.read(USERS)).stream()
                                .filter(known -> pool.equals(Optional.of(known.id())))
                                .anyMatch(known -> !adoptedIds(known).isEmpty()));
    }

    /** A name in the terms of the cluster; empty if that has no such thing. */
    private Optional<String> next(Target target, String name) {
        return switch (target) {
            case NODE -> Optional.of(name).filter(one -> one.equals(node) || nodes.contains(one));
            case GUEST ->
                    Optional.ofNullable(guests.get(name)).map(guest -> Long.toString(guest.id()));
            case STORAGE -> Optional.of(idInCluster(STORAGES, name));
            case GROUP -> groups.find(name).map(Section::id);
            default -> Optional.of(name);
        };
    }

    /** A job for all guests was one for those of this node only, and so is a storage. */
    private Section ofThisNode(String path, Section section) {
        boolean isLimited =
                path.equals(STORAGES)
                        || path.equals(JOBS)
                                && (section.property("vmid").isEmpty()
                                        || section.property("node").isPresent());
        return isLimited ? section.with(path.equals(JOBS) ? "node" : "nodes", node) : section;
    }

    /** Adds what the guests need to a file of the cluster, with a line for each addition. */
    private byte[] merge(String path, Optional<byte[]> present, List<String> lines)
            throws IOException {
        if (path.equals(USERS)) {
            return addToPools(present, lines);
        }
        SectionFile file = References.read(path, present);
        for (Section old : path.equals(STORAGES) ? neededStorages() : sections(path)) {
            Optional<Section> changed = References.change(path, old, this::next);
            if (changed.isEmpty()) {
                continue;
            }
            Section section = ofThisNode(path, changed.get());
            String id = file.placeOf(section.id(), node, found -> isSame(path, found, section));
            Map<String, String> places = ids.computeIfAbsent(path, key -> new HashMap<>());
            if (!places.computeIfAbsent(old.id(), key -> id).equals(id)) {
                throw new UserException(
                        "%s: another %s was added meanwhile; try it again"
                                .formatted(path, ProxmoxText.printable(section.id())));
            }
            Optional<Section> known = file.find(id);
            Section next =
                    known.map(one -> union(path, one, section)).orElseGet(() -> section.named(id));
            String label = ProxmoxText.printable((section.type() + " " + id).strip());
            if (known.isEmpty()) {
                lines.add("adds " + label);
            } else if (!next.equals(known.get())) {
                lines.add("adds this node or its guests to " + label);
            }
            file.put(next);
        }
        return file.toBytes();
    }

    /** Whether a section of the cluster is the former one, apart from the nodes and guests. */
    private boolean isSame(String path, Section found, Section section) {
        if (!List.of(STORAGES, JOBS, GROUPS, RULES).contains(path)) {
            return true; // it has the id of a guest, or is a device under the same name
        }
        boolean isForOthers =
                path.equals(JOBS)
                        && (!found.allows("node", node)
                                || found.property("vmid").isPresent()
                                        != section.property("vmid").isPresent());
        return !isForOthers
                && found.type().equals(section.type())
                && identity(path, found).equals(identity(path, section));
    }

    private static Map<String, String> identity(String path, Section section) {
        if (path.equals(STORAGES)) {
            return StorageTypes.placeOf(section);
        }
        List<String> lines = new ArrayList<>(section.lines());
        lines.removeIf(line -> References.membersIn(path, line).isPresent());
        return new Section("", "", lines).properties();
    }

    /** A section with the nodes and guests that another form of it names. */
    private static Section union(String path, Section known, Section other) {
        if (path.equals(HA) || path.equals(REPLICATION)) { // of one guest
            return known;
        }
        Section next = known;
        for (String line : other.lines()) {
            Optional<Reference> place = References.membersIn(path, line);
            Field property = SectionFile.propertyIn(line).orElse(null);
            if (place.isEmpty()
                    || property == null
                    || known.values(property.name()).contains(property.value())) {
                continue;
            }
            Optional<String> present = next.property(property.name());
            List<String> more = new ArrayList<>(SectionFile.items(property.value()));
            more.removeAll(SectionFile.items(present.orElse("")));
            if (property.value().contains("=")) { // a device of a node
                next = next.plus(line);
            } else if (present.isPresent() && !more.isEmpty()) {
                next = next.with(property.name(), present.get() + "," + String.join(",", more));
            } else if (present.isEmpty() && place.get().ifGone() != IfGone.REMOVE_SECTION) {
                next =
                        next.with(
                                property.name(),
                                property.value()); // otherwise it names all without it
            }
        }
        return next;
    }

    private static List<UserFile.Entry> pools(Optional<byte[]> users) {
        return UserFile.read(Names.ofBytes(users.orElse(new byte[0]))).stream()
                .filter(entry -> entry.type() == UserFile.EntryType.POOL)
                .toList();
    }

    /** Puts the guests into their pools. A guest is in one pool at most. */
    private byte[] addToPools(Optional<byte[]> present, List<String> lines) throws UserException {
        String text = References.read(USERS, present).toString();
        String ended = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
        List<String> next = new ArrayList<>(List.of(ended.split("\n", -1)));
        List<UserFile.Entry> known = pools(present);
        Set<String> settled = new HashSet<>();
        known.forEach(pool -> settled.addAll(pool.items("vms")));
        for (UserFile.Entry pool : pools(former.read(USERS))) {
            List<String> ids = new ArrayList<>(adoptedIds(pool));
            ids.removeAll(settled);
            if (ids.isEmpty()) {
                continue;
            }
            String added = String.join(",", ids);
            lines.add("puts %s into pool %s".formatted(added, ProxmoxText.printable(pool.id())));
            Optional<UserFile.Entry> same =
                    known.stream()
                            .filter(one -> one.id().equals(pool.id()) && next.contains(one.line()))
                            .findFirst();
            if (same.isPresent()) {
                ids.addAll(same.get().items("vms"));
                next.set(
                        next.indexOf(same.get().line()),
                        same.get().with("vms", String.join(",", ids)));
            } else {
                next.add(
                        next.size() - 1,
                        UserFile.entryIn(pool.with("storage", ""))
                                .orElseThrow()
                                .with("vms", added));
            }
        }
        return Names.toBytes(String.join("\n", next));
    }

    /** The id in the cluster of a section that had this one in the former tree. */
    private String idInCluster(String path, String id) {
        return ids.getOrDefault(path, Map.of()).getOrDefault(id, id);
    }

    /** The new ids of those guests in a pool that come along. */
    private List<String> adoptedIds(UserFile.Entry pool) {
        return pool.items("vms").stream()
                .filter(guests::containsKey)
                .map(id -> Long.toString(guests.get(id).id()))
                .toList();
    }
}
