package org.jpmxcfs.fuse.it.page;

import static org.jpmxcfs.fuse.it.page.VisitedNode.guest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.it.page.VisitedNode.Listed;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The URL is the whole state, and an answer to an earlier request is dropped. */
abstract class UrlCases extends PageCases {
    private static final String LIST = ".view > .card:first-child";

    UrlCases(VisitedNode node) {
        super(node);
    }

    @Test
    void shouldKeepAVersionBeyondTheFirstPage() throws IOException {
        // given
        node.write(
                "often.txt",
                IntStream.range(0, PAGE + 3)
                        .mapToObj("edit %d\n"::formatted)
                        .toArray(String[]::new));
        long second = node.history("often.txt").get(PAGE + 1).number();
        node.load("files/often.txt");

        // when
        browser.click(".timeline .more");
        browser.awaitCount(".timeline a", PAGE + 3);
        browser.click(".timeline li:nth-last-child(2) a");

        // then
        browser.awaitTexts(".diff .text", List.of("edit 0", "edit 1"));
        browser.awaitText(".timeline [aria-current]", "#" + second);
        requireSameFromUrl("article");

        // when the time line is too short for the version
        node.go("files/often.txt?to=" + second);

        // then
        browser.awaitCount(".timeline a", PAGE);
        browser.awaitTexts(".diff .text", List.of("edit 0", "edit 1"));
        awaitEqual(true, () -> controls(".side:last-child").get(0).endsWith("#" + second));
    }

    @Test
    void shouldKeepFieldsAndListInAgreement() throws IOException {
        // given
        String path = saveGuest(320, "agreeing", 512, 1024);
        node.write(path, "cores: 2\n" + read(path));
        String until = "--until=" + node.history("320").get(0).id();
        node.write(path, read(path).replace("1024", "2048"));
        node.load("changes");
        node.go("changes?about=320&" + until.substring(2));
        awaitChanges(node.history("320", until));
        List<String> unfiltered = appearance(LIST);

        // when
        browser.click(".blame a[href*='setting=memory']");

        // then
        awaitChanges(node.history("320", until, "--setting=memory"));
        assertEquals("memory", node.field("setting"));
        requireSameFromUrl(LIST);

        // when
        node.go("changes?about=320&" + until.substring(2));
        browser.click(".blame a[href*='setting=memory']");
        awaitEqual("memory", () -> node.field("setting"));
        browser.back();

        // then
        awaitEqual(unfiltered, () -> appearance(LIST));

        // when
        browser.click("nav [data-view=changes]");

        // then
        browser.awaitText(".change", "agreeing memory 1024 -> 2048");
        assertEquals(List.of("", "", "", "", "", ""), controls(".filters"));
    }

    @Test
    void shouldKeepTypedFiltersInTheUrl() throws IOException {
        // given
        saveGuest(321, "typed", 512, 1024);
        List<Listed> changes = node.history("321");
        node.load("changes");

        // when
        browser.type("[name=search]", "typed memory");
        browser.type("[name=by]", "root");
        node.pickMinute("since", changes.get(1).time());

        // then
        awaitChanges(node.history("--search=typed memory"));
        requireSameFromUrl(LIST);
    }

    @Test
    void shouldOfferNoUndoWhileAListLoadsAndDropALateAnswer() throws IOException {
        // given
        saveGuest(322, "shown", 512, 1024);
        saveGuest(323, "late", 512, 1024);
        saveGuest(324, "wanted", 512, 1024);
        node.load("changes?about=322");
        browser.awaitCount(".undo", 2);

        // when
        requests.holdAnswers("changes.*about=323");
        browser.type("[name=about]", "323");
        requests.awaitHeld();

        // then
        browser.awaitText(LIST + " .waiting", "Waiting for the node");
        assertEquals(List.of(), browser.texts(".undo, .change, .blame"));

        // when
        browser.type("[name=about]", "324");
        awaitChanges(node.history("324"));
        requests.release();

        // then
        assertEquals(VisitedNode.rows(node.history("324")), node.rowsOfChanges());
    }

    @Test
    void shouldShowTheChosenNodeAfterItsLastGuestHasLeft() throws IOException {
        // given
        node.write(guest("old", 325), configuration("last", 512));
        node.load("guests");
        browser.awaitText(".filters button", "old 1");
        browser.run(
                "[...document.querySelectorAll('.filters button')].find(button => button.innerText.startsWith('old')).click()");
        browser.awaitCount(".guests li", 1);

        // when
        Files.move(node.path(guest("old", 325)), node.path(guest("pve3", 325)));

        // then
        browser.awaitText(".empty", "No guest matches");
        browser.awaitTexts("[aria-pressed=true]", List.of("old 0"));
        requireSameFromUrl(LIST);
    }

    @Test
    void shouldListEachGuestOnceAfterMoreAndAfterAnEdit() throws IOException {
        // given
        node.load("guests");
        browser.type("[name=search]", "crowd-");
        browser.awaitText(".guests li:first-child", "crowd-");
        browser.awaitCount(".guests li", PAGE);

        // when both clicks come before the answer
        requests.holdAnswers("guests");
        browser.doubleClick(".guests + .more");
        requests.awaitHeld();
        requests.release();

        // then
        browser.awaitTexts(
                ".guests b",
                IntStream.range(FIRST_OF_CROWD, FIRST_OF_CROWD + CROWD)
                        .mapToObj(Integer::toString)
                        .toList());

        // when
        node.write(guest("pve2", FIRST_OF_CROWD), configuration("crowd-edited", 512));

        // then
        browser.awaitText(".guests li", "crowd-edited");
        assertEquals(CROWD, browser.texts(".guests li").size());
        requireSameFromUrl(LIST);
    }

    @Test
    void shouldKeepOlderChangesOpenWhenANewOneComes() throws IOException {
        // given
        node.load("changes?about=nodes/pve2");
        browser.awaitCount(".change", PAGE);
        browser.click(".changes + .more");
        browser.awaitText(".change", "vm " + FIRST_OF_CROWD);

        // when
        node.write("nodes/pve2/newest.txt", "new\n");

        // then
        awaitChanges(node.history("nodes/pve2"));
    }

    @Test
    void shouldApplyEnterToTheWholeTypedText() {
        // given
        node.load("node");
        browser.type("#search input", "crowd-51");
        browser.awaitText("#found [role=option]:first-child", "5100.conf");

        // when
        requests.holdAnswers("find");
        browser.press("34", Keys.ENTER);
        requests.awaitHeld();
        requests.release();

        // then
        browser.awaitText("header.place", "5134.conf");
        browser.awaitCount("#found", 0);
    }

    /** Requires that Back, a reload and a pasted link give a part of the page as it is now. */
    private void requireSameFromUrl(String part) {
        node.awaitAnswers();
        List<String> expected = appearance(part);
        String place = browser.address().split("#/", 2)[1];
        node.go("node");
        browser.back();
        awaitEqual(expected, () -> appearance(part));
        browser.reload();
        awaitEqual(expected, () -> appearance(part));
        node.load(place);
        awaitEqual(expected, () -> appearance(part));
    }

    /** The text of a part without its heading, and the state of its controls. */
    private List<String> appearance(String part) {
        return List.of(
                browser.texts(part + " > :not(header, h1)").toString(), controls(part).toString());
    }

    /** What is typed, selected, chosen or pressed in a part. */
    private List<String> controls(String part) {
        return browser.strings(
                """
                return [...document.querySelectorAll(`${arguments[0]} :is(input, option:checked, [aria-current], [aria-pressed=true])`)]
                  .map(control => control.matches('input') ? control.value : control.textContent);
                """,
                part);
    }
}
