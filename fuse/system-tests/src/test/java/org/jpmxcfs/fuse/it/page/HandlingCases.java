package org.jpmxcfs.fuse.it.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The page with a keyboard, a hasty mouse, a small screen, odd files and a silent node. */
abstract class HandlingCases extends PageCases {
    HandlingCases(VisitedNode node) {
        super(node);
    }

    @AfterEach
    void lookAtALargeScreen() {
        browser.imitate(1280, 900, "light");
    }

    @Test
    void shouldSkipToTheContentOfTheSameView() {
        // given
        node.load("guests?search=build");
        String address = browser.address();

        // when
        browser.press(Keys.TAB);
        browser.awaitText(":focus", "To the content");
        browser.press(Keys.ENTER);

        // then
        browser.awaitCount("main:focus .guests-view", 1);
        assertEquals(address, browser.address());
    }

    @Test
    void shouldReturnTheFocusToTheRowAfterAnUndo() throws IOException {
        // given
        saveGuest(340, "focused", 512, 1024);
        String id = node.history("340").get(0).id();
        node.load("changes?about=340");

        // when
        browser.click(".undo");
        browser.click(CONFIRM);

        // then
        browser.awaitCount(".change", 3);
        browser.awaitText(".undoable:has(.undo:focus)", "512 -> 1024");
        browser.awaitText(".undoable:has(.undo:focus)", id);
    }

    @Test
    void shouldOpenOneDialogForADoubleClick() throws IOException {
        // given
        node.write("twice.txt", "one\n", "two\n");
        node.load("files/twice.txt");

        // when
        browser.doubleClick(RESTORE_FIRST);
        browser.awaitTexts(CONFIRM, List.of("Restore"));
        browser.click(CANCEL);

        // then
        browser.awaitCount("dialog[open]", 0);
        assertEquals("two\n", read("twice.txt"));
    }

    @Test
    void shouldNotPrintABinaryFile() {
        // when
        node.load("files/blob.bin?show=content");

        // then
        browser.awaitText(".detail .empty", "This is no text");
        assertEquals(List.of(), node.wholeFile());
    }

    @Test
    void shouldSayOnlyInTheBannerThatTheNodeIsSilentAndStillOfferToLogOut() {
        // given
        node.load("guests?search=build");

        // when
        requests.lose("/api/");
        browser.awaitText("#banner", "This node does not answer");

        for (String view : List.of("overview", "node")) {
            requests.takeSent();
            node.go(view);
            awaitEqual(true, () -> requests.takeSent().toString().contains("/samples"));
            requests.awaitFrame();

            // then
            assertEquals(List.of(), browser.texts(".failure, .notice.bad"), view);
        }
        browser.awaitText(".node-view button", "Log out");
    }

    @Test
    void shouldSayThatNoGuestMatchesAndKeepTheSearchForBack() {
        // given
        node.load("guests");

        // when
        browser.type("[name=search]", "no-such-name");

        // then
        browser.awaitText(".empty", "No guest matches");

        // when
        browser.click("nav [data-view=node]");
        browser.awaitCount(".node-view", 1);
        browser.back();

        // then
        browser.awaitText(".empty", "No guest matches");
        assertEquals("no-such-name", node.field("search"));
    }

    @Test
    void shouldFitALongNameAndLargeTextOnASmallScreen() throws IOException {
        // given
        String name = "long".repeat(50) + ".txt";
        node.write(name, "one\n", "two\n");
        browser.imitate(360, 800, "dark");
        node.load("node");

        // when
        browser.run("document.documentElement.style.fontSize = '150%'");

        for (String place :
                List.of("guests", "overview", "files/" + name, "changes?about=" + name)) {
            node.go(place);
            node.awaitAnswers();

            // then
            assertEquals(360, browser.contentWidth(), place);
        }
        for (int width : List.of(360, 1280)) {
            browser.imitate(width, 800, "dark");
            assertEquals(List.of("apart", "apart"), timesAndSummaries(), width + " pixels");
        }
    }

    /** For each row of Changes, whether the text of its time overlaps its summary. */
    private List<String> timesAndSummaries() {
        return browser.strings(
                """
                return [...document.querySelectorAll('.change')].map(row => {
                  const text = document.createRange();
                  text.selectNodeContents(row.querySelector('time'));
                  const [time, summary] = [text, row.querySelector('.summary')].map(part => part.getBoundingClientRect());
                  return time.right <= summary.left || time.bottom <= summary.top ? 'apart' : 'overlapping';
                });
                """);
    }
}
