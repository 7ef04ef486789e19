package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TabFilterTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "Sys.Syslog, 192.0.2.9, 192.0.2.9, 1",
        "Sys.Syslog, 192.0.2.9, created 192.0.2., 1",
        "Sys.Syslog, 192.0.2.91, 192.0.2.9, 0",
        "Sys.Syslog, via node2, via node2, 1",
        "Sys.Audit, 192.0.2.9, 192.0.2.9, 0",
        "Sys.Audit, via node2, via node2, 0",
        "Sys.Audit, 192.0.2.9, created, 1"
    })
    void shouldFindAClientOnlyForThoseWhoMaySeeIt(
            String privilege, String client, String search, int count) throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            ClusterStory story = node.story();
            story.name(1, node.save("", TabStory.WEB, "cores: 1\n"), "alice@pve", client);
            TabUser user = TabStory.user("bob@pve", "/=" + privilege + " /vms/100=VM.Audit");

            TabQuery query =
                    new TabQuery(100, "", "", "", 0, 0, 0, false, 50, search, List.of(), false);

            assertEquals(count, node.tab().changes(listing(user, query)).changes().size());
        }
    }

    @Test
    void shouldNotFindAClientByTheQueryOfTheHttpApi() throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.story()
                    .name(1, node.save("", TabStory.WEB, "cores: 1\n"), "alice@pve", "192.0.2.9");
            Optional<String> search = Optional.of("192.0.2.9");
            ChangeQuery query =
                    new ChangeQuery(
                            Subject.OfPath.EVERYTHING,
                            ChangeFilter.ALL,
                            Optional.empty(),
                            search,
                            false);

            try (HistoryView view = node.story().view()) {
                assertEquals(List.of(), view.newest(query, 1));
                assertEquals(
                        1,
                        view.newest(
                                        query.searching(
                                                search, ChangeQuery.Scope.VALUES_AND_CLIENTS),
                                        1)
                                .size());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"interns, '', true", "'', permission, true", "'', '', false"})
    void shouldSayThatRedactedChangesWereNotSearched(String search, String kind, boolean isSaid)
            throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            TabUser user = TabStory.user("bob@pve", "/=Sys.Audit");
            List<String> kinds = kind.isEmpty() ? List.of() : List.of(kind);
            TabQuery query = new TabQuery(0, "", "", "", 0, 0, 0, false, 50, search, kinds, false);
            node.save("alice@pve", "user.cfg", "group:interns:::\n");
            assertFalse(node.tab().changes(listing(user, query)).hasUnsearched());

            node.save("alice@pve", "user.cfg", Names.ofBytes(RemovedContent.ofSize(80)));

            assertEquals(isSaid, node.tab().changes(listing(user, query)).hasUnsearched());
        }
    }

    @Test
    void shouldSayWhyTheRowOfARedactedChangeHasNoSettings() throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            String path = "nodes/node1/qemu-server/777.conf";
            node.save("a@pve", path, "cores: 1\n");
            node.save("a@pve", path, Names.ofBytes(RemovedContent.ofSize(80)));
            node.save("a@pve", path, "cores: 2\n");
            node.save("a@pve", path, "cores: 3\n");

            TabUser user = TabStory.user("bob@pve", "/=Sys.Audit /vms/777=VM.Audit");
            List<String> descriptions =
                    node.tab().changes(listing(user, TabStory.ofGuest(777))).changes().stream()
                            .map(row -> row.display().description())
                            .toList();

            String unreadable = "Changed (content is redacted or unreadable)";
            assertEquals(List.of(unreadable, unreadable), descriptions.subList(1, 3));
            assertFalse(descriptions.getFirst().contains("redacted"), descriptions::toString);
        }
    }

    @Test
    void shouldSayOnlyOnTheFirstPageThatChangesWereNotSearched() throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            TabUser user = TabStory.user("bob@pve", "/=Sys.Audit");
            long number = node.save("a@pve", "user.cfg", Names.ofBytes(RemovedContent.ofSize(80)));

            TabQuery next =
                    new TabQuery(0, "", "", "", 0, 0, number, false, 50, "x", List.of(), false);

            assertTrue(node.tab().changes(listing(user, searching("x", false))).hasUnsearched());
            assertFalse(node.tab().changes(listing(user, next)).hasUnsearched());
        }
    }

    @ParameterizedTest
    @CsvSource({"Sys.Syslog, 1", "Sys.Audit, 0"})
    void shouldFindAnAuthorOnlyForThoseWhoMaySeeTheName(String privilege, int count)
            throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.save("alice@pve", TabStory.WEB, "cores: 1\n");
            node.save("carol@pve", TabStory.WEB, "cores: 2\n");
            TabUser user = TabStory.user("bob@pve", "/=" + privilege + " /vms/100=VM.Audit");

            assertEquals(count, summaries(node, user, searching("carol cores", false)).size());
        }
    }

    @ParameterizedTest
    @CsvSource({"bob@ldap, 1", "bob@ldap!ci, 1", "bob@ldap2, 0"})
    void shouldShowUsersTheirOwnNameAndTokensButNoNameThatBeginsAlike(String author, int count)
            throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.save(author, TabStory.WEB, "cores: 1\n");
            TabUser user = TabStory.user("bob@ldap", "/=Sys.Audit /vms/100=VM.Audit");

            assertEquals(count, summaries(node, user, searching("bob", false)).size());
        }
    }

    @Test
    void shouldListOnlyMarkedRows() throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.save("alice@pve", TabStory.WEB, "cores: 1\nprotection: 1\n");
            node.save("alice@pve", TabStory.WEB, "cores: 1\nprotection: 0\n");
            node.save("alice@pve", TabStory.WEB, "cores: 2\nprotection: 0\n");
            TabUser user = TabStory.user("bob@pve", "/=Sys.Audit /vms/100=VM.Audit");

            assertEquals(List.of("protection 1 -> 0"), summaries(node, user, searching("", true)));
        }
    }

    @ParameterizedTest
    @CsvSource({"/=Sys.Audit, true", "/=, false"})
    void shouldListTheHaResourceOfAGuestButNotOfAFormerOne(String privilege, boolean isShown)
            throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            String resources = "ha/resources.cfg";
            node.save("alice@pve", resources, "vm: 100\n\tstate started\n");
            node.save("alice@pve", TabStory.WEB, "cores: 1\n");
            node.save("alice@pve", resources, "vm: 100\n\tstate stopped\n\nvm: 101\n");
            TabUser user = TabStory.user("bob@pve", privilege + " /vms/100=VM.Audit");

            List<String> own = List.of("created on node1");
            List<String> all = List.of("state started -> stopped", "created on node1");
            assertEquals(isShown ? all : own, summaries(node, user, TabStory.ofGuest(100)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/=, cores;node",
        "/=Sys.Audit, cores;node;ha state;ha type",
        "/access=Sys.Audit, cores;node;permission carol@pve PVEVMUser"
    })
    void shouldBlameOnlyThePartsOfAGuestThatTheUserMayRead(String privilege, String names)
            throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.save("alice@pve", TabStory.WEB, "cores: 1\n");
            node.save("alice@pve", "ha/resources.cfg", "vm: 100\n\tstate started\n");
            node.save("alice@pve", "user.cfg", "acl:1:/vms/100:carol@pve:PVEVMUser:\n");
            TabUser user = TabStory.user("bob@pve", privilege + " /vms/100=VM.Audit");

            List<TabBlame.Line> lines = node.tab().blame(user, 100).settings();

            assertEquals(
                    List.of(names.split(";", -1)),
                    lines.stream().map(TabBlame.Line::name).toList());
        }
    }

    private static TabQuery searching(String words, boolean isMarked) {
        return new TabQuery(0, "", "", "", 0, 0, 0, false, 50, words, List.of(), isMarked);
    }

    private static List<String> summaries(TabStory node, TabUser user, TabQuery query)
            throws IOException {
        return node.tab().changes(listing(user, query)).changes().stream()
                .map(Row::summary)
                .toList();
    }

    @Test
    void shouldListUnderSdnThatItWasApplied() throws IOException {
        try (TabStory node = TabStory.in(directory)) {
            node.save("alice@pve", "sdn/.running-config", "{}");
            TabUser user = TabStory.user("bob@pve", "/=Sys.Audit /sdn=SDN.Audit");

            TabQuery query =
                    new TabQuery(0, "", "", "", 0, 0, 0, false, 50, "", List.of("sdn"), false);

            assertEquals(
                    List.of("applied"),
                    node.tab().changes(listing(user, query)).changes().stream()
                            .map(Row::summary)
                            .toList());
        }
    }
}
