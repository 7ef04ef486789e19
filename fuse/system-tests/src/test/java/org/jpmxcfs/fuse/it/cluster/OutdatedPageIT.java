package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jpmxcfs.fuse.it.ObservedMachine;
import org.jpmxcfs.fuse.it.RecordedPmxcfs;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The web UI in a real browser, while its observer does not record or does not answer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest(Subject.WEB)
class OutdatedPageIT {
    private static final String SITE = "http://127.0.0.1:5411/#/";
    private static final String STEP = "2-edit";
    private static final String NOT_RECORDED = "Nothing is recorded";
    private static final String GAP = "not recorded from";
    private static final String FAILED = "cannot be read now";

    private RecordedPmxcfs pmxcfs;
    private ObservedMachine machine;
    private Browser browser;

    /** A time while no observer ran. The guest's memory was changed in that gap. */
    private Instant inGap;

    @BeforeAll
    void logIn() throws IOException {
        Browser.requireInstalled();
        Path root = Workplace.fresh(OutdatedPageIT.class);
        machine = new ObservedMachine(root);
        pmxcfs =
                new RecordedPmxcfs(
                        root.resolve("recording"), root.resolve("lib/pve-cluster/config.db"));
        pmxcfs.commitUpTo("1-create");
        mount("1-create");
        Process first = machine.observe();
        first.destroy();
        Workplace.awaitEnd(first.toHandle());
        inGap = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        pmxcfs.commitUpTo(STEP);
        unmount();
        mount(STEP);
        machine.observe("--web");
        browser = Browser.behind(machine.command(), root.resolve("browser"));
        browser.open(machine.jpmxcfs("web").lines().findFirst().orElseThrow());
        browser.awaitText(".change", "vm 100");
    }

    @AfterEach
    void unblock() {
        browser.block();
    }

    @AfterAll
    void close() {
        ObservedMachine observed = machine;
        try (observed) {
            if (browser != null) {
                browser.close();
            }
        }
    }

    @Test
    void shouldSayOnceOnEachPageThatNothingIsRecordedAndWhy() throws IOException {
        // given
        browser.open(SITE + "files");
        browser.awaitText(".moment output", "Now");
        browser.errors(); // of other tests

        // when
        unmount();

        // then
        browser.awaitText("#banner", NOT_RECORDED);
        browser.awaitText(".moment output", "Last known state");
        for (String view : List.of("overview", "guests", "node", "changes")) {
            browser.open(SITE + view + "?about=100");
            browser.awaitText("." + view + "-view", "");
            browser.awaitText("#banner", "pmxcfs is not running");
        }
        browser.awaitText(".blame", "memory");
        browser.awaitNoText("main", "does not record");
        browser.photograph("not-recorded");

        // when
        mount(STEP);

        // then
        browser.awaitNoText("body", NOT_RECORDED);
        assertEquals(List.of(), browser.errors());
    }

    @Test
    void shouldShowWhyAListCannotBeRead() {
        // when
        browser.open(SITE + "files?at=999999");

        // then
        browser.awaitText(".tree .failure", "entry 999999 is outside");

        // when
        browser.block("*/v1/changes*", "*/v1/log*", "*/v1/guests*", "*/v1/version*");
        browser.open(SITE + "files/storage.cfg");

        // then
        browser.awaitText("article", FAILED);
        for (String view : List.of("overview", "changes", "guests")) {
            browser.open(SITE + view);
            browser.awaitText("." + view + "-view", "");
            browser.awaitText(".columns > :first-child", FAILED);
            browser.awaitText(".columns > :last-child", FAILED);
        }
    }

    @Test
    void shouldShowNoMemberAsWellWhileTheNodeDoesNotAnswer() throws IOException {
        // given
        browser.open(SITE + "node");
        browser.open(SITE);
        browser.awaitText(".members .dot.well", "");

        // when
        browser.block("*/api/*");

        // then
        browser.awaitText("#banner", "This node does not answer");
        browser.awaitText(".members tr:has(.dot.away)", "does not answer");
        browser.awaitText(".verdict", "The health is unknown");
        browser.photograph("silent");

        // when
        browser.block();

        // then
        browser.awaitText(".members .dot.well", "");
        browser.awaitNoText("body", "does not answer");
    }

    @Test
    void shouldWarnOfATimeInAGapInTheComparisonAndInThePreview() {
        // when
        browser.open(SITE + "files/nodes/node1/qemu-server/100.conf?from=" + inGap);

        // then
        browser.awaitText(".diff .removed", "memory: 2048");
        browser.awaitText(".detail .warning", GAP);

        // when
        browser.click(".side:first-child .restore");

        // then
        browser.awaitText("dialog .diff .added", "memory: 2048");
        browser.awaitText("dialog .warning", GAP);
        browser.click("dialog footer button");
    }

    private void mount(String step) {
        machine.run("mount", "--bind", pmxcfs.mountAt(step).toString(), "/etc/pve")
                .requireSuccess();
    }

    /** As a stop of pmxcfs does. */
    private void unmount() {
        machine.run("umount", "--lazy", "/etc/pve").requireSuccess();
    }
}
