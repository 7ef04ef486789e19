package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;

/**
 * The unit file by which systemd knows the daemon. A package brings its own; a program that runs
 * from elsewhere gets one where administrators keep theirs.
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
    private static final String LAUNCHER = "jpmxcfs.launcher";

    private static final String PROGRAM = "/usr/bin/jpmxcfs";
    private static final Path PACKAGED_PROGRAM = Path.of("/usr/share/jpmxcfs");
    private static final String GUARD_SCRIPT = "jpmxcfs-guard.sh"; // beside the launcher
    private static final String MODE = "rw-r--r--";
    private static final List<String> PARTS =
            List.of("jpmxcfs.jar", "build-id", "version", "lib", "native");

    private final String name;
    private final String optionsVariable;
    private final Path written;
    private final Path packaged;
    private final Path defaults;
    private final Path copy;

    /** A unit of the system with this root directory. */
    public ServiceUnit(Path root, String name) {
        this.name = name;
        optionsVariable = name.equals(NAME) ? "JPMXCFS_OPTIONS" : "JPMXCFS_OBSERVE_OPTIONS";
        written = root.resolve("etc/systemd/system").resolve(name);
        packaged = root.resolve("usr/lib/systemd/system").resolve(name);
        defaults = root.resolve("etc/default/jpmxcfs");
        copy = root.resolve("usr/local/lib/jpmxcfs");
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
        return isLinked(written.resolveSibling(ALIAS))
                || isLinked(written.resolveSibling("multi-user.target.wants").resolve(name));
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
    public Path target() throws UserException {
        return isPackaged(launcher()) ? file().orElse(packaged) : written;
    }

    /** The program that the unit starts after {@link #write()}. */
    public Path program() throws UserException {
        return isPackaged(launcher()) ? Path.of(PROGRAM) : copy.resolve("bin/jpmxcfs");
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
        return launcher.startsWith(PACKAGED_PROGRAM) && Files.exists(packaged);
    }

    /**
     * Ensures that a unit starts this application: the package's own, or one that starts a copy of
     * it. Returns the program that the unit starts.
     *
     * @param launcher the program that starts the application
     */
    Path write(Path application, Path launcher) throws IOException {
        if (isPackaged(launcher)) {
            return Path.of(PROGRAM);
        }
        Path program = copy(application, launcher);
        if (name.equals(NAME)) {
            replace(
                    written.resolveSibling(GUARD),
                    text(GUARD, program).getBytes(StandardCharsets.UTF_8));
        }
        replace(written, text(name, program).getBytes(StandardCharsets.UTF_8));
        return program;
    }

    /** Deletes the unit, and also the copy unless the other unit uses it. */
    public void delete() throws IOException {
        if (name.equals(NAME)) {
            Files.deleteIfExists(written.resolveSibling(GUARD));
        }
        Files.deleteIfExists(written);
        if (Files.notExists(written.resolveSibling(name.equals(NAME) ? OBSERVER : NAME))) {
            FileTree.delete(copy);
        }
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
            replace(defaults, settings.toBytes());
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
        replace(defaults, settings.toBytes());
    }

    /** The text of a unit that starts this program. */
    static String text(String name, Path program) throws IOException {
        Path guard = PACKAGED_PROGRAM.resolve("bin").resolve(GUARD_SCRIPT);
        try (InputStream unit = ServiceUnit.class.getResourceAsStream(name)) {
            String text = new String(unit.readAllBytes(), StandardCharsets.UTF_8);
            return text.replace(guard.toString(), quoted(program.resolveSibling(GUARD_SCRIPT)))
                    .replace("ExecStartPre=-+" + PROGRAM, "ExecStartPre=-+" + quoted(program))
                    .replace("ExecStart=" + PROGRAM, "ExecStart=" + quoted(program));
        }
    }

    // See systemd.service(5), "Command lines", and systemd.unit(5), "Specifiers".
    private static String quoted(Path program) {
        String path = program.toString().replace("%", "%%").replace("$", "$$");
        return '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /**
     * Copies the application, and returns the launcher of the copy: later builds of the checkout
     * must not change a running service.
     */
    private Path copy(Path application, Path launcher) throws IOException {
        Path copied = copy.resolve("bin/jpmxcfs");
        if (Files.exists(copied) && Files.isSameFile(application, copy)) {
            return copied;
        }
        Path fresh = copy.resolveSibling("jpmxcfs.new");
        FileTree.delete(fresh);
        Files.createDirectories(fresh.resolve("bin"));
        for (String part : PARTS) {
            FileTree.copy(application.resolve(part), fresh.resolve(part));
        }
        Files.copy(launcher, fresh.resolve("bin/jpmxcfs"), StandardCopyOption.COPY_ATTRIBUTES);
        try (DirectoryStream<Path> scripts =
                Files.newDirectoryStream(launcher.getParent(), "jpmxcfs-*.{pl,sh}")) {
            for (Path script : scripts) {
                Files.copy(script, fresh.resolve("bin").resolve(script.getFileName()));
            }
        }
        DurableFiles.syncAll(fresh);
        if (Libc.exchange(fresh, copy)) {
            FileTree.delete(fresh);
        } else {
            FileTree.delete(copy);
            DurableFiles.move(fresh, copy);
        }
        return copied;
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
