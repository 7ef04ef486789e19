package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ServiceUnitTest {
    @TempDir private Path root;

    @Test
    void shouldStartTheProgramWhateverItsPlaceIsCalled() throws IOException {
        String text = textFor("/opt/100% \"mine\"/jpmxcfs");

        String start =
                "ExecStart=\"/opt/100%% \\\"mine\\\"/jpmxcfs\" mount /etc/pve --foreground"
                        + " --move-stray $JPMXCFS_OPTIONS";
        assertTrue(text.lines().anyMatch(start::equals), text);
    }

    /** Corosync does not start without the file that a start of the daemon writes. */
    @Test
    void shouldBringCorosyncUpBehindItself() throws IOException {
        List<String> lines = textFor("/usr/bin/jpmxcfs").lines().toList();

        assertEquals(List.of("Wants", "Before"), settingsWith("corosync.service", lines));
    }

    private static String textFor(String program) throws IOException {
        return UnitText.starting(new Installation(Path.of(program)), ServiceUnit.NAME).text();
    }

    private static List<String> settingsWith(String unit, List<String> lines) {
        return lines.stream()
                .filter(line -> List.of(line.split("[= ]")).contains(unit))
                .map(line -> line.substring(0, line.indexOf('=')))
                .toList();
    }

    @Test
    void shouldStartACopyOfItsOwnThatABuildLeavesAlone() throws IOException {
        // given
        Path built = application("first");
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);
        assertEquals(Optional.empty(), unit.file());

        // when
        unit.write(built, built.resolve("launcher"));
        Files.writeString(built.resolve("jpmxcfs.jar"), "second");

        // then
        Path copy = root.resolve("usr/local/lib/jpmxcfs");
        Path program = copy.resolve("bin/jpmxcfs");
        assertEquals("first", Files.readString(copy.resolve("jpmxcfs.jar")));
        assertEquals("first", Files.readString(copy.resolve("version")));
        assertTrue(Files.isExecutable(copy.resolve("java/bin/java")));
        Path file = root.resolve("etc/systemd/system/jpmxcfs.service");
        assertEquals(Optional.of(file), unit.file());
        assertTrue(Files.readString(file).contains("ExecStart=\"" + program + "\" mount"));
        Path guard = copy.resolve("bin/jpmxcfs-guard.sh");
        Path guardUnit = file.resolveSibling(ServiceUnit.GUARD);
        assertTrue(Files.exists(guard));
        assertTrue(Files.readString(guardUnit).contains("bash \"" + guard + "\" /etc/pve"));

        // and
        unit.write(built, built.resolve("launcher"));
        assertEquals("second", Files.readString(copy.resolve("jpmxcfs.jar")));
        unit.write(copy, program);
        assertEquals("second", Files.readString(copy.resolve("jpmxcfs.jar")));
        unit.delete();
        assertEquals(Optional.empty(), unit.file());
        assertTrue(Files.notExists(copy));
        assertTrue(Files.notExists(guardUnit));
    }

    @Test
    void shouldReplaceOnlyTheOptionsInTheFileOfDefaults() throws IOException {
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);
        Path defaults = root.resolve("etc/default/jpmxcfs");
        Files.createDirectories(defaults.getParent());
        Files.writeString(
                defaults, "# f\u00fcr\nJAVA_HOME=/opt/java\n", StandardCharsets.ISO_8859_1);
        Files.setPosixFilePermissions(defaults, PosixFilePermissions.fromString("rw-r--r--"));

        assertEquals("", unit.options());
        unit.setOptions("--metrics=9100");
        unit.setOptions("--metrics=9101 --debug");

        assertEquals(
                "# f\u00fcr\nJAVA_HOME=/opt/java\nJPMXCFS_OPTIONS=\"--metrics=9101 --debug\"\n",
                Files.readString(defaults, StandardCharsets.ISO_8859_1));
        assertEquals("--metrics=9101 --debug", unit.options());
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(defaults)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE"})
    void shouldNeitherReadNorReplaceSettingsInUtf16(Charset charset) throws IOException {
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);
        byte[] saved = "JPMXCFS_OPTIONS=--web\r\n".getBytes(charset);
        Files.createDirectories(unit.defaults().getParent());
        Files.write(unit.defaults(), saved);

        UserException refused = assertThrows(UserException.class, unit::options);
        assertThrows(UserException.class, () -> unit.setOptions("--debug"));

        assertTrue(refused.getMessage().contains("UTF-16"), refused::toString);
        assertArrayEquals(saved, Files.readAllBytes(unit.defaults()));
    }

    @Test
    void shouldTellAWholeUnitOfPmxcfsFromItsOwnAlias() throws IOException {
        ServiceUnit unit = installCopyBesidePackage(ServiceUnit.NAME);
        Path alias = root.resolve("etc/systemd/system").resolve(ServiceUnit.ALIAS);

        Files.createSymbolicLink(alias, Path.of(ServiceUnit.NAME));
        assertEquals(Optional.empty(), unit.unitInPlaceOfAlias());

        Files.delete(alias);
        Files.writeString(alias, "[Service]\nExecStart=/usr/bin/pmxcfs\n");
        assertEquals(Optional.of(alias), unit.unitInPlaceOfAlias());
    }

    @Test
    void shouldUseTheUnitOfThePackage() throws IOException {
        Path packaged = root.resolve("usr/lib/systemd/system/jpmxcfs.service");
        Files.createDirectories(packaged.getParent());
        Files.writeString(packaged, "[Unit]\n");
        ServiceUnit unit = new ServiceUnit(root, ServiceUnit.NAME);

        Path share = Path.of("/usr/share/jpmxcfs");
        unit.write(share, share.resolve("bin/jpmxcfs"));

        assertEquals(Optional.of(packaged), unit.file());
        unit.delete();
        assertEquals(Optional.of(packaged), unit.file());
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceUnit.NAME, ServiceUnit.OBSERVER})
    void shouldMoveItsLinksBetweenTheCopyAndThePackage(String name) throws IOException {
        // given
        ServiceUnit unit = installCopyBesidePackage(name);
        Path wanted = root.resolve("etc/systemd/system/multi-user.target.wants").resolve(name);
        Path alias = root.resolve("etc/systemd/system").resolve(ServiceUnit.ALIAS);
        Path written = Path.of("/etc/systemd/system", name);
        Files.createDirectories(wanted.getParent());
        Files.createSymbolicLink(wanted, written);
        Files.createSymbolicLink(alias, written.resolveSibling(ServiceUnit.NAME));

        // when
        writeAsPackage(unit);

        // then
        Path packaged = Path.of("/usr/lib/systemd/system", name);
        assertEquals(Optional.of(root.resolve("usr/lib/systemd/system/" + name)), unit.file());
        assertEquals(packaged, Files.readSymbolicLink(wanted));
        assertEquals(name.equals(ServiceUnit.NAME), Files.readSymbolicLink(alias).equals(packaged));
        assertTrue(Files.exists(root.resolve("usr/local/lib/jpmxcfs/jpmxcfs.jar")));
        unit.deleteUnusedCopy();
        assertTrue(Files.notExists(root.resolve("usr/local/lib/jpmxcfs")));

        // and
        installCopyBesidePackage(name);
        assertEquals(Optional.of(root.resolve("etc/systemd/system/" + name)), unit.file());
        assertEquals(written, Files.readSymbolicLink(wanted));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etc/systemd/system/jpmxcfs.service",
                "etc/systemd/system/jpmxcfs.service.d/override.conf",
                "etc/systemd/system/pve-cluster.service.d/log.conf",
                "run/systemd/system/jpmxcfs.service.d/override.conf",
                "usr/lib/systemd/system/pveproxy.service.d/log.conf"
            })
    void shouldKeepAnEditedFileAndTheCopyThatItStarts(String name) throws IOException {
        // given
        ServiceUnit unit = installCopyBesidePackage(ServiceUnit.NAME);
        Installation copy = Installation.copyIn(root);
        Path file = root.resolve(name);
        String edited = "[Service]\nExecStart=\nExecStart=\"%s\" mount\n".formatted(copy.program());
        Files.createDirectories(file.getParent());
        Files.writeString(file, edited);

        // when
        writeAsPackage(unit);
        unit.deleteUnusedCopy();
        assertTrue(Files.exists(copy.program()));
        installCopyBesidePackage(ServiceUnit.NAME);
        unit.delete();

        // then
        assertEquals(edited, Files.readString(file));
        assertEquals(name.endsWith(".service"), unit.edited().isPresent());
        assertTrue(Files.exists(copy.program()));
    }

    private ServiceUnit installCopyBesidePackage(String name) throws IOException {
        Path packaged = root.resolve("usr/lib/systemd/system").resolve(name);
        Files.createDirectories(packaged.getParent());
        Files.writeString(packaged, "[Service]\nExecStart=/usr/bin/jpmxcfs mount\n");
        ServiceUnit unit = new ServiceUnit(root, name);
        Path built = application("first");
        unit.write(built, built.resolve("launcher"));
        return unit;
    }

    private static void writeAsPackage(ServiceUnit unit) throws IOException {
        Path share = Path.of("/usr/share/jpmxcfs");
        unit.write(share, share.resolve("bin/jpmxcfs"));
    }

    private Path application(String jar) throws IOException {
        Path built = Files.createDirectories(root.resolve("built"));
        Files.createDirectories(built.resolve("lib"));
        Files.createDirectories(built.resolve("native/x86_64"));
        Files.writeString(built.resolve("jpmxcfs.jar"), jar);
        Files.writeString(built.resolve("build-id"), jar);
        Files.writeString(built.resolve("version"), jar);
        Files.writeString(built.resolve("launcher"), "#!/bin/sh");
        Files.writeString(built.resolve("jpmxcfs-guard.sh"), "");
        return built;
    }
}
