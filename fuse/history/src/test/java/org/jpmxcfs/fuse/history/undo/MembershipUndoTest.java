package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A guest's history lists edits of its jobs, but going back with a guest spares other guests. */
class MembershipUndoTest {
    private static final String DB = "nodes/a/qemu-server/101.conf";
    private static final String JOBS = "jobs.cfg";

    private UndoBench bench;
    private long start;
    private Subject db;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save("nodes/a/qemu-server/100.conf", "cores: 1\n");
        bench.save("nodes/a/qemu-server/102.conf", "cores: 1\n");
        bench.save(DB, "cores: 1\n");
        start = bench.save(JOBS, job("100,101,102"));
        db = bench.guest(101);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldKeepAndNameTheEditOfAJobInAnUndoOfAPeriod() throws IOException {
        // given
        long edit = bench.save(JOBS, job("100"));
        bench.save(DB, "cores: 2\n");
        UndoSelection all = new UndoSelection(ChangeFilter.after(start, _ -> true), db, Set.of());

        // when
        UndoPlan plan = bench.plan(undo -> undo.ofAll(all, SelectionPlan.Retry.NONE).plan());
        bench.carryOut(plan);

        // then
        assertEquals("cores: 1\n", bench.text(DB));
        assertEquals(job("100"), bench.text(JOBS));
        assertEquals(
                List.of(
                        "the edits of its jobs, pools and HA rules are kept; 'jpmxcfs undo ID' reverts one as a whole: "
                                + bench.label(edit)),
                plan.notes());
    }

    @Test
    void shouldKeepTheEditOfAJobInARestore() throws IOException {
        bench.save(JOBS, job("100"));
        bench.save(DB, "cores: 2\n");

        bench.carryOut(bench.restoration(db, start, false));

        assertEquals("cores: 1\n", bench.text(DB));
        assertEquals(job("100"), bench.text(JOBS));
    }

    @Test
    void shouldRefuseForOneGuestAChangeThatAlsoConcernsAnother() throws IOException {
        long edit = bench.save(JOBS, job("100"));

        String message =
                assertThrows(RefusedException.class, () -> bench.plan(undo -> undo.of(edit, db)))
                        .getMessage();

        assertTrue(message.contains("has changed more than the place of vm 101"), message);
    }

    @Test
    void shouldUndoForOneGuestAChangeThatConcernsNoOther() throws IOException {
        long edit = bench.save(JOBS, job("100,102"));

        bench.carryOut(bench.plan(undo -> undo.of(edit, db)));

        assertEquals(job("100,101,102"), bench.text(JOBS));
    }

    private static String job(String guests) {
        return "vzdump: nightly\n\tschedule 02:00\n\tvmid " + guests + "\n";
    }
}
