package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jpmxcfs.fuse.backup.Manifest.Kind;
import org.jpmxcfs.fuse.backup.Manifest.StoredDirectory;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.fuse.backup.Manifest.TreeFacts;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.CmsReader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveTest {
    @TempDir Path dir;
    private Path content;
    private Path archive;
    private final List<StoredFile> files = new ArrayList<>();
    private final List<StoredDirectory> directories = new ArrayList<>();

    @BeforeEach
    void addDatabase() throws IOException {
        content = Files.createDirectory(dir.resolve("content"));
        archive = dir.resolve("archive");
        add(Manifest.DATABASE, 100_000);
    }

    @Test
    void shouldKeepFilesOfAnySizeAndName() throws Exception {
        // given: tar has blocks of 512 bytes, and 100 bytes for a name
        String longName = Manifest.SYSTEM + "ä".repeat(90) + "/" + "b".repeat(200);
        for (int bytes : new int[] {0, 1, 511, 512, 513}) {
            add(Manifest.SYSTEM + "etc/" + bytes, bytes);
        }
        add(longName, 700);

        // when
        write(Manifest.FORMAT);
        Path copy = Files.createDirectory(dir.resolve("copy"));
        try (ArchiveReader reader = read()) {
            reader.copyTo(copy);
        }

        // then
        assertEquals(7, files.size());
        for (StoredFile file : files) {
            assertArrayEquals(
                    Files.readAllBytes(content.resolve(file.name())),
                    Files.readAllBytes(copy.resolve(file.name())));
        }
        Path unpacked = Files.createDirectory(dir.resolve("unpacked"));
        int status =
                new ProcessBuilder("tar", "-xzf", archive + "", "-C", unpacked + "")
                        .start()
                        .waitFor();
        assertEquals(0, status);
        for (StoredFile file : files) {
            Path original = content.resolve(file.name());
            assertEquals(-1, Files.mismatch(original, unpacked.resolve(file.name())), file.name());
        }
    }

    /** Each format has its sample, which later versions must open. */
    @Test
    @Tag("slow")
    void shouldOpenArchivesOfEveryFormat() throws IOException {
        for (int format = 1; format <= Manifest.FORMAT; format++) {
            InputStream sample =
                    ArchiveTest.class.getResourceAsStream(
                            "/released/node-archive-" + format + ".cms");
            CmsReader recipient = CmsReader.withPassphrase("correct horse".toCharArray());
            try (ArchiveReader reader =
                    ArchiveReader.open(
                            "sample", ArchiveReader.buffered(sample), Optional.of(recipient))) {
                reader.copyTo(Files.createDirectory(dir.resolve("sample" + format)));
                assertEquals("node1", reader.manifest().node());
            }
            Path hosts = dir.resolve("sample" + format + "/root/etc/hosts");
            assertTrue(Files.readString(hosts).contains("192.0.2.1 node1"));
        }
    }

    @Test
    void shouldNameTheVersionThatANewerArchiveNeeds() throws IOException {
        write(Manifest.FORMAT + 1);
        UserException refused = assertThrows(UserException.class, this::read);
        assertTrue(refused.getMessage().contains("backup by a newer version (format 3"));
    }

    @Test
    void shouldNoticeThatTheEndOfAPlainArchiveIsMissing() throws IOException {
        write(Manifest.FORMAT);
        byte[] whole = Files.readAllBytes(archive);
        Files.write(archive, Arrays.copyOf(whole, whole.length - 4)); // a part of gzip's checksum
        try (ArchiveReader reader = read()) {
            assertThrows(UserException.class, reader::check);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "root/../../x",
                "root//x",
                "/etc/x",
                "root/./x",
                "etc/x",
                "root/",
                "config.db"
            })
    void shouldRefuseNamesThatLeadElsewhere(String name) throws IOException {
        files.add(new StoredFile(name, Part.INCLUDED, 0, files.get(0).sha256(), 0600, 0, 0));
        assertThrows(IOException.class, () -> Manifest.read("archive", manifest(1).toBytes()));
    }

    @Test
    void shouldLeaveLinksOfTheMachineAlone() throws IOException {
        // given
        add(Manifest.SYSTEM + "etc/hostname", 5);
        add(Manifest.SYSTEM + "etc/ssh/ssh_host_rsa_key", 5);
        Path machine = dir.resolve("machine");
        Files.createDirectories(machine.resolve("etc"));
        Files.createSymbolicLink(machine.resolve("etc/hostname"), dir.resolve("victim"));
        Files.createSymbolicLink(machine.resolve("etc/ssh"), dir);

        // when
        RestorePlan plan = RestorePlan.of(manifest(1), machine, Set.of(Part.INCLUDED), false);

        // then
        assertEquals(2, plan.files().size());
        assertTrue(plan.files().stream().noneMatch(RestorePlan.FileChange::isWritten));
    }

    @Test
    @NeedsRoot
    void shouldRestoreDirectoriesThatKeepOthersOut() throws IOException {
        // given a file that everyone may read, in a directory that only its owner may enter
        add(Manifest.SYSTEM + "srv/private/inner/list", 5);
        directories.add(new StoredDirectory("/srv/private", 0700, 0, 0));
        Path machine = Files.createDirectory(dir.resolve("machine"));
        RestorePlan plan = RestorePlan.of(manifest(1), machine, Set.of(Part.INCLUDED), false);

        // when
        new NodeRestore(
                        content,
                        machine,
                        new DataDirectory(dir.resolve("data")),
                        Instant.EPOCH,
                        line -> {})
                .run(plan, Optional.empty());

        // then
        Path directory = machine.resolve("srv/private");
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
        assertEquals(5, Files.size(directory.resolve("inner/list")));
    }

    /** It holds secrets in the clear, and may be as large as the history. */
    @Test
    void shouldDeleteWhatAKilledCommandHasLeftOnThisMachineAtOnce() throws Exception {
        // given
        Process killed = new ProcessBuilder("true").start();
        killed.waitFor();
        Path left = Files.createDirectory(dir.resolve(".archive-" + killed.pid() + "-4711"));
        Files.writeString(left.resolve("key"), "x");

        // when
        try (PrivateDirectory used = PrivateDirectory.in(dir)) {
            PrivateDirectory.in(dir).close();

            // then
            assertFalse(Files.exists(left));
            assertTrue(Files.exists(used.path()));
        }
    }

    @Test
    void shouldDeleteOnlyItsOwnUnfinishedArchives() throws IOException {
        // given files beside the archive without a write for two days
        add(Manifest.SYSTEM + "etc/fstab", 5);
        Path own = Files.createDirectory(dir.resolve(".jpmxcfs-archive-4711"));
        Files.writeString(own.resolve("archive"), "x");
        Path present = Files.createDirectory(dir.resolve(".jpmxcfs-archive-4712"));
        Path download = Files.writeString(dir.resolve(".film.mkv.part"), "x");
        Path directory = Files.createDirectory(dir.resolve(".site.part"));
        Files.writeString(directory.resolve("page"), "x");
        FileTime old = FileTime.from(Instant.now().minus(Duration.ofDays(2)));
        for (Path file : List.of(own, download, directory)) {
            Files.setLastModifiedTime(file, old);
        }

        // when
        ArchiveWriter.unencrypted().write(manifest(1), content, dir.resolve("node1.tar.gz"));

        // then
        assertFalse(Files.exists(own));
        assertTrue(Files.exists(present));
        assertTrue(Files.exists(download));
        assertTrue(Files.exists(directory.resolve("page")));
    }

    private void add(String name, int bytes) throws IOException {
        byte[] random = new byte[bytes];
        new Random(bytes).nextBytes(random);
        Path file = content.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, random);
        files.add(new StoredFile(name, Part.INCLUDED, bytes, NodeFiles.sha256(file), 0644, 0, 0));
    }

    @Test
    void shouldNameTheInstalledPackagesOfProxmox() throws IOException {
        // given the form of dpkg, in which a package that was removed keeps its entry
        Path status = Files.createDirectories(dir.resolve("var/lib/dpkg")).resolve("status");
        Files.writeString(
                status,
                """
                Package: bash
                Essential: yes
                Status: install ok installed
                Version: 5.2

                Package: pve-manager
                Status: install ok installed
                Depends: libpve-storage-perl (>= 9)
                Version: 9.1.2
                Description: Proxmox Virtual Environment Management Tools
                 Version: none

                Package: pve-kernel-6.8
                Status: deinstall ok config-files
                Version: 6.8.4

                Package: libpve-common-perl
                Status: install ok installed
                Version: 9.0.1
                """);

        // when, then
        assertEquals(
                List.of("pve-manager 9.1.2", "libpve-common-perl 9.0.1"), NodeFiles.packages(dir));
        assertEquals(List.of(), NodeFiles.packages(dir.resolve("none")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"mode\"", "\"owner\"", "\"format\"", "{"})
    void shouldRefuseAManifestThatLacksANumberOrIsNoJson(String lost) {
        String whole = Names.ofBytes(manifest(1).toBytes());
        byte[] json = Names.toBytes(whole.replace(lost, "\"other\""));

        assertThrows(IOException.class, () -> Manifest.read("archive", json));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"files\" : [ | \"files\" : [ null,",
                "\"packages\" : [ | \"packages\" : [ null",
                "\"host\" | \"other\"",
                "\"config.db\" | \"root/\\u0000\""
            })
    void shouldRefuseAManifestThatLacksAValue(String whole, String damaged) {
        byte[] json = Names.toBytes(Names.ofBytes(manifest(1).toBytes()).replace(whole, damaged));

        assertThrows(IOException.class, () -> Manifest.read("archive", json));
    }

    private Manifest manifest(int format) {
        return new Manifest(
                format,
                "9.9",
                "2026-12-21T09:00:00Z",
                "node1",
                "node1",
                Kind.SINGLE,
                null,
                List.of(),
                null,
                new TreeFacts(1, 0, 0),
                List.of(),
                files,
                directories,
                null);
    }

    private void write(int format) throws IOException {
        // Without reading it back, which would refuse another format.
        try (var out = Files.newOutputStream(archive)) {
            ArchiveWriter.unencrypted().write(manifest(format), content, out);
        }
    }

    private ArchiveReader read() throws IOException {
        return ArchiveReader.open(
                "archive", ArchiveReader.buffered(Files.newInputStream(archive)), Optional.empty());
    }
}
