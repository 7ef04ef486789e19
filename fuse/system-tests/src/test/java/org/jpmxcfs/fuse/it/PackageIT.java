package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * What {@code jpmxcfs package} writes. The Debian package is installed below a directory of its own
 * with a package database of its own, so that the system stays as it is.
 */
class PackageIT {
    private static final String ALIAS = "etc/systemd/system/pve-cluster.service";
    private static final String UNCOMPRESSED = "DPKG_DEB_COMPRESSOR_TYPE=none";

    private Path root;

    @BeforeEach
    void makeSystem() throws IOException {
        root = Workplace.fresh(PackageIT.class);
        Path database = Files.createDirectories(root.resolve("system/var/lib/dpkg"));
        Files.createDirectories(database.resolve("info"));
        Files.createDirectories(database.resolve("updates"));
        Files.createFile(database.resolve("status"));
    }

    @AfterEach
    void clear() throws IOException {
        Workplace.clear(root);
    }

    @Test
    void shouldMakeAPackageAndATarballThatRunOutsideOfTheCheckout() throws IOException {
        // given: the build that runs this test has made the application
        Prerequisites.require(
                Files.exists(Daemon.BUILT.resolve("sbom.cdx.json")), "Maven to be online");
        Prerequisites.requireProgram("apt-ftparchive", "apt-utils");
        Daemon.installLauncher(); // so that no other test changes permissions while tar reads
        String path = pathWithout("mvn");
        Path built = Daemon.BUILT.resolve("built");
        String digest = Files.exists(built) ? Files.readString(built) : "";

        // when
        CommandRun made =
                CommandRun.of(
                        "env",
                        path,
                        UNCOMPRESSED,
                        "../bin/jpmxcfs",
                        "package",
                        root.resolve("made") + "");
        // The command takes the present sources for those of this application.
        Files.writeString(built, digest);

        // then
        List<String> files = made.requireSuccess().out().lines().toList();
        assertEquals(5, files.size(), made::toString);
        String index = Files.readString(Path.of(files.get(3)));
        for (String file : List.of(files.get(0), files.get(2))) {
            assertTrue(index.contains("Filename: ./" + Path.of(file).getFileName() + "\n"), index);
        }
        assertEquals(
                "jpmxcfs-proxmox-ui\n",
                CommandRun.of("dpkg-deb", "--field", files.get(2), "Package").out());
        assertTrue(
                made.err().endsWith("apt install " + ShellWord.of(Path.of(files.get(0))) + "\n"),
                made::toString);
        requireIgnoredByGit(files);
        String version = CommandRun.of("dpkg-deb", "--field", files.get(0), "Version").out();
        requireReproducible(files.get(1));
        installRunAndRemove(files.get(0), version.strip());
        unpackAndRun(files.get(1), version.strip());
    }

    /** Otherwise the next package that is made in the checkout has the version "changed". */
    private static void requireIgnoredByGit(List<String> files) throws IOException {
        List<String> patterns = Files.readAllLines(Path.of("../../.gitignore"));
        for (String file : files) {
            Path name = Path.of("/").resolve(Path.of(file).getFileName());
            assertTrue(
                    patterns.stream()
                            .map(pattern -> name.getFileSystem().getPathMatcher("glob:" + pattern))
                            .anyMatch(pattern -> pattern.matches(name)),
                    file);
        }
    }

    /** An assignment of the variable {@code PATH} with which this program does nothing. */
    private String pathWithout(String program) throws IOException {
        Path directory = Files.createTempDirectory(root, "path");
        Files.createSymbolicLink(directory.resolve(program), Path.of("/bin/true"));
        return "PATH=" + directory + ":" + System.getenv("PATH");
    }

