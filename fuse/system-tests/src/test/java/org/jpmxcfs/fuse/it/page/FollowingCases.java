package org.jpmxcfs.fuse.it.page;

import static org.jpmxcfs.fuse.it.page.VisitedNode.guest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.Test;

/** The page follows the node, and finds out what became of a request without an answer. */
abstract class FollowingCases extends PageCases {
    /** The undo itself has the plan of its preview. */
    private static final String UNDO = "undo .*\"plan\"";

    private static final String PREVIEW = "undo .*\"dryRun\"";

    /** The routes that the page asks regularly. No change of a file announces their news. */
    private static final String POLLED = "/api/v1/(status|members|health|samples)\\?.*";

    /** The page polls the status every 2 s, so these take half a minute of its time. */
    private static final int IDLE_POLLS = 15;

    FollowingCases(VisitedNode node) {
        super(node);
    }

    @Test
    void shouldFollowTheFindings() throws IOException {
        // given
        String path = guest("pve1", 330);
        node.load("overview");

        // when
        node.write(path, "name: stranded\nscsi0: nowhere:vm-330-disk-0\n");

        // then
        browser.awaitText(".findings", "nowhere");

        // when
        node.write(path, "name: stranded\n");

        // then
        browser.awaitNoText(".findings", "nowhere");
    }

    @Test
    void shouldLeadFromAFindingToAFileThatIsOlderThanTheHistory() throws IOException {
        // given
        Files.delete(node.path("nodes/pve2/lxc/201.conf"));
        node.load("overview");

        // when
        browser.click(".findings a[href*='ha/resources.cfg']");

        // then
        awaitWholeFile(read("ha/resources.cfg"));
    }

    @Test
    void shouldShowANewPreviewIfTheFileHasChanged() throws IOException {
        // given
        String path = previewUndo(331);

        // when
        node.write(path, "cores: 2\n" + read(path));
        browser.click(CONFIRM);

        // then
        browser.awaitText("dialog .notice", "This is the new one");
        assertEquals("cores: 2\n" + configuration("undone-331", 1024), read(path));

        // when
        browser.click(CONFIRM);

        // then
        browser.awaitText("#notices", "is undone");
        assertEquals("cores: 2\n" + configuration("undone-331", 512), read(path));
    }

    @Test
    void shouldFindOutThatAnUndoWithoutAnAnswerWasWritten() throws IOException {
        // given
        String path = previewUndo(332);
        requests.loseAnswers(UNDO);
        requests.lose(PREVIEW);

        // when
        browser.click(CONFIRM);

        // then
        browser.awaitText("dialog .notice", "The outcome is unknown");
        assertEquals(configuration("undone-332", 512), read(path));
        assertEquals(List.of(), browser.texts(CONFIRM + ", #notices p"));

        // when
        requests.release();

        // then
        browser.awaitText("#notices .good", "is undone");
        browser.awaitCount("dialog[open]", 0);
    }

    @Test
    void shouldFindOutThatAnUndoWithoutAnAnswerWasNotWritten() throws IOException {
        // given
        String path = previewUndo(333);
        requests.lose(UNDO);
        requests.holdAnswers(PREVIEW);

        // when
        browser.click(CONFIRM);

        // then
        browser.awaitText("dialog .notice", "The outcome is unknown");

        // when
        requests.release();

        // then
        browser.awaitText("dialog .notice", "Nothing has been written");
        assertEquals(configuration("undone-333", 1024), read(path));

        // when
        browser.click(CONFIRM);

        // then
        browser.awaitText("#notices .good", "is undone");
        assertEquals(configuration("undone-333", 512), read(path));
    }

    @Test
    void shouldShowAChangeBesideAWriterThatNeverPauses() throws IOException {
        // given
        saveGuest(334, "calm", 512);
        node.load("changes?about=334");
        Process writer =
                new ProcessBuilder(
                                "sh",
                                "-ec",
                                "while :; do i=$((i + 1)); echo \"memory: $i\" >\"$0\"; sleep 0.05; done",
                                node.path(guest("pve3", 335)).toString())
                        .start();
        try {
            // when: the first change could be caught by a request that was planned before the
            // writer
            for (int memory : List.of(1024, 2048)) {
                saveGuest(334, "calm", memory);

                // then
                browser.awaitText(".change", "-> " + memory);
            }
            assertTrue(writer.isAlive());
        } finally {
            writer.destroy();
            Workplace.awaitEnd(writer.toHandle());
        }
    }

    @Test
    void shouldAskForNoListAgainWhileNothingChanges() {
        // given a page whose timers run fifty times as fast
        node.load("node");
        browser.run(
                """
                for (const name of ['setTimeout', 'setInterval']) {
                  const real = window[name];
                  window[name] = (action, millis) => real(action, millis / 50);
                }
                """);
        browser.awaitCount(".node-view .facts", 1);

        for (String place :
                List.of("overview", "changes?about=100", "files/storage.cfg", "guests")) {
            // when
            node.go(place);
            node.awaitAnswers();

            // then
            List<String> sent = new ArrayList<>();
            Until.holds(
                    () -> place + " is idle; it asks for " + sent,
                    () -> {
                        sent.addAll(requests.takeSent());
                        return pollsSinceLastList(sent) >= IDLE_POLLS;
                    });
        }
    }

    private static int pollsSinceLastList(List<String> sent) {
        int polls = 0;
        for (String request : sent) {
            if (!request.matches(POLLED)) {
                polls = 0;
            } else if (request.contains("/status?")) {
                polls++;
            }
        }
        return polls;
    }

    /** Edits the memory of a new guest, and opens the preview that takes the edit back. */
    private String previewUndo(int id) throws IOException {
        String path = saveGuest(id, "undone-" + id, 512, 1024);
        node.load("changes?about=" + id);
        browser.click(".undo");
        browser.awaitText("dialog", "memory 1024 -> 512");
        return path;
    }
}
