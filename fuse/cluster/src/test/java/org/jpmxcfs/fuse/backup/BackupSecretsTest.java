package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.pki.CmsReader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup has all secrets of a node, and a restore writes its files as root. */
@Tag("slow")
class BackupSecretsTest {
    private static final String SECRET = Manifest.SYSTEM + "etc/secret";

    @TempDir Path dir;

    private Path content;
    private Path archive;
    private final List<StoredFile> files = new ArrayList<>();

    @BeforeEach
    void addFiles() throws IOException {
        content = dir.resolve("content");
        archive = dir.resolve("archive");
        Files.createDirectories(content.resolve(SECRET).getParent());
        for (String name : List.of(Manifest.DATABASE, SECRET)) {
            String sum = NodeFiles.sha256(Files.writeString(content.resolve(name), "tiger"));
            files.add(new StoredFile(name, Part.INCLUDED, 5, sum, 0640, 0, 0));
        }
    }

    @Test
    void shouldOpenOnlyWholeAndWithItsOwnKey() throws IOException {
        // given
        ArchiveWriter writer = ArchiveWriter.encrypted(List.of(), null);
        CmsReader own = CmsReader.withKey(writer.ownKey());
        CmsReader ofNext = CmsReader.withKey(ArchiveWriter.encrypted(List.of(), null).ownKey());

        // when
        writer.write(manifest(), content, archive);

        // then
        byte[] bytes = Files.readAllBytes(archive);
        assertRefused("cannot be opened with this key", bytes, Optional.of(ofNext));
        assertRefused("cannot be opened with this key", bytes, Optional.empty());
        bytes[bytes.length - 12] ^= 1; // in the authentication tag, which follows all content
        assertRefused("cannot be read whole", bytes, Optional.of(own));
    }

    /** After its data, gzip stops at other bytes, and ignores a failure within a next header. */
    @ParameterizedTest
    @ValueSource(strings = {"0000", "1f8b0808"})
    void shouldCheckTheAuthenticationTagThatGzipDoesNotReach(String afterGzip) throws IOException {
        // given
        ArchiveWriter writer = ArchiveWriter.encrypted(List.of(), null);
        Optional<CmsReader> key = Optional.of(CmsReader.withKey(writer.ownKey()));
        byte[] tiger = Names.toBytes("tiger");
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        writer.encryption().addKey(writer.ownKey(), new byte[] {0});
        try (OutputStream encrypted = writer.encryption().open(message)) {
            encrypted.write(plain(manifest().toBytes(), tiger, tiger));
            encrypted.write(HexFormat.of().parseHex(afterGzip));
            encrypted.write(Names.toBytes("x".repeat(1 << 16)));
        }
        byte[] bytes = message.toByteArray();
        try (ArchiveReader intact = open(bytes, key)) {
            intact.check();
        }

        // when
        bytes[bytes.length - 12] ^= 1;

        // then
        assertRefused("cannot be read whole", bytes, key);
    }

    @Test
    void shouldLetOnlyItsOwnerReadABackupAndWhatIsUnpacked() throws IOException {
        // given
        ArchiveWriter.unencrypted().write(manifest(), content, archive);

        try (PrivateDirectory unpacked = PrivateDirectory.in(dir);
                ArchiveReader reader = open(Files.readAllBytes(archive), Optional.empty())) {
            // when
            reader.copyTo(unpacked.path());

            // then
            assertEquals("rw-------", mode(archive));
            assertEquals("rwx------", mode(unpacked.path()));
            assertEquals("rw-------", mode(unpacked.path().resolve(SECRET)));
        }
    }

    @Test
    void shouldKeepNoBackupThatDoesNotFitItsManifest() throws IOException {
        // given
        Files.writeString(content.resolve(SECRET), "lion!");

        // when
        UserException refused =
                assertThrows(
                        UserException.class,
                        () -> ArchiveWriter.unencrypted().write(manifest(), content, archive));

        // then
        assertTrue(refused.getMessage().contains("has another checksum"), refused::getMessage);
        assertFalse(Files.exists(archive));
    }

