package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of the History tab in Chromium, in a stand-in for Proxmox's panel. */
class TabScriptIT {
    private static final Path PAGES =
            Path.of("../app/src/test/resources/proxmox-ui").toAbsolutePath();
    private static final String LOG = "<pre id=\"log\">";

    @Test
    void shouldListFilterAndUndoAndShowHtmlAsText(@TempDir Path profile) throws IOException {
        Browser.requireInstalled();

        String page =
                CommandRun.of(
                                "chromium",
                                "--headless",
                                "--no-sandbox",
                                "--disable-gpu",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--user-data-dir=" + profile,
                                "--virtual-time-budget=800000",
                                "--dump-dom",
                                PAGES.resolve("panel.html").toUri().toString())
                        .requireSuccess()
                        .out();

        String log = page.substring(page.indexOf(LOG) + LOG.length(), page.indexOf("</pre>"));
        assertEquals(
                Files.readString(PAGES.resolve("visit.txt")),
                log.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"));
    }
}
