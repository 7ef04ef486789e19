package org.jpmxcfs.fuse.history.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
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
    void shouldSendAPlainMessageIfTheCodeFailsOnAChange() throws IOException {
        ChangeHead head =
                new ChangeHead(
                        9,
                        Optional.empty(),
                        8,
                        1_234,
                        0,
                        "0",
                        ALICE,
                        ChangeOrigin.OTHER,
                        Optional.empty(),
                        Optional.empty(),
                        "");

        List<String> messages =
                new ChangeMessage(new SyslogFormat("node1", 12, true), List.of())
                        .of(new Change(head, List.of()), null);

        assertEquals(
                List.of(
                        "<84>jpmxcfs[12]: [change@32473 index=\"9\" firstIndex=\"8\"] change 9 by"
                                + " alice@pve cannot be described; see 'jpmxcfs history --steps'"),
                messages);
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

    @Test
    void shouldNameAllFilesOfADestructionInOneMessage(@TempDir Path data) throws IOException {
        String guest = ClusterStory.vm("node1", 103);
        try (ClusterStory story = new ClusterStory(data)) {
            story.save(guest, "name: db\n").save("firewall/103.fw", "[OPTIONS]\nenable: 1\n");
            story.later(story.task("alice@pve", "qmdestroy 103"))
                    .save(guest, "lock: destroyed\n")
                    .delete("firewall/103.fw")
                    .delete(guest);

            List<String> messages = messagesOfNewest(story);

            assertEquals(1, messages.size());
            String pattern =
                    """
                    .* kind="delete" path="%s" .* apiRequest="qmdestroy 103" .* bytesBefore="9" changeName="khxwdfwg" marks="removal"]\
                    \\[file2@32473 kind="delete" path="firewall/103.fw" bytesBefore="20"] \
                    vm 103 db: destroyed, with firewall by alice@pve\
                    """;
            assertTrue(messages.get(0).matches(pattern.formatted(guest)), messages::toString);
        }
    }

    @Test
    void shouldHideFreeTextInTheRequest(@TempDir Path data) throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            story.by(ClusterStory.worker("alice@pve", "update VM 103: -description hunter2"))
                    .save(ClusterStory.vm("node1", 103), "#hunter2\n");

            String message = messagesOfNewest(story).get(0);

            assertTrue(message.contains("\"update VM 103: -description **********\""), message);
        }
    }

    @Test
    void shouldQuoteNoValueThatIsNotHarmless(@TempDir Path data) throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            String guest = ClusterStory.vm("node1", 103);
            story.save(guest, "cores: 1\n");
            story.later(ClusterStory.VIM).save(guest, "args: -x hunter2\ncores: 1\n");

            String message = messagesOfNewest(story).get(0);

            assertTrue(message.contains("args") && !message.contains("hunter2"), message);
        }
    }

    @Test
    void shouldLeaveOutNoFileOfALargeChange(@TempDir Path data) throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            story.by(story.task("alice@pve", "job 1"));
            for (int i = 0; i < 20; i++) {
                story.save("note" + i, "text");
            }

            List<String> messages = messagesOfNewest(story);

            assertEquals(3, messages.size());
            assertEquals(
                    20,
                    Pattern.compile(" path=\"note")
                            .matcher(String.join("", messages))
                            .results()
                            .count());
        }
    }

    @Test
    void shouldKeepTheFieldsOfAnEditorsSaveAMoveAndATransfer(@TempDir Path data)
            throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            story.save("a", "12345").later(ClusterStory.VIM).rewrite("a", "123");
            assertFields(story, "kind=\"write\" path=\"a\"", "bytesBefore=\"5\" bytesAfter=\"3\"");

            story.later(ClusterStory.worker("alice@pve", "PUT /move")).move("a", "b");
            assertFields(story, "kind=\"rename\" path=\"a\"", "apiRequest=\"PUT /move\" to=\"b\"");

            story.cutOff().save("b", "1").takeOver();
            assertFields(story, "kind=\"takeover\"", "source=\"node\" sourceNode=\"2\"");
            assertFields(story, "] history: not recorded from ", "; tree: copied from node");
            assertFields(story, "file b: ", " (time and author unknown)");

            story.save("b", "2").cutOff().save("c", "1").delete("c").takeOver();
            String quiet = messagesOfNewest(story).get(0);
            assertTrue(quiet.matches(".*] history: not recorded from [^;]*"), quiet);
        }
    }

    @Test
    void shouldHaveTheClientAsAField(@TempDir Path data) throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            story.by(ClusterStory.worker("", "")).save("a", "1");
            story.name(1, story.lastIndex(), "alice@pve", "via node2");

            assertFields(story, "client=\"via node2\"", " by alice@pve");
        }
    }

    private static void assertFields(ClusterStory story, String first, String second)
            throws IOException {
        String message = messagesOfNewest(story).get(0);
        assertTrue(message.contains(first) && message.contains(second), message);
    }

    private static List<String> messagesOfNewest(ClusterStory story) throws IOException {
        return HistoryService.ofCommand(story.data, Optional::empty, Optional::empty)
                .read(
                        ProgressListener.NONE,
                        history -> {
                            Change change =
                                    history.newestChanges(
                                                    new ChangeQuery(
                                                            Subject.OfPath.EVERYTHING,
                                                            ChangeFilter.ALL,
                                                            Optional.empty(),
                                                            Optional.empty(),
                                                            true),
                                                    1)
                                            .get(0);
                            return history.readSteps(steps ->
                                    new ChangeMessage(
                                                    new SyslogFormat("node1", 12, false),
                                                    history.view().coverage().gaps())
                                            .of(change, steps));
                        });
    }

    private String message(String path, boolean isForJournal) {
        ChangeHead head =
                new ChangeHead(
                        9,
                        Optional.empty(),
                        9,
                        1_234,
                        0,
                        "0",
                        ALICE,
                        ChangeOrigin.OTHER,
                        Optional.empty(),
                        Optional.empty(),
                        "");
        Optional<String> place = Optional.of(path);
        ChangedFile file =
                new ChangedFile(place, place, 8, 9, false, Optional.empty(), List.of(), true);
        return new ChangeMessage(new SyslogFormat("node1", 12, isForJournal), List.of())
                .of(new Change(head, List.of(file)), List.of(change(path)), nodes, Set.of());
    }

    private static PathChange change(String path) {
        return new PathChange(
                9, 9, 0, 1_234, ALICE, PathChange.Kind.WRITE, path, null, false, 5, 6, null);
    }
}
