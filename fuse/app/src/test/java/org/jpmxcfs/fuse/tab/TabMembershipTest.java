package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.listing;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the tab of a guest shows of the objects that name it, and to whom. */
class TabMembershipTest {
    private static final String ANN = "ann@pve";
    private static final TabUser AUDITOR = user("c@pve", "/vms/100=VM.Audit /=Sys.Audit");

    private TabStory history;

    @BeforeEach
    void createGuests(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
        history.save(ANN, WEB, "name: web\n");
        history.save(ANN, ClusterStory.vm("node1", 101), "name: db\n");
        history.save(ANN, ClusterStory.vm("node1", 102), "name: wiki\n");
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /=                    | vm 100 web
                    /pool/lab=Pool.Audit  | vm 100 web
                    /pool/prod=Pool.Audit | pool prod, vm 100 web
                    /=Sys.Audit           | ha-rule near, job nightly, vm 100 web
                    """)
    void shouldShowAMembershipOnlyToReadersOfItsObject(String privilege, String objects)
            throws IOException {
        history.save(ANN, "user.cfg", "pool:lab::::\npool:prod::100,101::\n");
        history.save(ANN, "jobs.cfg", job("100,101"));
        history.save(ANN, "ha/rules.cfg", "node-affinity: near\n\tresources vm:100,vm:101\n");

        List<Row> rows = rows(user("c@pve", "/vms/100=VM.Audit " + privilege));

        assertEquals(objects, rows.stream().map(Row::object).collect(Collectors.joining(", ")));
        assertFalse(rows.stream().anyMatch(row -> row.settings().toString().contains("101")));
    }

    @Test
    void shouldUndoARowOnlyIfItShowsTheWholeChange() throws IOException {
        // given
        history.save(ANN, "jobs.cfg", job("102"));
        long shared = history.save(ANN, "jobs.cfg", job("100,101,102"));

        // when
        TabPlan ofGuest = plan(100, shared);
        TabPlan ofDatacenter = plan(0, shared);
        TabPlan exclusive = plan(100, history.save(ANN, "jobs.cfg", job("101,102")));

        // then
        assertEquals(List.of(), ofGuest.steps());
        assertTrue(ofGuest.reason().startsWith("it changed more than"), ofGuest::toString);
        assertEquals(1, ofDatacenter.steps().size(), ofDatacenter::toString);
        assertEquals(1, exclusive.steps().size(), exclusive::toString);
        assertEquals("Guest removed: 100", rows(AUDITOR).getFirst().display().description());
    }

    @Test
    void shouldShowThePermissionsOnAGuestToWhoMayGrantThemButNotThoseOfAFormerGuest()
            throws IOException {
        // given
        history.save(ANN, "user.cfg", "acl:1:/vms/100:former@pve:PVEVMUser:\n");
        history.save(ANN, "user.cfg", "");
        history.story().later(ClusterStory.worker(ANN, "")).delete(WEB);
        history.save(ANN, WEB, "name: shop\n");
        history.save(ANN, "user.cfg", "acl:1:/vms/100:present@pve:PVEVMUser:\n");
        history.save(ANN, "replication.cfg", "local: 100-0\n\ttarget node2\n");
        TabUser owner = user("c@pve", "/vms/100=VM.Audit,VM.Allocate");

        // when
        List<Row> all = history.tab().changes(listing(owner, TabStory.ofGuest(0))).changes();

        // then
        assertEquals(
                List.of("replication 100-0", "permission /vms/100 present@pve", "vm 100 shop"),
                all.stream().map(Row::object).toList());
        assertTrue(history.tab().blame(owner, 100).toString().contains("present@pve"));
        assertEquals(List.of("vm 100 shop"), rows(AUDITOR).stream().map(Row::object).toList());
    }

    @Test
    void shouldShowAndFindTheUidOfTheGuest() throws IOException {
        String uid = "abcdefgh234567ijklmn";
        history.save(ANN, WEB, "meta: uid=" + uid + "\nname: web\n");
        TabQuery search = new TabQuery(0, "", "", "", 0, 0, 0, false, 0, uid, List.of(), false);
        TabUser ofOtherGuest = user("d@pve", "/vms/101=VM.Audit");

        assertTrue(history.tab().blame(AUDITOR, 100).toString().contains("shownValue=" + uid));
        assertEquals(1, history.tab().changes(listing(AUDITOR, search)).changes().size());
        assertEquals(List.of(), history.tab().changes(listing(ofOtherGuest, search)).changes());
    }

    private TabPlan plan(long guest, long change) throws IOException {
        return history.tab().plan(new TabRequests.PlanWholeUndo(AUDITOR, guest, change, false));
    }

    private List<Row> rows(TabUser user) throws IOException {
        return history.tab().changes(listing(user, TabStory.ofGuest(100))).changes();
    }

    private static String job(String guests) {
        return "vzdump: nightly\n\tschedule 02:00\n\tvmid " + guests + "\n";
    }
}
