package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The page of a cluster in a real browser, as an administrator uses it. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest(Subject.WEB)
class PageIT {
    private static final String SITE = "http://127.0.0.1:5411";

    @AutoClose private Cluster cluster;
    @AutoClose private Browser browser;

    @BeforeAll
    void logIn() throws IOException {
        Browser.requireInstalled();
        cluster = Cluster.of(PageIT.class, 3, Cluster.SMALL, "--web");
        Member first = cluster.member(1);
        browser = Browser.on(first.host(), first.daemon().beside("browser"));
        browser.imitateNoon();
        browser.open(link());
        browser.awaitText(".verdict", "3 of 3 members online");
    }

    private String link() {
        String mount = cluster.member(1).path("").toString();
        CommandRun link = InProcess.run("web", mount).requireSuccess();
        return link.out().lines().filter(line -> line.startsWith(SITE)).findFirst().orElseThrow();
    }

    @BeforeEach
    void lookAtALargeScreen() {
        browser.imitate(1280, 900, "light");
    }

    @AfterEach
    void requireNoErrors(TestInfo test) throws IOException {
        browser.photograph(test.getTestMethod().orElseThrow().getName());
        assertEquals(List.of(), browser.errors());
    }

    @Test
    void shouldFindAFileShowWhoChangedItAndBringItBack() throws IOException {
        // given
        writeOnAll("storage.cfg", "path /var/lib/vz\n", "path /mnt/wrong\n");

        // when
        browser.type("#search input", "storage");
        browser.click("#found [role=option]");

        // then
        browser.awaitText("header.place", "storage.cfg");
        browser.awaitText(".timeline [aria-current]", "node2");
        browser.awaitText(".diff .added", "/mnt/wrong");

        // when
        browser.click(".side:first-child .restore:enabled:not([aria-disabled])");
        browser.awaitText("dialog .diff .added", "/var/lib/vz");
        browser.photograph("preview");
        browser.click("dialog .primary");

        // then
        Path file = cluster.member(3).path("storage.cfg");
        Until.holds("it is back", () -> Files.readString(file).equals("path /var/lib/vz\n"));
        browser.awaitText("#notices", "Restored");
    }

    @Test
    void shouldRestoreADirectoryAsItWasBeforeItsRemovalAndNameWhatItKeeps() throws IOException {
        // given
        Path hooks = cluster.member(1).path("hooks");
        patiently(() -> Files.createDirectory(hooks));
        writeOnAll("hooks/start.sh", "true\n");
        patiently(() -> Files.createDirectory(hooks.resolve("empty")));
        for (String path : List.of("hooks/start.sh", "hooks/empty", "hooks")) {
            patiently(() -> Files.delete(cluster.member(2).path(path)));
        }

        // when
        browser.open(SITE + "/#/files/hooks");
        browser.click(".side:first-child .restore:enabled:not([aria-disabled])");
        browser.awaitText("dialog", "back to ");
        browser.click("dialog .primary");

        // then
        browser.awaitText("#notices", "Restored: 3 changes made");
        assertEquals("true\n", Files.readString(hooks.resolve("start.sh")));

        // when
        writeOnAll("hooks/new.sh", "false\n");
        browser.open(SITE + "/#/files/");
        browser.open(SITE + "/#/files/hooks");
        browser.awaitText(".diff .added", "false");
        browser.click(".side:first-child .restore:enabled:not([aria-disabled])");

        // then
        browser.awaitText("dialog", "differs only in parts that this restore keeps");
        browser.awaitText("dialog", "is kept: it may hold more than settings");
        browser.click("dialog footer button");
    }

    @Test
    void shouldShowWhoChangedAGuestAndWhat() throws IOException {
        // given
        patiently(() -> {
            for (String directory : List.of("qemu-server", "lxc")) {
                Files.createDirectories(cluster.member(1).path("nodes/node1/" + directory));
            }
        });
        writeOnAll("nodes/node1/lxc/201.conf", "hostname: dns\nmemory: 512\n");
        String guest = "name: web\ncores: %d\nmemory: %d\nscsi0: local:vm-100-disk-0,size=32G\n";
        writeOnAll(
                "nodes/node1/qemu-server/100.conf",
                guest.formatted(2, 2048),
                guest.formatted(4, 2048),
                guest.formatted(4, 8192));

        // when
        browser.open(SITE + "/#/files/nodes/node1/qemu-server/100.conf");

        // then
        browser.awaitText(".timeline [aria-current]", "node3");
        browser.awaitText(".diff .removed", "memory: 2048");
        browser.awaitText(".diff .added", "memory: 8192");
        browser.awaitText("header.place", "web");
        browser.awaitText(".tree [aria-selected=true]", "web");
        browser.awaitTexts(".scale time", List.of("start"));

        // when
        browser.click(".tabs a:last-child");

        // then
        browser.awaitText(".blame li", "8192");

        // when
        browser.type("#search input", "dns");

        // then
        browser.awaitText("#found [role=option]", "201.conf");
    }

