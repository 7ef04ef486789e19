package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedactionRunTest {
    private static final String PATH = "storage.cfg";

    @TempDir private Path directory;

    @Test
    void shouldRemoveAContentFromTheWholeTreesOfTheArchive() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            // given an archive that begins while the file has a password
            node.write(PATH, "password hunter2");
            Redaction redaction = redactionOf(node.materializer.tree().find(PATH));
            node.journal.endSegment();
            node.create("other");
            node.dropJournalUpTo(node.lastIndex() - 1);
            node.write(PATH, "no password");
            node.archiveAll();
            node.archive.protection().storeTrees(() -> false);
            assertEquals("password hunter2", Names.ofBytes(contentInWholeTree(node)));

            // when
            AuditChain chain = AuditChain.open(node.data().journal(), node.journal);
            RedactionRun.Result result =
                    new RedactionRun(redaction, String::length, /* isJournalDone= */ false)
                            .run(
                                    node.data(),
                                    node.journal,
                                    node.materializer,
                                    chain,
                                    node.archive,
                                    _ -> true);

            // then
            assertEquals(RedactionRun.Result.DONE, result);
            assertTrue(RemovedContent.isIn(contentInWholeTree(node)));
        }
    }

    @Test
    void shouldKeepWhatItsOwnSearchHasFoundPrivate() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            node.write(PATH, "a");
            Redaction request = redactionOf(node.materializer.tree().find(PATH));
            node.write(PATH, "b");
            Redaction found = redactionOf(node.materializer.tree().find(PATH));
            Path audit = Files.createDirectories(AuditChain.directoryIn(node.data().journal()));

            new OwnRedactions(node.data(), (_, _, _) -> found).of(request, ProgressListener.NONE);

            try (DirectoryStream<Path> stored = Files.newDirectoryStream(audit, "redaction-*")) {
                assertEquals(0100600, Files.getAttribute(stored.iterator().next(), "unix:mode"));
            }
        }
    }

    private static byte[] contentInWholeTree(StoredNode node) throws IOException {
        WholeTree tree = WholeTree.listIn(node.data().archive().trees()).getFirst();
        return tree.load().content(Location.of(PATH)).toBytes();
    }

    private static Redaction redactionOf(Attributes file) {
        long now = System.currentTimeMillis();
        return new Redaction(
                Redaction.FORMAT,
                "r1",
                PATH,
                "anna",
                "node1",
                now,
                now,
                now,
                file.version(),
                file.version(),
                List.of(),
                List.of(new Redaction.FileVersion(file.inode(), file.version())),
                List.of(),
                List.of());
    }
}
