package org.jpmxcfs.fuse.it.page;

import static org.jpmxcfs.fuse.it.page.VisitedNode.guest;

import java.io.IOException;
import java.nio.file.Files;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;

/** The rules of the web UI. They are nested here, so that one node and one browser serve all. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PageRulesIT {
    @AutoClose private VisitedNode shared;

    @BeforeAll
    void logIn() throws IOException {
        shared = new VisitedNode(PageRulesIT.class);
        for (int i = 0; i < PageCases.CROWD; i++) {
            int id = PageCases.FIRST_OF_CROWD + i;
            shared.write(guest("pve1", id), PageCases.configuration("crowd-" + id, 512));
            Files.move(shared.path(guest("pve1", id)), shared.path(guest("pve2", id)));
        }
        shared.logIn();
    }

    @Nested
    class Versions extends VersionCases {
        Versions() {
            super(shared);
        }
    }

    @Nested
    @LongTest(Subject.WEB)
    class Searches extends SearchCases {
        Searches() {
            super(shared);
        }
    }

    @Nested
    @LongTest(Subject.WEB)
    class Urls extends UrlCases {
        Urls() {
            super(shared);
        }
    }

    @Nested
    @LongTest(Subject.WEB)
    class Following extends FollowingCases {
        Following() {
            super(shared);
        }
    }

    @Nested
    class Handling extends HandlingCases {
        Handling() {
            super(shared);
        }
    }
}
