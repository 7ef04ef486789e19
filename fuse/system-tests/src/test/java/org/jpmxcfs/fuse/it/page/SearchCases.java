package org.jpmxcfs.fuse.it.page;

import static org.jpmxcfs.fuse.it.page.VisitedNode.guest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jpmxcfs.fuse.it.page.VisitedNode.Listed;
import org.junit.jupiter.api.Test;

/** The page decides nothing about the past: the node says what a name, a path or a word means. */
abstract class SearchCases extends PageCases {
    private static final String ABOUT = "[name=about]";
    private static final String FIRST_HIT = "#found [role=option]:first-child";

    SearchCases(VisitedNode node) {
        super(node);
    }

    @Test
    void shouldTellTheGuestsOfAReusedIdApart() throws IOException {
        // given
        String path = saveGuest(310, "old-dns", 512, 1024);
        Listed lastOfOld = node.history("310").get(0);
        Instant timeOfOld = lastOfOld.time();
        awaitEqual(true, () -> Instant.now().isAfter(timeOfOld.plusMillis(1)));
        Files.delete(node.path(path));
        saveGuest(310, "build-new", 2048, 4096);
        node.load("changes");

        // when
        browser.type(ABOUT, "old-dns");
        awaitChanges(node.history("old-dns"));
        browser.click(".blame a[href*='setting=memory']");

        // then
        awaitChanges(node.history("old-dns", "--setting=memory"));
        browser.awaitNoText(".changes", "build-new");

        // when
        node.go("changes?about=310");

        // then
        awaitChanges(node.history("build-new"));
        browser.awaitText(".note", "old-dns");

        // when
        node.go("changes?about=310&until=" + timeOfOld);

        // then
        awaitChanges(node.history("old-dns", "--until=" + lastOfOld.id()));
        browser.awaitText(".blame li", "old-dns");

        // when
        node.go("files/" + path + "?show=blame&to=" + lastOfOld.number());
        browser.click(".detail .blame a[href*='setting=memory']");

        // then
        awaitChanges(node.history("old-dns", "--setting=memory", "--until=" + lastOfOld.id()));
    }

    @Test
    void shouldTakeAPathAsTheCommandDoes() throws IOException {
        // given
        Files.createDirectories(node.path("nodes/node1/qemu-server"));
        node.write(guest("node1", 311), configuration("near", 512), configuration("near", 1024));
        List<Listed> changes = node.history(guest("node1", 311));
        node.load("changes");

        for (String path :
                List.of(
                        "/etc/pve/qemu-server/311.conf",
                        "/etc/pve/local/qemu-server/311.conf",
                        "qemu-server/311.conf",
                        node.path(guest("node1", 311)).toString())) {
            // when
            node.go("changes?about=" + VisitedNode.escaped(path));
            node.awaitAnswers();

            // then
            assertEquals(VisitedNode.rows(changes), node.rowsOfChanges(), path);
        }
    }

    @Test
    void shouldFindARemovedUserByItsName() throws IOException {
        // given
        String users = read("user.cfg");
        node.write("user.cfg", users + "user:bob@pve:1:0::::::\n", users);
        node.load("changes");

        for (String field : List.of("about", "search")) {
            // when
            node.go("changes");
            browser.type("[name=" + field + "]", "bob@pve");

            // then
            awaitChanges(node.history("bob@pve"));
            browser.awaitText(".change", "user bob@pve removed");
        }
    }

    @Test
    void shouldFilterByWhatHintsAndRowsShow() throws IOException {
        // given
        String path = saveGuest(312, "filtered-mail", 512, 1024);
        node.write(path, read(path) + "net0: virtio=BC:24:11:00:03:12\n");
        node.shell("sed -i '1i cores: 2' $1", path);
        List<Listed> all = node.history("312");
        assertEquals(4, all.size());
        node.load("changes");

        // when
        browser.type(ABOUT, "filtered-ma");

        // then
        awaitChanges(all);

        // when
        node.go("changes?about=312");
        browser.type("[name=setting]", "memory, net*");

        // then
        awaitChanges(node.history("312", "--setting=memory,net*"));
        browser.awaitCount(".change", 3);

        // when
        node.go("changes?about=312");
        browser.type("[name=by]", "root (sed)");

        // then
        awaitChanges(all.subList(0, 1));
    }

    @Test
    void shouldIncludeTheWholeMinutesOfSinceAndUntil() throws IOException {
        // given
        saveGuest(313, "timed", 512);
        List<Listed> changes = node.history("313");
        Instant time = changes.get(0).time();
        node.load("changes?about=313");

        // when
        node.pickMinute("since", time);
        node.pickMinute("until", time);
        node.awaitAnswers();

        // then
        assertEquals(VisitedNode.rows(changes), node.rowsOfChanges());

        // when
        node.pickMinute("since", time.minus(Duration.ofMinutes(2)));
        node.pickMinute("until", time.minus(Duration.ofMinutes(1)));
        node.awaitAnswers();

        // then
        assertEquals(List.of(), node.rowsOfChanges());

        // when
        node.go("changes?about=313&since=" + changes.get(0).id());

        // then
        browser.awaitText(".empty", "No such change is recorded");
    }

    @Test
    void shouldListAGuestAgainWhoseFileHasItsNameBack() throws IOException {
        // given
        String path = saveGuest(314, "returning", 512);
        node.load("guests?search=returning");
        browser.awaitCount(".guests li", 1);

        // when
        node.shell("mv $1 $1.bak", path);
        browser.awaitText(".empty", "No guest matches");
        node.shell("mv $1.bak $1", path);

        // then
        browser.awaitText(".guests li", "returning");
    }

    @Test
    void shouldReachAllMoves() {
        // given
        node.load("guests");
        browser.awaitCount(".moves li", PAGE);

        // when
        browser.click(".moves + .more");

        // then
        awaitEqual(
                (long) CROWD,
                () ->
                        browser.texts(".moves li").stream()
                                .filter(move -> move.contains("crowd-"))
                                .count());
    }

    @Test
    void shouldFindTheExactNameFirstAndSayThatThereIsMore() throws IOException {
        // given a guest whose id and name are parts of those of the crowd
        node.write(guest("pve3", 500), configuration("rowd", 512));
        node.load("node");

        // when
        browser.press("/", "rowd");

        // then
        browser.awaitText(FIRST_HIT, "500.conf");
        browser.awaitText("#found", (CROWD + 1 - 12) + " more");

        // when
        browser.type("#search input", "/etc/pve/user.cfg");

        // then
        browser.awaitTexts("#found [role=option]", List.of("user.cfg"));

        // when
        browser.type("#search input", "500");

        // then
        browser.awaitText(FIRST_HIT, "500.conf");

        // when
        browser.type("#search input", "server");

        // then
        browser.awaitText(FIRST_HIT, "qemu-server");
        browser.awaitNoText("#found", ".conf");
    }
}