    /** The picture {@code page} is that of the manual, {@code docs/page.png}. */
    @Test
    void shouldListTheChangesOfAGuestBesideItsBlame() throws IOException {
        // given
        browser.imitate(1400, 520, "light");
        String path = "nodes/node2/qemu-server/103.conf";
        patiently(() -> Files.createDirectories(cluster.member(1).path(path).getParent()));
        String guest =
                "name: db\ncores: %d\nmemory: %d\nnet0: virtio=BC:24:11:5E:7A:01,bridge=%s\n";
        writeOnAll(
                path,
                guest.formatted(2, 4096, "vmbr0"),
                guest.formatted(4, 4096, "vmbr1"),
                guest.formatted(4, 512, "vmbr1"));
        String firewall = "firewall/103.fw";
        patiently(() -> Files.createDirectories(cluster.member(1).path(firewall).getParent()));
        writeOnAll(firewall, "[RULES]\nIN ACCEPT -p tcp -dport 5432\n");
        browser.open(SITE + "/#/changes");

        // when
        browser.type("input[name=about]", "103");

        // then
        browser.awaitText(".change", "vm 103 db memory 4096 -> 512");
        browser.awaitText(".blame li", "IN ACCEPT -p tcp -dport 5432");
        browser.photograph("page");
        browser.imitate(400, 1100, "light");
        browser.photograph("page-narrow");
        assertEquals(400, browser.contentWidth());

        // when
        browser.click(".blame a[href$=memory]");

        // then
        browser.awaitNoText(".changes", "cores");

        // when
        browser.click(".undoable .undo");

        // then
        browser.awaitText("dialog", "memory 512 -> 4096");

        // when
        browser.click("dialog footer button");
        browser.click(".change");

        // then
        browser.awaitText(".diff .added", "memory: 512");
    }

    @Test
    void shouldShowChangesAsTheyCome() {
        // given
        browser.open(SITE + "/#/changes");
        browser.awaitText(".changes-view h1", "Changes");

        // when
        Path file = cluster.member(2).path("from-another-node.cfg");
        patiently(() -> Files.writeString(file, "new\n"));

        // then
        browser.awaitText(".change", "from-another-node.cfg");
        browser.awaitText(".change", "node2");
    }

    @Test
    void shouldShowANodeThatGoesAwayAndComesBack() throws IOException {
        // given
        Member third = cluster.member(3);
        browser.open(SITE + "/#/");
        browser.awaitText(".verdict", "3 of 3 members online");

        // when
        third.kill();

        // then
        browser.awaitText(".verdict", "node3 is offline");
        browser.photograph("away");

        // when
        third.start();

        // then
        browser.awaitText(".verdict", "3 of 3 members online");
    }

    @Test
    void shouldClaimNoQuorumForOneOfThreeMembers() throws IOException {
        // given a record of all that the verdict says
        browser.open(SITE + "/#/");
        browser.awaitText(".verdict", "3 of 3 members online, with quorum");
        browser.run(
                """
                window.verdicts = new Set();
                const main = document.querySelector('main');
                new MutationObserver(() => verdicts.add(main.querySelector('.verdict')?.textContent ?? ''))
                  .observe(main, { subtree: true, childList: true, characterData: true });
                """);

        // when
        cluster.member(2).kill();
        cluster.member(3).kill();
        browser.awaitText(".verdict", "1 of 3 members online");
        browser.awaitNoText(".verdict", "with quorum");
        List<String> verdicts = browser.strings("return [...verdicts]");
        cluster.member(2).start();
        cluster.member(3).start();
        browser.awaitText(".verdict", "3 of 3 members online, with quorum");

        // then
        assertFalse(verdicts.isEmpty());
        String claim = "1 of 3 members online, with quorum";
        assertEquals(List.of(), verdicts.stream().filter(text -> text.contains(claim)).toList());
    }

    /** A session ends with the daemon. */
    @Test
    void shouldAskForALoginAfterARestartAndReturnToTheView() throws IOException {
        // given
        writeOnAll("restarted.cfg", "a\n");
        browser.open(SITE + "/#/files/restarted.cfg");
        browser.awaitText("header.place", "restarted.cfg");

        // when
        cluster.member(1).kill();
        browser.awaitText("#banner", "does not answer");
        cluster.member(1).start();
        browser.awaitText("main", "jpmxcfs web");
        browser.open(link());

        // then
        browser.awaitText("header.place", "restarted.cfg");
        browser.errors(); // they name the questions without an answer
    }

    @Test
    void shouldFitASmallDarkScreen() throws IOException {
        browser.imitate(360, 800, "dark");
        for (String view : List.of("overview", "files", "changes", "guests", "node")) {
            browser.open(SITE + "/#/" + view);
            browser.awaitText("." + view + "-view", "");
            browser.photograph("small-" + view);
            assertEquals(360, browser.contentWidth(), view);
        }
        browser.awaitText(".plots", "Written in 10 seconds");
    }

    /** Writes one content after the other into a file, each on the next node. */
    private void writeOnAll(String name, String... contents) {
        for (int i = 0; i < contents.length; i++) {
            Path file = cluster.member(i + 1).path(name);
            String content = contents[i];
            patiently(() -> Files.writeString(file, content));
            cluster.awaitEqual();
        }
    }
}