    @Test
    void shouldRefuseFilesThatTheManifestDoesNotDescribe() throws IOException {
        byte[] manifest = manifest().toBytes();
        byte[] tiger = Names.toBytes("tiger");

        assertRefused("has another size", plain(manifest, tiger, new byte[6]), Optional.empty());
        assertRefused(
                "more than its manifest", plain(manifest, tiger, tiger, tiger), Optional.empty());
    }

    @Test
    void shouldRefuseALinkAndAHugeManifestByTheirHeaders() throws IOException {
        assertRefused("is not a regular file", header('2', 0), Optional.empty());
        assertRefused("does not begin with", header('0', Manifest.BYTES_MAX + 1), Optional.empty());
    }

    @Test
    @NeedsRoot
    void shouldGiveEachNewCorosyncClusterAKeyOfItsOwn() throws IOException {
        // given
        Member self = new Member(1, "node1", "127.0.0.1", 5405, true);
        DataDirectory old = new DataDirectory(Files.createDirectory(dir.resolve("old")));
        try (StoppedNode node = StoppedNode.open(old, _ -> {})) {
            node.files().replace(CorosyncConf.PATH, CorosyncConf.fresh("home", self).toBytes());
        }

        // when
        Path first = restoreAsNewCluster(old, "first");
        Path second = restoreAsNewCluster(old, "second");

        // then
        String key = "etc/corosync/authkey";
        assertNotEquals(-1, Files.mismatch(first.resolve(key), second.resolve(key)));
        assertEquals("r--------", mode(first.resolve(key)));
        assertEquals("rw-r-----", mode(first.resolve("etc/secret")));
    }

    private Path restoreAsNewCluster(DataDirectory old, String name) throws IOException {
        Files.copy(
                old.database(),
                content.resolve(Manifest.DATABASE),
                StandardCopyOption.REPLACE_EXISTING);
        Path machine = Files.createDirectory(dir.resolve(name));
        DataDirectory data = new DataDirectory(machine.resolve("data"));
        RestorePlan plan =
                RestorePlan.of(manifest(), machine, Set.of(Part.TREE, Part.INCLUDED), true);
        new NodeRestore(content, machine, data, Instant.EPOCH, _ -> {})
                .run(plan, Optional.of("lab"));
        return machine;
    }

    private Manifest manifest() {
        return new Manifest(
                1,
                "9.9",
                "2026-12-21T09:00:00Z",
                "node1",
                "node1",
                Manifest.Kind.COROSYNC,
                "home",
                List.of(),
                "127.0.0.1",
                new Manifest.TreeFacts(1, 0, 0),
                List.of(),
                files,
                List.of(),
                "0a0a");
    }

    /** An archive of these contents. A reader takes all names but the first from the manifest. */
    private static byte[] plain(byte[]... contents) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream compressed = new GZIPOutputStream(bytes);
                Tar.Writer tar = new Tar.Writer(compressed, 0)) {
            for (byte[] one : contents) {
                tar.add(
                        new StoredFile(Manifest.NAME, null, one.length, null, 0600, 0, 0),
                        new ByteArrayInputStream(one));
            }
        }
        return bytes.toByteArray();
    }

    /** An archive that ends after the header of its manifest. */
    private static byte[] header(char type, int size) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(512).put(0, Names.toBytes(Manifest.NAME));
        header.put(124, Names.toBytes(Integer.toOctalString(size))).put(156, (byte) type);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream compressed = new GZIPOutputStream(bytes)) {
            compressed.write(header.array());
        }
        return bytes.toByteArray();
    }

    private static ArchiveReader open(byte[] bytes, Optional<CmsReader> key) throws IOException {
        return ArchiveReader.open(
                "archive", ArchiveReader.buffered(new ByteArrayInputStream(bytes)), key);
    }

    private static void assertRefused(String part, byte[] bytes, Optional<CmsReader> key) {
        UserException refused =
                assertThrows(
                        UserException.class,
                        () -> {
                            try (ArchiveReader reader = open(bytes, key)) {
                                reader.check();
                            }
                        });
        assertTrue(refused.getMessage().contains(part), refused::getMessage);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
