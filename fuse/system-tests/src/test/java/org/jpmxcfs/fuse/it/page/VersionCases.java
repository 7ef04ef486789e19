package org.jpmxcfs.fuse.it.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The page decides nothing about the past: Files shows the versions that the commands show. */
abstract class VersionCases extends PageCases {
    private static final String BACK = "[aria-label='One change back']";
    private static final String WHOLE_FILE = ".tabs a[href*='show=content']";
    private static final String BLAME = ".tabs a[href*='show=blame']";

    VersionCases(VisitedNode node) {
        super(node);
    }

    @Test
    void shouldShowAndRestoreAFileThatIsOlderThanTheHistory() throws IOException {
        // given
        String original = read("datacenter.cfg");

        // when
        node.load("files/datacenter.cfg");

        // then
        awaitWholeFile(original);
        browser.awaitNoText(".scale time", "start"); // but the time of the database's last write
        browser.click(BLAME);
        browser.awaitText(".blame li", "keyboard de older than the history");

        // when
        long before = node.lastIndex();
        node.write("datacenter.cfg", "keyboard: es\n", "keyboard: it\n", "keyboard: fr\n");
        node.load("files/datacenter.cfg?at=" + before);

        // then
        awaitWholeFile(original);

        // when
        node.load("files/datacenter.cfg");
        browser.awaitTexts(".diff .removed .text", List.of("keyboard: it"));
        browser.click(".side:first-child option:last-child");

        // then
        browser.awaitText(".diff .removed", "keyboard: de");
        browser.awaitTexts(".diff .added .text", List.of("keyboard: fr"));

        // when
        browser.click(RESTORE_FIRST);
        browser.click(CONFIRM);

        // then
        browser.awaitText("#notices", "Restored");
        assertEquals(original, read("datacenter.cfg"));
    }

    @Test
    void shouldHaveAVersionForEachQuickEdit() throws IOException {
        // given
        String path = saveGuest(300, "quick", 512, 1024, 2048, 4096);

        // when
        node.load("files/" + path + "?show=content");

        // then
        assertEquals(4, node.rowsOfTimeLine().size());
        assertEquals(VisitedNode.rows(node.history(path)), node.rowsOfTimeLine());
        for (int memory : List.of(2048, 1024)) {
            browser.click(BACK);
            awaitWholeFile(configuration("quick", memory));
        }

        // when
        browser.click(RESTORE_FIRST);

        // then
        browser.awaitTexts("dialog .added .text", List.of("memory: 1024"));
    }

    @Test
    void shouldKeepTheVersionRightBeforeADeletion() throws IOException {
        // given
        node.shell("echo one >brief.txt; echo two >brief.txt; rm brief.txt");
        node.load("files/brief.txt?show=content");
        browser.awaitText(".detail .empty", "does not exist at this moment");
        browser.awaitNoText("main", "jpmxcfs");

        // when
        browser.click(".timeline a:has(.changed)");

        // then
        awaitWholeFile("two\n");
    }

    @Test
    void shouldRestoreADeletedDirectoryWithItsFiles() throws IOException {
        // given
        List<String> files = List.of("sdn/subnets.cfg", "sdn/vnets.cfg", "sdn/zones.cfg");
        String zones = read("sdn/zones.cfg");
        node.shell("rm -r sdn");

        // when
        node.load("files/sdn");
        browser.click(RESTORE_FIRST);

        // then
        for (String file : files) {
            browser.awaitText(".detail .diff .path[title='" + file + "']", "");
            browser.awaitText("dialog .diff .path[title='" + file + "']", "");
        }

        // when
        browser.click(CONFIRM);

        // then
        browser.awaitText("#notices", "Restored");
        assertEquals(zones, read("sdn/zones.cfg"));
    }

    @Test
    void shouldNotTakeTheDeletionOfAFileForThatOfTheRoot() {
        // given
        node.shell("echo a >passing.txt; rm passing.txt");

        // when
        node.load("files");

        // then
        browser.awaitText("header.place", "Directory, last change today");
    }

    @Test
    void shouldStopTheSliderAfterAChangeAndWarnInsideOne() throws IOException {
        // given saves in place, which empty the file first
        node.write("halves.txt", "four", "eleven more");
        long inside = node.history("halves.txt").get(0).firstIndex();
        node.load("files/halves.txt?show=content");
        browser.awaitText("header.place", "11 B");

        // when
        browser.awaitCount(".scale input:enabled", 1);
        browser.run("document.querySelector('.scale input').focus()");
        browser.press(Keys.ARROW_LEFT);

        // then
        browser.awaitText("header.place", "4 B");
        awaitWholeFile("four");

        // when
        node.go("files/halves.txt?show=content&at=" + inside);

        // then
        browser.awaitText(".detail .warning", "is not complete at this moment");
    }

