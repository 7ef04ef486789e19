package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.backup.Manifest.Kind;
import org.jpmxcfs.fuse.backup.Manifest.StoredDirectory;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.fuse.backup.Manifest.TreeFacts;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;

/** Copies everything that belongs to a node into a directory, laid out as in an archive. */
public final class NodeFiles {
    /** Without the mark and other notes, which are true only of the data beside them. */
    private static final List<String> MEMBER_FILES =
            List.of("cluster.json", "ca.crt", "node.crt", "node.key", "listen");

    /** Files of the journal but for those of its process, and indexes that are made again. */
    private static final Pattern HISTORY = Pattern.compile("[^./]+\\.cq4(\\.gz)?|\\.audit/.+");

    /** An installed package in the list of dpkg: a field on each line, and then an empty line. */
    private static final Pattern PACKAGE =
            Pattern.compile(
                    "^Package: ((?:lib)?(?:pve|proxmox)-.*|corosync|ifupdown2?|jpmxcfs|lxc-pve"
                            + "|qemu-server|ceph.*)\\n(?:.+\\n)*?Status: .* installed\\n"
                            + "(?:.+\\n)*?Version: (.*)$",
                    Pattern.MULTILINE);

    private final Path root;
    private final Path target;
    private final List<StoredFile> files = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();

    /** What an archive holds only on request. */
    public record Extras(List<Path> included, boolean history, boolean machine) {}

    @FunctionalInterface
    public interface TreeCopy {
        /** Copies it, with every change that was acknowledged before. */
        void to(Path file) throws IOException;
    }

    public NodeFiles(Path root, Path target) {
        this.root = root;
        this.target = target;
    }

    public Manifest copy(
            DataDirectory data, String nodeName, TreeCopy tree, Extras extras, Instant now)
            throws IOException {
        tree.to(target.resolve(Manifest.DATABASE));
        add(Manifest.DATABASE, target.resolve(Manifest.DATABASE), Part.TREE);
        ClusterFiles member = ClusterFiles.in(data);
        Optional<ClusterIdentity> identity =
                NodeState.isMember(data) ? Optional.of(member.load()) : Optional.empty();
        if (identity.isPresent()) {
            for (String name : MEMBER_FILES) {
                Path file = member.directory().resolve(name);
                if (Files.exists(file)) {
                    copy(file, Manifest.MEMBER + name, Part.TREE);
                }
            }
        }
        if (extras.history()) {
            copyHistory(data);
        }
        for (Part part : Part.values()) {
            if (part != Part.MACHINE || extras.machine()) {
                for (String glob : part.places()) {
                    copySystemFiles(glob, part);
                }
            }
        }
        for (Path path : extras.included()) {
            copyIncluded(path);
        }
        return manifest(nodeName, identity, now);
    }

    /** Copies the journal, which a daemon may be writing, and the state before its first entry. */
    private void copyHistory(DataDirectory data) throws IOException {
        // While it is open, all entries stay; and the state can only become newer.
        try (ReadOnlyJournal open = ReadOnlyJournal.open(data.journal())) {
            // First, so that it does not reach beyond the copy of the journal.
            if (data.archive().exists()) {
                copyArchive(data);
            }
            copyJournal(data.journal(), Manifest.JOURNAL);
            if (Files.exists(data.changeBounds())) {
                String name = Manifest.JOURNAL + data.journal().relativize(data.changeBounds());
                Files.createDirectories(target.resolve(name).getParent());
                Backups.copyWhole(data.changeBounds(), target.resolve(name));
                add(name, data.changeBounds(), Part.TREE);
            }
            if (Files.exists(data.base())) {
                copy(data.base(), Manifest.BASE, Part.TREE);
            }
            if (Files.exists(data.historyLimits())) {
                copy(data.historyLimits(), Manifest.LIMITS, Part.TREE);
            }
            if (open.lastIndex() < open.firstIndex()) {
                throw notCopied("it has no entry");
            }
        }
    }

    private static UserException notCopied(String reason) {
        return new UserException(
                "the history cannot be copied (%s): run it again, or without --with-history"
                        .formatted(reason));
    }

    private void copyArchive(DataDirectory data) throws IOException {
        Path records = data.archive().records();
        ReadOnlyJournal open = ReadOnlyJournal.open(records);
        try (open) {
            copyJournal(records, Manifest.JOURNAL + data.journal().relativize(records) + '/');
            for (Path file : data.archive().besideRecords()) {
                if (Files.exists(file)) {
                    copy(file, Manifest.JOURNAL + data.journal().relativize(file), Part.TREE);
                }
            }
        }
    }

