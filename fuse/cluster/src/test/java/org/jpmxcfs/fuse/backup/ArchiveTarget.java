package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.fuse.backup.Manifest.Kind;
import org.jpmxcfs.fuse.backup.Manifest.StoredDirectory;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.fuse.backup.Manifest.TreeFacts;
import org.jpmxcfs.fuse.status.OddJson;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;

/**
 * Archives of a node, below their compression and encryption, which libraries read. An input is a
 * tar stream, or a manifest that gets one around it.
 */
public final class ArchiveTarget implements FuzzTarget {
    private static final byte[] CONTENT = {'x'};
    private static final List<StoredFile> FILES =
            List.of(
                    file(Manifest.DATABASE, Part.TREE),
                    file(Manifest.JOURNAL + "a", Part.TREE),
                    file(Manifest.SYSTEM + "etc/corosync/corosync.conf", Part.COROSYNC));

    private final Path machine;

    /** Restores are planned for a machine in this directory, and never carried out. */
    public ArchiveTarget(Path machine) {
        this.machine = machine;
    }

    private static StoredFile file(String name, Part part) {
        String sum = HexFormat.of().formatHex(Sha256.begin().digest(CONTENT));
        return new StoredFile(name, part, CONTENT.length, sum, 0600, 0, 0);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            Manifest manifest =
                    new Manifest(
                            Manifest.FORMAT,
                            "1.0",
                            "2026-12-21T09:00:00Z",
                            "host1",
                            "node1",
                            kind,
                            kind == Kind.SINGLE ? null : "home",
                            List.of("node2"),
                            "192.0.2.1",
                            new TreeFacts(9, 4, 1),
                            List.of("pve-manager 9.1.2"),
                            FILES,
                            List.of(new StoredDirectory("/etc/corosync", 0755, 0, 0)),
                            "0a0a");
            seeds.add(manifest.toBytes());
            seeds.add(tar(manifest.toBytes()));
        }
        return seeds;
    }

    private static byte[] tar(byte[] manifest) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Tar.Writer tar = new Tar.Writer(bytes, 0)) {
            tar.add(
                    new StoredFile(Manifest.NAME, null, manifest.length, null, 0600, 0, 0),
                    new ByteArrayInputStream(manifest));
            for (StoredFile file : FILES) {
                tar.add(file, new ByteArrayInputStream(CONTENT));
            }
        }
        return bytes.toByteArray();
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        if (input.length == 0 || input[0] != '{') {
            return reads(input);
        }
        reads(tar(OddJson.of(input)));
        return reads(tar(input));
    }

    private boolean reads(byte[] tar) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(tar);
        }
        InputStream source = new ByteArrayInputStream(compressed.toByteArray());
        try (ArchiveReader reader = ArchiveReader.open("archive", source, Optional.empty())) {
            use(reader.manifest());
            reader.check();
            return true;
        } catch (UserException refused) {
            // The reader also catches these, because BouncyCastle throws them.
            if (refused.getCause() instanceof RuntimeException stray) {
                throw stray;
            }
            return false;
        }
    }

    private void use(Manifest manifest) throws IOException {
        assertEquals(manifest, Manifest.read("archive", manifest.toBytes()));
        for (StoredFile file : manifest.files()) {
            assertTrue(machine.resolve(file.name()).normalize().startsWith(machine), file.name());
        }
        // Commands print these, and give them to the machine.
        assertFalse(manifest.host() == null || new ArrayList<>(manifest.packages()).contains(null));
        RestorePlan.of(manifest, machine, EnumSet.allOf(Part.class), false).lines(machine);
    }
}
