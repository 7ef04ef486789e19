package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.ShellWord;

/**
 * A Debian 13 of its own that systemd has booted: a root made by debootstrap once and kept outside
 * of the checkout, below a file system in memory that takes what a test changes until it is closed.
 */
public final class BootedSystem implements AutoCloseable {
    /** A release of Debian, with what the package needs there to be installed without a network. */
    private record Release(String name, String packages) {
        /** The number changes with the packages. */
        Path root() {
            return Path.of(System.getProperty("user.home"), ".cache/jpmxcfs", name + "-4");
        }
    }

    private static final String PACKAGES =
            "systemd,systemd-sysv,dbus,procps,psmisc,libqb100,corosync,iproute2,perl";
    private static final Release DEBIAN_12 =
            new Release("bookworm", PACKAGES + ",openjdk-17-jre-headless,libfuse2");
    private static final Release DEBIAN_13 =
            new Release("trixie", PACKAGES + ",openjdk-25-jre-headless,libfuse2t64");

    private static final Path KEPT = DEBIAN_13.root();
    private static final String MIRROR = "http://deb.debian.org/debian";
    private static final String PROXY =
            "http_proxy=" + System.getenv().getOrDefault("JPMXCFS_TEST_PROXY", "");
    private static final Duration MAKING = Duration.ofMinutes(45);
    private static final long STOPPING_SECONDS = 60;

    static final Path PACKAGE = Checkout.FUSE.resolve("target/jpmxcfs.deb");
    private static final Path INSTALLED = Path.of("target/installed").toAbsolutePath();

    /**
     * What the package changes in a system, with the archives of loaded classes of a single node
     * and of the own engine. The few starts with Corosync use the first one. Like Proxmox's, the
     * system starts Corosync only where that is configured.
     */
    private static final String INSTALL =
            """
            set -e
            dpkg --install /run/jpmxcfs.deb
            mkdir -p /run/member/cluster
            for engine in --local --data-dir=/run/member; do
                # All works without.
                JPMXCFS_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=2" \
                    jpmxcfs --make-class-archive $engine || true
            done
            rm -f /etc/corosync/corosync.conf
            mkdir -p /etc/systemd/system/corosync.service.d /etc/ssh
            printf '[Unit]\\nConditionPathExists=/etc/corosync/corosync.conf\\n' \
                >/etc/systemd/system/corosync.service.d/proxmox.conf
            """;

    private static final String CLASS_ARCHIVES = "var/cache/jpmxcfs";

    /** Units that take processor time, or the lock of apt, and that no test needs. */
    private static final List<String> MASKED =
            List.of(
                    "apt-daily.timer",
                    "apt-daily-upgrade.timer",
                    "console-getty.service",
                    "ldconfig.service",
                    "systemd-journal-catalog-update.service",
                    "systemd-logind.service");

    private static final Set<String> BOOTED = Set.of("running", "degraded");

    /** Runs a command in a control group, which it creates. */
    private static final String IN_GROUP =
            "mkdir -p \"$0\" && echo $$ >\"$0/cgroup.procs\" && exec \"$@\"";

    /** Makes something if it is not there yet. */
    @FunctionalInterface
    private interface Making {
        void make() throws IOException;
    }

    private final Path root;
    private final Path shared;
    private final Path log;
    private final String network;
    private final String name = "jpmxcfs-" + UUID.randomUUID();
    private Process container;

    private BootedSystem(Path root, Path shared, Path log, String network) {
        this.root = root;
        this.shared = shared;
        this.log = log;
        this.network = network;
    }

    /** Makes a directory for systems to see as {@code /shared}, with the package in it. */
    public static Path sharePackage(Path root) throws IOException {
        Path shared = Files.createDirectory(root.resolve("shared"));
        Files.copy(PACKAGE, shared.resolve("jpmxcfs.deb"), StandardCopyOption.COPY_ATTRIBUTES);
        return shared;
    }

    /**
     * Copies pmxcfs into the shared directory, and the libraries that it needs into {@code lib}.
     */
    public static void sharePmxcfs(Path program, Path shared) throws IOException {
        Files.copy(program, shared.resolve("pmxcfs"), StandardCopyOption.COPY_ATTRIBUTES);
        Path libraries = Files.createDirectory(shared.resolve("lib"));
        CommandRun.of(
                        "sh",
                        "-c",
                        "ldd %s | grep -oE '/[^ ]+' | grep -vE '/(libc|libm|ld-linux[^/]*)[.]so' | xargs cp -Lt %s"
                                .formatted(ShellWord.of(program), ShellWord.of(libraries)))
                .requireSuccess();
    }