    /** Copies the files of a journal that is open, and checks the copy. */
    private void copyJournal(Path directory, String name) throws IOException {
        List<Path> unused = JournalFiles.keptIn(directory);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                String below = directory.relativize(file).toString();
                if (HISTORY.matcher(below).matches() && !unused.contains(file)) {
                    copy(file, name + below, Part.TREE);
                }
            }
        }
        Optional<Damage> damage =
                ChronicleJournal.summarize(JournalConfig.of(target.resolve(name), BootId.read()))
                        .damage();
        if (damage.isPresent()) {
            throw notCopied(damage.get().sentence());
        }
    }

    /** Files that are no regular ones, and so are not in the archive. */
    public List<String> leftOut() {
        return List.copyOf(leftOut);
    }

    private void copySystemFiles(String glob, Part part) throws IOException {
        Path place = root.resolve(glob);
        if (!Files.isDirectory(place.getParent())) {
            return;
        }
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(place.getParent(), place.getFileName().toString())) {
            for (Path path : found) {
                copySystemPath(path, part);
            }
        }
    }

    private void copyIncluded(Path path) throws IOException {
        Path absolute = root.resolve(Path.of("/").relativize(path.toAbsolutePath().normalize()));
        if (!Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)) {
            throw new UserException(path + " does not exist: correct --include");
        }
        copySystemPath(absolute, Part.INCLUDED);
    }

    private void copySystemPath(Path path, Part part) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path file : all.sorted().toList()) {
                String name = Manifest.SYSTEM + root.relativize(file);
                boolean isFile = Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
                if (isFile && files.stream().noneMatch(known -> known.name().equals(name))) {
                    copy(file, name, part);
                } else if (!isFile && !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    leftOut.add("/" + root.relativize(file));
                }
            }
        }
    }

    private void copy(Path source, String name, Part part) throws IOException {
        Path copy = target.resolve(name);
        Files.createDirectories(copy.getParent());
        Files.copy(source, copy);
        add(name, source, part);
    }

    private void add(String name, Path source, Part part) throws IOException {
        Path copy = target.resolve(name);
        Access access = Access.of(source);
        files.add(
                new StoredFile(
                        name,
                        part,
                        Files.size(copy),
                        sha256(copy),
                        access.mode,
                        access.owner,
                        access.group));
    }

    /** Permissions and owner of a file, as in stat(2). */
    record Access(int mode, int owner, int group) {
        private static final int PERMISSIONS = 07777;

        static Access of(Path path) throws IOException {
            Map<String, Object> facts = Files.readAttributes(path, "unix:mode,uid,gid");
            return new Access(
                    (int) facts.get("mode") & PERMISSIONS,
                    (int) facts.get("uid"),
                    (int) facts.get("gid"));
        }
    }

    static String sha256(Path file) throws IOException {
        MessageDigest digest = Sha256.begin();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private Manifest manifest(String nodeName, Optional<ClusterIdentity> identity, Instant now)
            throws IOException {
        Path database = target.resolve(Manifest.DATABASE);
        // Loading the copy also shows that a node can start from it.
        try (DatabaseReader stored = DatabaseReader.openEdited(database)) {
            Tree tree = stored.loadEdited(new ArrayList<>());
            Optional<ConfiguredCluster> cluster = cluster(tree);
            String node = identity.map(id -> id.link().nodeName()).orElse(nodeName);
            List<ConfiguredCluster.Node> nodes =
                    cluster.map(ConfiguredCluster::nodes).orElse(List.of());
            return new Manifest(
                    Manifest.FORMAT,
                    ProgramVersion.current(),
                    now.toString(),
                    hostName(nodeName),
                    node,
                    identity.isPresent()
                            ? Kind.MEMBER
                            : cluster.isPresent() ? Kind.COROSYNC : Kind.SINGLE,
                    identity.map(ClusterIdentity::clusterName)
                            .or(() -> cluster.map(ConfiguredCluster::name))
                            .orElse(null),
                    nodes.stream()
                            .map(ConfiguredCluster.Node::name)
                            .filter(name -> !name.equals(node))
                            .toList(),
                    nodes.stream()
                            .filter(other -> other.name().equals(node))
                            .map(ConfiguredCluster.Node::address)
                            .findFirst()
                            .or(() -> identity.map(ClusterIdentity::address))
                            .or(() -> addressInHosts(node))
                            .orElse(null),
                    new TreeFacts(
                            tree.version(), tree.nodeCount() - 1, tree.guests().list().size()),
                    packages(root),
                    List.copyOf(files),
                    directories(),
                    BackupOrigin.idOfNode(tree, node, machineId()));
        }
    }

    private String machineId() throws IOException {
        Path file = root.resolve("etc/machine-id");
        return Files.exists(file) ? Names.ofBytes(Files.readAllBytes(file)) : "";
    }

    /** A file may be private only by a directory above it. */
    private List<StoredDirectory> directories() throws IOException {
        Set<Path> paths = new TreeSet<>();
        for (StoredFile file : files) {
            Path place = file.systemPath().map(Path::of).orElse(Path.of("/"));
            for (Path at = place.getParent(); at != null; at = at.getParent()) {
                paths.add(at);
            }
        }
        List<StoredDirectory> directories = new ArrayList<>();
        for (Path path : paths) {
            Access access = Access.of(root.resolve(Path.of("/").relativize(path)));
            directories.add(
                    new StoredDirectory(path.toString(), access.mode, access.owner, access.group));
        }
        return directories;
    }

    /** That of the tree; one whose file cannot be read still is a cluster. */
    private static Optional<ConfiguredCluster> cluster(Tree tree) {
        Conf conf = Conf.in(tree);
        return conf.text().map(file -> conf.parsed().orElse(ConfiguredCluster.UNKNOWN));
    }

    private Optional<String> addressInHosts(String node) {
        Path hosts = target.resolve(Manifest.SYSTEM + "etc/hosts");
        try (Stream<String> lines = Files.lines(hosts, StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> List.of(line.replaceFirst("#.*", "").strip().split("\\s+")))
                    .filter(words -> words.subList(1, words.size()).contains(node))
                    .map(words -> words.get(0))
                    .filter(address -> !address.startsWith("127.") && !address.equals("::1"))
                    .findFirst();
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private String hostName(String otherwise) throws IOException {
        Path file = root.resolve("etc/hostname");
        return Files.exists(file) ? Files.readString(file).strip() : otherwise;
    }

    /** The installed packages of Proxmox on a machine, each with its version. */
    public static List<String> packages(Path root) throws IOException {
        Path status = root.resolve("var/lib/dpkg/status");
        if (!Files.exists(status)) {
            return List.of();
        }
        return PACKAGE.matcher(Files.readString(status))
                .results()
                .map(installed -> installed.group(1) + " " + installed.group(2))
                .toList();
    }
}
