package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;

/**
 * The unit file by which systemd knows the daemon. A package brings its own; a program that runs
 * from elsewhere gets one where administrators keep theirs. A file that an administrator has edited
 * is neither replaced nor deleted.
 */
public final class ServiceUnit {
    public static final String NAME = "jpmxcfs.service";

    /** The name of the unit that observes pmxcfs. */
    public static final String OBSERVER = "jpmxcfs-observe.service";

    /** The name of the unit that ends a mount without a daemon; it comes with {@link #NAME}. */
    public static final String GUARD = "jpmxcfs-guard.service";

    /** The name by which Proxmox's own units ask for it. */
    public static final String ALIAS = "pve-cluster.service";

    /** Proxmox's HA, in the order of its stop. It resets a node whose tree is away for long. */
    public static final List<String> HA = List.of("pve-ha-lrm.service", "pve-ha-crm.service");

    /** Property with the launcher's path, set by the launcher. */
    static final String LAUNCHER = "jpmxcfs.launcher";

    private static final String MODE = "rw-r--r--";

    /** The settings may hold passwords. */
    private static final String SETTINGS_MODE = "rw-------";

    private final Path root;
    private final String name;
    private final String optionsVariable;
    private final Path written;
    private final Path packaged;
    private final Path defaults;
    private final Installation copy;

    /** A unit of the system with this root directory. */
    public ServiceUnit(Path root, String name) {
        this.root = root;
        this.name = name;
        optionsVariable = name.equals(NAME) ? "JPMXCFS_OPTIONS" : "JPMXCFS_OBSERVE_OPTIONS";
        written = root.resolve("etc/systemd/system").resolve(name);
        packaged = root.resolve("usr/lib/systemd/system").resolve(name);
        defaults = root.resolve("etc/default/jpmxcfs");
        copy = Installation.copyIn(root);
    }

    /** Whether the system with this root directory has Proxmox's unit of pmxcfs. */
    public static boolean hasPmxcfs(Path root) {
        return Stream.of("etc", "usr/lib", "lib")
                .map(directory -> root.resolve(directory).resolve("systemd/system/" + ALIAS))
                .anyMatch(unit -> Files.isRegularFile(unit, LinkOption.NOFOLLOW_LINKS));
    }

    /** Whether the service stands for pmxcfs, so that systemd mounts with its options. */
    public static boolean isInPlaceOfPmxcfs() {
        return new ServiceUnit(Path.of("/"), NAME).isEnabled();
    }

    /** Whether a process belongs to a unit; false if it has ended. */
    public static boolean runs(String unit, long pid) {
        Path groups = Path.of("/proc/" + pid + "/cgroup");
        try {
            return Files.readAllLines(groups, StandardCharsets.ISO_8859_1).stream()
                    .anyMatch(group -> group.endsWith("/" + unit));
        } catch (IOException ended) {
            return false;
        }
    }

    /** Whether it starts with the system, or when Proxmox's units ask for pmxcfs. */
    public boolean isEnabled() {
        return !links().isEmpty();
    }

    private List<Path> links() {
        return Stream.of(ALIAS, "multi-user.target.wants/" + name)
                .map(written::resolveSibling)
                .filter(this::isLinked)
                .toList();
    }

    private boolean isLinked(Path link) {
        try {
            return Files.readSymbolicLink(link).endsWith(name);
        } catch (IOException noLink) {
            return false;
        }
    }

    /** The file that systemd reads; empty when there is none. */
    public Optional<Path> file() {
        return Files.exists(written)
                ? Optional.of(written)
                : Optional.of(packaged).filter(Files::exists);
    }

    /** The file that {@link #write()} leaves for systemd. */
    public Path target() throws IOException {
        return isPackaged(launcher()) && !isEdited(written) ? packaged : written;
    }

    /** The running application as {@link #write()} installs it: the package, or the copy. */
    public Installation own() throws UserException {
        return isPackaged(launcher()) ? Installation.PACKAGE : copy;
    }

    /** What systemd starts for it; without a running systemd, what {@link #write()} has named. */
    public Installation started() throws IOException {
        Optional<LoadedUnit> loaded = LoadedUnit.of(new Systemctl(root), name);
        return loaded.flatMap(LoadedUnit::started).orElse(own());
    }

    /** Whether systemd starts the running application; ask after {@link #write()} and a reload. */
    public boolean startsOwn() throws IOException {
        Installation started = started();
        return started.equals(own()) || started.isSame(own());
    }

    /** The unit file, if an administrator has edited it. */
    public Optional<Path> edited() throws IOException {
        return isEdited(written) ? Optional.of(written) : Optional.empty();
    }

    /** A unit of pmxcfs in the place of the link by which the service gets its alias. */
    public Optional<Path> unitInPlaceOfAlias() {
        return Optional.of(written.resolveSibling(ALIAS))
                .filter(alias -> Files.exists(alias) && !isLinked(alias));
    }

    private boolean isEdited(Path file) throws IOException {
        return Files.exists(file) && UnitText.read(file).isEdited(copy);
    }