    /**
     * Boots it; where this cannot be done the test is skipped, but fails in continuous integration.
     *
     * @param shared a directory that the system sees as {@code /shared}, read-only
     * @param log where the messages of the boot go; what the system changes is kept beside it
     */
    static BootedSystem boot(Path shared, Path log) throws IOException {
        requireTools();
        makeRoot(DEBIAN_13);
        makeInstalled();
        BootedSystem system = layered("" + KEPT, shared, log, "--private-network");
        system.putClassArchives();
        system.bootOrClose();
        return system;
    }

    /** The same on Debian 12, which has only Java 17. */
    static BootedSystem bootDebian12(Path shared, Path log) throws IOException {
        requireTools();
        makeRoot(DEBIAN_12);
        BootedSystem system = layered("" + DEBIAN_12.root(), shared, log, "--private-network");
        system.bootOrClose();
        return system;
    }

    /** The same on Debian 13 with the package. */
    public static BootedSystem bootInstalled(Path shared, Path log) throws IOException {
        BootedSystem system = installed(shared, log, "--private-network");
        system.bootOrClose();
        return system;
    }

    /** The same in a network that gives it its address, and with this name. */
    static BootedSystem bootNode(Lan.Host host, String name, Path shared, Path log)
            throws IOException {
        String network = "--network-namespace-path=/run/netns/" + host.namespace();
        BootedSystem system = installed(shared, log, network);
        Files.writeString(system.file("/etc/hostname"), name + "\n");
        Files.writeString(
                system.file("/etc/hosts"),
                "127.0.0.1 localhost\n%s %s\n".formatted(host.address(), name));
        system.bootOrClose();
        return system;
    }

    private static BootedSystem installed(Path shared, Path log, String network)
            throws IOException {
        requireTools();
        makeRoot(DEBIAN_13);
        makeInstalled();
        BootedSystem system = layered(INSTALLED + ":" + KEPT, shared, log, network);
        system.makeNoClassArchivesLater();
        Files.writeString(
                system.file("/etc/default/jpmxcfs"),
                "JPMXCFS_JAVA_OPTS=\"%s\"\n".formatted(Cluster.SMALL),
                StandardOpenOption.APPEND);
        return system;
    }

    /**
     * Provides the archives of a single node, its history process and its commands before the
     * package is installed. The package would make them again, and too late for most starts.
     */
    private void putClassArchives() throws IOException {
        Path archives = INSTALLED.resolve(CLASS_ARCHIVES);
        if (Files.isDirectory(archives)) {
            Path there = Files.createDirectories(root.resolve(CLASS_ARCHIVES));
            String copy = "cp --archive \"$0\"/classes-??{,-history,-undo}.aot* \"$1\" || true";
            CommandRun.of("bash", "-c", copy, archives + "", there + "");
        }
    }

    /**
     * Skips the units in which the package and the service make archives of loaded classes behind
     * their work. Each takes seconds of processor time, and the test is over before it pays.
     */
    void makeNoClassArchivesLater() throws IOException {
        Path settings = file("/etc/systemd/system/jpmxcfs-classes-.service.d/skip.conf");
        Files.createDirectories(settings.getParent());
        Files.writeString(settings, "[Unit]\nConditionPathExists=!/\n");
    }

    /** What is in these directories, the first on top, with all changes in memory. */
    private static BootedSystem layered(String lower, Path shared, Path log, String network)
            throws IOException {
        Path changes = Files.createDirectory(log.resolveSibling("changes"));
        Path root = Files.createDirectory(log.resolveSibling("system"));
        CommandRun.of("mount", "-t", "tmpfs", "changes", changes + "").requireSuccess();
        mountLayers(lower, changes, root);
        // Each run of apt would read the list of all of Debian's packages.
        CommandRun.of("find", root + "/var/lib/apt/lists", "-type", "f", "-delete")
                .requireSuccess();
        return new BootedSystem(root, shared, log, network);
    }

