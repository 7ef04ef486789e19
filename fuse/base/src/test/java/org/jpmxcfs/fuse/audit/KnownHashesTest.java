package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.audit.KnownHashes.Known;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon has saved one hash, and passes a second one on at its restart. */
class KnownHashesTest {
    private final Known saved = hashOf("node2");
    private final Known passed = hashOf("node3");

    @TempDir private Path directory;
    private DataDirectory data;

    @BeforeEach
    void restart() throws IOException {
        data = new DataDirectory(directory);
        Files.createDirectories(AuditChain.directoryIn(data.journal()));
        KnownHashes known = KnownHashes.of(data);
        known.add(saved);
        known.save();
        known.add(passed);
        known.pass();
    }

    @Test
    void shouldKnowBothAfterwards() throws IOException {
        KnownHashes.of(data).save();

        assertEquals(List.of(saved, passed), KnownHashes.of(data).all());
    }

    @Test
    void shouldReportNoDamageIfAPowerCutEmptiesWhatWasPassed() throws IOException {
        Files.write(
                AuditChain.directoryIn(data.journal()).resolve("known.passed.json"), new byte[0]);

        KnownHashes known = KnownHashes.of(data);

        assertEquals(List.of(saved), known.all());
        assertEquals(Optional.empty(), known.damagedFile());
    }

    private static Known hashOf(String node) {
        return new Known("node1", node, 0, new ChainHead(UUID.randomUUID(), 7, "ab"), false);
    }
}