    private void installRunAndRemove(String debianPackage, String version) throws IOException {
        Path system = root.resolve("system");
        String program = system.resolve("usr/bin/jpmxcfs").toString();
        dpkg("--install", debianPackage).requireSuccess();
        keepVersionWithoutJava(debianPackage);
        keepSettingsAtAnUpgrade(debianPackage, program);
        releaseDivertedPrograms(debianPackage);

        requireMainJob(program, version);
        CommandRun.of(program, "service", "install", "--root", system.toString()).requireSuccess();
        CommandRun.of(program, "service", "uninstall", "--yes", "--root", system.toString())
                .requireSuccess();
        requireUnit(system);
        stayDisabledAtAFirstBoot(system);

        Files.writeString(system.resolve("usr/share/jpmxcfs/classes-25.aot"), "made by a mount");
        Path pmxcfs = removeFromARescueSystem(system);
        assertEquals("the original", Files.readString(pmxcfs));
        Files.delete(pmxcfs);
        assertEquals(List.of(), filesBelow(system.resolve("usr")));
        purge(system.resolve("var/lib"));
    }

    /** The database of this system has no Java. The installed version may run on an older one. */
    private void keepVersionWithoutJava(String debianPackage) throws IOException {
        Path version = root.resolve("system/usr/share/jpmxcfs/version");
        Files.writeString(version, "former\n");

        CommandRun refused = dpkg("--refuse-depends", "--install", debianPackage);

        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains("openjdk-25-jre-headless"), refused::toString);
        assertEquals("former\n", Files.readString(version));
    }

    private void keepSettingsAtAnUpgrade(String debianPackage, String program) throws IOException {
        // given settings that the program itself has written
        Path system = root.resolve("system");
        Path settings = system.resolve("etc/default/jpmxcfs");
        CommandRun.of(
                        program,
                        "service",
                        "install",
                        "--yes",
                        "--root=" + system,
                        "--with=--history=90d")
                .requireSuccess();
        String written = Files.readString(settings);
        assertTrue(written.contains("--history=90d"), written);
        Path ofJava21 = Files.createFile(system.resolve("var/cache/jpmxcfs/classes-21.jsa"));

        // when
        dpkg("--install", debianPackage).requireSuccess();

        // then
        assertEquals(written, Files.readString(settings));
        assertFalse(Files.exists(ofJava21));
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(settings));
    }

    private void releaseDivertedPrograms(String debianPackage) throws IOException {
        // given
        Path system = root.resolve("system");
        Path tool =
                Files.createDirectories(system.resolve("usr/sbin")).resolve("corosync-quorumtool");
        Files.writeString(tool, "the original");
        for (Diversion diversion : Diversion.all(system)) {
            diversion.make(Path.of("/usr/bin/jpmxcfs"));
        }
        assertTrue(Files.isSymbolicLink(tool));

        // when
        dpkg("--remove", "jpmxcfs").requireSuccess();

        // then
        assertEquals("the original", Files.readString(tool));
        assertFalse(new Diversion(system, Diversion.PMXCFS).exists());
        Files.delete(tool);
        dpkg("--install", debianPackage).requireSuccess();
    }

    private static void stayDisabledAtAFirstBoot(Path system) {
        CommandRun.of("systemctl", "--root=" + system, "preset-all", "--preset-mode=enable-only")
                .requireSuccess();

        assertTrue(Files.notExists(system.resolve(ALIAS), LinkOption.NOFOLLOW_LINKS));
    }

    /** Where no systemd runs, and after a removal that was interrupted. */
    private Path removeFromARescueSystem(Path system) throws IOException {
        Path pmxcfs = system.resolve("usr/bin/pmxcfs");
        Files.writeString(pmxcfs, "the original");
        CommandRun.of("systemctl", "--root=" + system, "enable", "jpmxcfs.service")
                .requireSuccess();
        CommandRun.of("dpkg-divert", "--root=" + system, "--local", "--rename", "/usr/bin/pmxcfs")
                .requireSuccess();
        assertTrue(Files.isSymbolicLink(system.resolve(ALIAS)));
        assertTrue(Files.notExists(pmxcfs));

        dpkg("--remove", "jpmxcfs").requireSuccess();

        assertTrue(Files.notExists(system.resolve(ALIAS), LinkOption.NOFOLLOW_LINKS));
        return pmxcfs;
    }

    private void purge(Path varLib) throws IOException {
        Path database = Files.createDirectories(varLib.resolve("pve-cluster")).resolve("config.db");
        Path state = varLib.resolve("jpmxcfs");
        Path replaced = state.resolve("replaced.2026-12-21T093000Z/etc/hosts");
        Files.createDirectories(replaced.getParent());
        Files.createDirectories(database.resolveSibling("cluster"));
        Path note = state.resolve("node1.stopped");
        Path history = Files.createDirectories(state.resolve("observed")).resolve("base.db");
        for (Path file : List.of(database, replaced, note, history, state.resolve("backup.json"))) {
            Files.writeString(file, "x");
        }

        CommandRun purged = dpkg("--purge", "jpmxcfs").requireSuccess();

        assertTrue(Files.exists(database));
        assertTrue(purged.err().contains(database.getParent() + " stays"), purged::toString);
        assertEquals(Set.of(replaced, note, history), Set.copyOf(filesBelow(state)));
        assertTrue(purged.err().contains(state + " stays"), purged::toString);
    }

    private void unpackAndRun(String tarball, String version) throws IOException {
        CommandRun.of("tar", "-C", root.toString(), "-xf", tarball).requireSuccess();
        Path unpacked = root.resolve("jpmxcfs-" + version);
        requireMainJob(unpacked.resolve("bin/jpmxcfs").toString(), version);
        requireEachLibraryInTheBillOfMaterials(unpacked);
    }

    private static void requireEachLibraryInTheBillOfMaterials(Path unpacked) throws IOException {
        JsonNode bill =
                JsonDefaults.builder().build().readTree(unpacked.resolve("sbom.cdx.json").toFile());
        Set<String> listed = new TreeSet<>();
        for (JsonNode library : bill.get("components")) {
            listed.add(library.get("name").asString() + "-" + library.get("version").asString());
        }
        Set<String> shipped = new TreeSet<>();
        for (Path jar : filesBelow(unpacked.resolve("lib"))) {
            shipped.add(jar.getFileName().toString().replaceFirst("(-native)?\\.jar$", ""));
        }
        assertEquals(shipped, listed);
    }

    private void requireReproducible(String tarball) throws IOException {
        Path again = root.resolve("again.tar.gz");
        Files.setLastModifiedTime(Daemon.BUILT.resolve("version"), FileTime.from(Instant.now()));
        CommandRun.of("../src/build/tarball", Daemon.BUILT.toString(), again.toString())
                .requireSuccess();
        assertEquals(-1, Files.mismatch(Path.of(tarball), again));
    }

    private void requireMainJob(String program, String version) throws IOException {
        Path mount = Files.createDirectories(root.resolve("mnt"));
        CommandRun.of(mountCommand(program, mount)).requireSuccess();
        Files.writeString(mount.resolve("x"), "y");
        assertEquals("y", Files.readString(mount.resolve("x")));
        String status = CommandRun.of(program, "status", mount.toString()).requireSuccess().out();
        assertTrue(status.matches("(?s).*version +" + Pattern.quote(version) + "\n.*"), status);
        CommandRun.of(program, "umount", mount.toString()).requireSuccess();
    }

    private static void requireUnit(Path system) throws IOException {
        Path unit = system.resolve("usr/lib/systemd/system/jpmxcfs.service");
        assertTrue(
                Files.readAllLines(unit)
                        .contains(
                                "ExecStart=/usr/bin/jpmxcfs mount /etc/pve --foreground"
                                        + " --move-stray $JPMXCFS_OPTIONS"));
    }

    private String[] mountCommand(String program, Path mount) throws IOException {
        return new String[] {
            "env",
            pathWithout("ionice"), // which would make an archive of classes behind the mount
            program,
            "mount",
            mount.toString(),
            "--data-dir=" + root.resolve("data"),
            "--run-dir=" + root.resolve("run"),
            "--node=node1",
            "--local",
            "--no-ipc"
        };
    }

    // Without a chroot: the scripts of the package are told the directory instead.
    private CommandRun dpkg(String... arguments) {
        Path system = root.resolve("system");
        List<String> command = new ArrayList<>();
        command.add("dpkg");
        command.add("--instdir=" + system);
        command.add("--admindir=" + system.resolve("var/lib/dpkg"));
        command.add("--log=" + root.resolve("dpkg.log"));
        command.add("--force-script-chrootless");
        command.add("--force-depends"); // what it depends on is installed outside
        command.add("--force-bad-path");
        command.addAll(List.of(arguments));
        return CommandRun.of(command.toArray(String[]::new));
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> !Files.isDirectory(file)).toList();
        }
    }
}