    private static void mountLayers(String lower, Path changes, Path root) throws IOException {
        String layers =
                "lowerdir=%s,upperdir=%s,workdir=%s"
                        .formatted(
                                lower,
                                Files.createDirectory(changes.resolve("upper")),
                                Files.createDirectory(changes.resolve("work")));
        CommandRun.of("mount", "-t", "overlay", "-o", layers, "overlay", root + "")
                .requireSuccess();
    }

    private void bootOrClose() throws IOException {
        try {
            boot();
        } catch (IOException | RuntimeException | Error notBooted) {
            close();
            throw notBooted;
        }
    }

    /** Shuts it down and boots it again, with all that was changed inside of it. */
    void reboot() throws IOException {
        shutDown();
        boot();
    }

    private void boot() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                                // Otherwise all systems would share the groups of their services.
                                "sh",
                                "-c",
                                IN_GROUP,
                                group().toString(),
                                "systemd-nspawn",
                                "--directory=" + root,
                                // From systemd 256 on, two systems cannot have the same name.
                                "--machine=" + name,
                                "--hostname=system",
                                "--timezone=off", // it keeps UTC
                                "--boot",
                                "--register=no",
                                "--keep-unit",
                                "--capability=CAP_IPC_LOCK",
                                network,
                                "--bind=/dev/fuse",
                                "--bind-ro=" + shared + ":/shared")
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        MASKED.forEach(unit -> builder.command().add("systemd.mask=" + unit));
        builder.environment().put("SYSTEMD_NSPAWN_UNIFIED_HIERARCHY", "1");
        container = builder.start();
        try {
            Until.holds("booted", () -> !container.isAlive() || BOOTED.contains(state()));
        } catch (AssertionError notBooted) {
            throw new AssertionError(Files.readString(log), notBooted);
        }
        if (!container.isAlive()) {
            Prerequisites.endForLackOf(
                    "a system that boots here: " + Files.readString(log).strip());
        }
    }

    /** One of its files, by its absolute path inside. */
    Path file(String path) {
        return root.resolve(path.substring(1));
    }

    /** Runs a command inside of it. */
    CommandRun run(String... command) {
        List<String> inside = new ArrayList<>(entering());
        inside.addAll(List.of("env", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8"));
        inside.addAll(List.of(command));
        return CommandRun.answered(() -> CommandRun.of(inside.toArray(String[]::new)));
    }

    /** Runs a script of bash inside of it, which must succeed. Returns its output. */
    public String sh(String script) {
        return run("bash", "-ec", script).requireSuccess().out();
    }

    /** Runs a script of sh inside of it, but with the network of this machine. */
    void fetch(String script) throws IOException {
        Files.copy(
                Path.of("/etc/resolv.conf"),
                file("/etc/resolv.conf"),
                StandardCopyOption.REPLACE_EXISTING);
        CommandRun.of(
                        "nsenter", "-t", first(), "--mount", "--pid", "--", "env", PROXY, "sh",
                        "-ec", script)
                .requireSuccess();
    }

    /** Restores a node from an archive in the shared directory. */
    CommandRun restore(String archive, String... options) {
        List<String> command = new ArrayList<>(List.of("jpmxcfs", "node", "restore"));
        command.add("/shared/" + archive);
        command.addAll(List.of("--passphrase-file=/shared/passphrase", "--yes"));
        command.addAll(List.of(options));
        return run(command.toArray(String[]::new)).requireSuccess();
    }

    /** Starts a command inside of it that goes on until it is ended. */
    Process start(Path out, String... command) throws IOException {
        List<String> inside = new ArrayList<>(entering());
        inside.addAll(List.of(command));
        return new ProcessBuilder(inside)
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
    }

    /** Ends it; nothing that was changed inside of it stays. */
    @Override
    public void close() {
        if (container != null) {
            shutDown();
        }
        CommandRun.of("umount", "--lazy", root + "", log.resolveSibling("changes") + "");
        CommandRun.of("find", group().toString(), "-depth", "-type", "d", "-delete");
    }

    /** The control group of this system, below the mount of the unified hierarchy. */
    private Path group() {
        try {
            return Files.readAllLines(Path.of("/proc/self/mounts")).stream()
                    .map(line -> line.split(" "))
                    .filter(mount -> mount[2].equals("cgroup2"))
                    .map(mount -> Path.of(mount[1], name))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no control groups are mounted"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void shutDown() {
        container.destroy(); // which systemd-nspawn passes on as an orderly shutdown
        try {
            if (!container.waitFor(STOPPING_SECONDS, TimeUnit.SECONDS)) {
                container.destroyForcibly();
            }
        } catch (InterruptedException stop) {
            container.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** As for root on a user's node: with {@code TZ}, the history process would run no command. */
    private List<String> entering() {
        return List.of("nsenter", "-t", first(), "--all", "--", "env", "-u", "TZ", "HOME=/root");
    }

    /** Its first process. While it starts, systemd-nspawn has others before the one that stays. */
    private String first() {
        return container.children().map(child -> Long.toString(child.pid())).findAny().orElse("0");
    }

    private String state() {
        return run("systemctl", "is-system-running", "--wait").out().strip();
    }

    private static void requireTools() {
        Prerequisites.requireProgram("debootstrap", "debootstrap");
        Prerequisites.requireProgram("systemd-nspawn", "systemd-container");
        Prerequisites.requireProgram("nsenter", "util-linux");
    }

    private static void makeRoot(Release release) throws IOException {
        Files.createDirectories(KEPT.getParent());
        once(
                KEPT.resolveSibling("making.lock"),
                () -> {
                    if (!Files.isDirectory(release.root())) {
                        bootstrap(release);
                    }
                });
    }

    /** Installs the package once for each build of it. */
    private static void makeInstalled() throws IOException {
        Path made = INSTALLED.resolveSibling("installed.package");
        String wanted = Files.getLastModifiedTime(PACKAGE) + "\n" + INSTALL;
        once(
                INSTALLED.resolveSibling("installed.lock"),
                () -> {
                    if (Files.notExists(made) || !Files.readString(made).equals(wanted)) {
                        Files.deleteIfExists(made);
                        install();
                        Files.writeString(made, wanted);
                    }
                });
    }

    /** Makes what several test processes need, while the others wait. */
    private static void once(Path lock, Making making) throws IOException {
        try (FileChannel channel =
                FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock(); // until it is closed
            making.make();
        }
    }

    private static void install() throws IOException {
        Path place = INSTALLED.resolveSibling("installing");
        Path root = place.resolve("root");
        CommandRun.of("umount", root + ""); // of a run that was interrupted
        CommandRun.of("rm", "-rf", "--one-file-system", INSTALLED + "", place + "")
                .requireSuccess();
        Files.createDirectories(root);
        mountLayers("" + KEPT, place, root);
        try {
            installIn(root);
        } finally {
            CommandRun.of("umount", "--lazy", root + "");
        }
        Files.move(place.resolve("upper"), INSTALLED);
    }

    private static void installIn(Path root) {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("env", "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1", "systemd-nspawn"));
        command.addAll(
                List.of(
                        "--quiet",
                        "--directory=" + root,
                        "--machine=jpmxcfs-" + UUID.randomUUID()));
        command.addAll(
                List.of("--register=no", "--keep-unit", "--private-network", "--timezone=off"));
        command.addAll(List.of("--bind=/dev/fuse", "--bind-ro=" + PACKAGE + ":/run/jpmxcfs.deb"));
        command.addAll(List.of("env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", INSTALL));
        CommandRun.of(MAKING, command).requireSuccess();
    }

    private static void bootstrap(Release release) throws IOException {
        Path fresh = Files.createTempDirectory(KEPT.getParent(), "making");
        CommandRun made =
                CommandRun.of(
                        MAKING,
                        List.of(
                                "env",
                                PROXY,
                                "debootstrap",
                                "--variant=minbase",
                                "--include=" + release.packages(),
                                release.name(),
                                fresh.toString(),
                                MIRROR));
        if (made.status() != 0) {
            removeHalfMade(fresh);
            Prerequisites.endForLackOf("a system from debootstrap: " + made.out());
        }
        Files.move(fresh, release.root(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The system's own files are mounted in there, and must not be removed with it. */
    private static void removeHalfMade(Path fresh) throws IOException {
        for (Path mount : Workplace.mounts()) {
            if (mount.startsWith(fresh)) {
                CommandRun.of("umount", "--lazy", mount.toString());
            }
        }
        CommandRun.of("rm", "-rf", "--one-file-system", fresh.toString());
    }
}
