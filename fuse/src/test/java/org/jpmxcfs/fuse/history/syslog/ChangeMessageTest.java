package org.jpmxcfs.fuse.history.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeMessageTest {
    private static final Author ALICE =
            new Author(4_294_967, Author.NO_LOGIN, 77, "pvedaemon")
                    .workingFor("alice@pve", "update VM 100: -name \"a]\"");

    @TempDir private Path directory;
    private StoredNode node;
    private NodeNames nodes;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(directory);
        nodes = NodeNames.of(node.materializer.tree());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldHaveTheFormOfRfc5424() {
        String message = message("a.conf", false);

        assertEquals(
                "<85>1 1970-01-01T00:00:01.234Z node1 jpmxcfs 12 change [change@32473 index=\"9\""
                        + " timeMillis=\"1234\" node=\"0\" nodeName=\"0\" kind=\"write\""
                        + " path=\"a.conf\" uid=\"4294967\" user=\"alice@pve\""
                        + " program=\"pvedaemon\" pid=\"77\" apiUser=\"alice@pve\""
                        + " apiRequest=\"update VM 100: -name \\\"a\\]\\\"\" bytesBefore=\"5\""
                        + " bytesAfter=\"6\"] file a.conf: changed by alice@pve",
                message);
    }

    @Test
    void shouldBeginForTheJournalAsSyslogDoes() {
        String message = message("a.conf", true);

        assertTrue(message.startsWith("<85>jpmxcfs[12]: [change@32473 index=\"9\" "), message);
    }

    @Test
    void shouldStayOneMessageWhateverANameContains() {
        String message = message("a\n<0>b\"]\\ x=\"y", false);

        assertTrue(message.contains(" path=\"a\\\\n<0>b\\\"\\]\\\\ x=\\\"y\" "), message);
        assertEquals(1, message.lines().count());
    }

    private String message(String path, boolean isForJournal) {
        ChangeHead head = new ChangeHead(9, 9, 1_234, 0, "0", ALICE, Optional.empty());
        Optional<String> place = Optional.of(path);
        ChangedFile file =
                new ChangedFile(place, place, 8, 9, false, Optional.empty(), List.of(), true);
        return new ChangeReporter.ChangeMessage("node1", 12, isForJournal)
                .of(change(path), new Change(head, List.of(file)), nodes);
    }

    private static PathChange change(String path) {
        return new PathChange(
                9, 9, 0, 1_234, ALICE, PathChange.Kind.WRITE, path, null, false, 5, 6, null);
    }
}