    @Test
    void shouldShowOtherLineEndsAndOneLineOfALargeFile() throws IOException {
        // given
        node.write("ends.txt", "one\ntwo\n", "one\r\ntwo\r\n");
        String large =
                IntStream.range(0, 20_000)
                        .mapToObj("this is line %05d\n"::formatted)
                        .collect(Collectors.joining());
        node.write("large.txt", large, large.replace("line 12345", "another line"));

        // when
        node.load("files/ends.txt");

        // then
        browser.awaitTexts(
                ".diff .added .text", List.of("one ends with CR LF", "two ends with CR LF"));

        // when
        node.go("files/large.txt");

        // then
        browser.awaitTexts(".diff .added .text", List.of("this is another line"));
        browser.awaitTexts(".diff .removed .text", List.of("this is line 12345"));
    }

    @Test
    void shouldHideAnOldSecretOfAMovedFileUntilAClick() throws IOException {
        // given
        node.write("priv/moved", "made-up\n", "harmless\n");
        Files.move(node.path("priv/moved"), node.path("moved"));
        node.load("files/moved");
        browser.click(".timeline li:last-child a");

        // when
        browser.click(WHOLE_FILE);

        // then
        browser.awaitText("pre.content", "**********");

        // when
        browser.click(RESTORE_FIRST);

        // then
        browser.awaitText("dialog .failure", "was the secret priv/moved");
        requireNowhere("made-up");

        // when
        browser.click(CANCEL);
        browser.click(".masked button");

        // then
        awaitWholeFile("made-up\n");
        browser.awaitNoText(".detail", "Secrets are hidden");

        // when
        browser.reload();

        // then
        browser.awaitText("pre.content", "**********");
    }

    @Test
    void shouldRestoreTheNamedVersionOfADirectoryAndNotHalfASave() throws IOException {
        // given a link to the entry before the last step of a save, as a row of Changes has it
        node.shell("mkdir saved; echo one > saved/a.cfg");
        node.shell("echo two > saved/a.cfg.tmp.77; mv saved/a.cfg.tmp.77 saved/a.cfg");
        long renamed = node.lastIndex();
        node.load("files/saved?from=%d&to=%d".formatted(renamed - 1, renamed));

        // when
        browser.click(RESTORE_FIRST);
        browser.click(CONFIRM);

        // then
        browser.awaitText("#notices", "Restored");
        assertEquals("one\n", read("saved/a.cfg"));
        assertFalse(Files.exists(node.path("saved/a.cfg.tmp.77")));
    }

    @Test
    void shouldLeadFromAChangeOfSeveralFilesToAllOfThem() throws IOException {
        // given
        String guest = saveGuest(391, "several", 512);
        node.write("several.cfg", "one\n");
        long before = node.lastIndex();
        node.shell("echo 'cores: 2' > \"$1\"; echo two > several.cfg", guest);
        node.command("restore", node.path("").toString(), "--at=" + before, "--yes")
                .requireSuccess();
        node.load("changes");

        // when
        browser.click(".change");

        // then
        for (String file : List.of(guest, "several.cfg")) {
            browser.awaitText(".detail .diff .path[title='" + file + "']", "");
        }
    }

    /** A private key outside of {@code priv/}, and the directory of all secrets. */
    @Test
    void shouldShowSecretsOnlyAfterAClick() throws IOException {
        // given
        String key = "nodes/pve1/pveproxy-ssl.key";
        node.write(key, "BEGIN old\n", "BEGIN new\n");
        node.write("priv/realm.pw", "BEGIN password\n");
        node.load("node");

        for (String path : List.of(key, "priv")) {
            // when
            node.go("files/" + path);
            browser.awaitText(".detail", "The log notes who looks at them");

            // then
            requireNowhere("BEGIN");

            // when
            browser.click(".masked button");

            // then
            browser.awaitText(".diff .added", "BEGIN");

            // when
            node.go("changes");
            node.go("files/" + path);

            // then
            browser.awaitText(".detail", "The log notes who looks at them");
        }
    }

    @Test
    void shouldBlameARemovedSetting() throws IOException {
        // given
        String path = VisitedNode.guest("pve1", 301);
        node.write(path, "name: exposed\nprotection: 1\n", "name: exposed\n");
        String removal = node.history(path).get(0).id();
        node.load("node");

        for (String place : List.of("files/" + path + "?show=blame", "changes?about=301")) {
            // when
            node.go(place);

            // then
            browser.awaitText(".blame .removed", "protection (removed) 1");
            browser.awaitText(".blame .removed", removal);
        }
    }

    /** Also not in a folded line or an attribute. */
    private void requireNowhere(String secret) {
        String page = (String) browser.run("return document.body.innerHTML");
        assertFalse(page.contains(secret), page);
    }
}