    /** Lets the unit start the running application. */
    public void write() throws IOException {
        // 'java -jar' has the jar alone on its class path.
        write(Path.of(System.getProperty("java.class.path")).getParent(), launcher());
    }

    /** The script that has started this program. */
    public static Path launcher() throws UserException {
        String launcher = System.getProperty(LAUNCHER);
        if (launcher == null) {
            throw new UserException(
                    "cannot locate the installation; run this through the jpmxcfs launcher");
        }
        return Path.of(launcher);
    }

    private boolean isPackaged(Path launcher) {
        return Installation.ofLauncher(launcher).equals(Installation.PACKAGE)
                && Files.exists(packaged);
    }

    /**
     * Ensures that a unit starts this application: the package's own, or one that starts a copy of
     * it. The copy stays for a daemon that runs from it; see {@link #deleteUnusedCopy}.
     *
     * @param launcher the program that starts the application
     */
    void write(Path application, Path launcher) throws IOException {
        closeDefaults();
        if (isPackaged(launcher)) {
            if (!isEdited(written)) {
                relink(packaged); // first, so that the alias never points to nothing
            }
            deleteUnedited();
            return;
        }
        copy.copyFrom(application, launcher);
        for (Path file : writtenFiles()) {
            if (!isEdited(file)) {
                replace(file, UnitText.starting(copy, file.getFileName().toString()).bytes());
            }
        }
        relink(written);
    }

    private List<Path> writtenFiles() {
        return name.equals(NAME)
                ? List.of(written.resolveSibling(GUARD), written)
                : List.of(written);
    }

    /** 'systemctl enable' would keep the old links, and 'reenable' has a moment without any. */
    private void relink(Path unit) throws IOException {
        Path target = Path.of("/").resolve(root.relativize(unit));
        for (Path link : links()) {
            replaceLink(link, target);
        }
    }

    /** Lets a link point to another file, in one step. */
    static void replaceLink(Path link, Path target) throws IOException {
        if (!Files.readSymbolicLink(link).equals(target)) {
            Path fresh = link.resolveSibling(link.getFileName() + ".new");
            Files.deleteIfExists(fresh);
            DurableFiles.move(Files.createSymbolicLink(fresh, target), link);
        }
    }

    private void deleteUnedited() throws IOException {
        for (Path file : writtenFiles()) {
            if (!isEdited(file)) {
                DurableFiles.delete(file);
            }
        }
    }

    /** Deletes the unit, and also the copy unless another unit uses it. */
    public void delete() throws IOException {
        deleteUnedited();
        deleteUnusedCopy();
    }

    /** Whether the package is being installed in the place of a copy. */
    public boolean replacesCopy() throws UserException {
        return isPackaged(launcher()) && Files.exists(copy.directory());
    }

    /**
     * Deletes the copy unless any unit or drop-in names it. No daemon may run from it. The files
     * are searched, since systemd shows only the units that it has loaded, and may not be running.
     */
    public void deleteUnusedCopy() throws IOException {
        if (Files.notExists(copy.directory())) {
            return;
        }
        for (String parent : List.of("etc", "run", "usr/local/lib", "usr/lib")) {
            if (mentionsCopy(root.resolve(parent).resolve("systemd/system"), 2)) {
                return;
            }
        }
        FileTree.delete(copy.directory());
    }

    private boolean mentionsCopy(Path path, int depth) throws IOException {
        if (depth == 0 || !Files.isDirectory(path)) {
            return Files.isRegularFile(path) && UnitText.read(path).mentions(copy);
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
            for (Path entry : entries) {
                if (mentionsCopy(entry, depth - 1)) {
                    return true;
                }
            }
        }
        return false;
    }

    public Path defaults() {
        return defaults;
    }

    /** Whether the file has a line for this unit's options, even an empty one. */
    public boolean hasOptions() throws IOException {
        return SettingsFile.read(defaults).get(optionsVariable).isPresent();
    }

    /** The options of the unit's daemon, without the quotes around them; empty if it has none. */
    public String options() throws IOException {
        return SettingsFile.read(defaults).get(optionsVariable).orElse("");
    }

    public void removeOptions() throws IOException {
        SettingsFile settings = SettingsFile.read(defaults);
        if (settings.remove(optionsVariable)) {
            store(settings);
        }
    }

    /**
     * Sets the options with which the service mounts, in the file from which the unit takes them;
     * every other line of that file stays.
     *
     * @param options without quotes or line feeds: the unit splits them at blanks
     */
    public void setOptions(String options) throws IOException {
        SettingsFile settings = SettingsFile.read(defaults);
        settings.set(optionsVariable, options);
        store(settings);
    }

    private void store(SettingsFile settings) throws IOException {
        replace(defaults, settings.toBytes());
        closeDefaults();
    }

    private void closeDefaults() throws IOException {
        if (Files.isRegularFile(defaults)) {
            Files.setPosixFilePermissions(defaults, PosixFilePermissions.fromString(SETTINGS_MODE));
        }
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        if (Files.exists(file)) {
            FileTree.createInPlaceOf(file, fresh); // it may hold passwords
            Files.write(fresh, content);
        } else {
            Files.write(fresh, content);
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(MODE));
        }
        DurableFiles.move(fresh, file);
    }
}
