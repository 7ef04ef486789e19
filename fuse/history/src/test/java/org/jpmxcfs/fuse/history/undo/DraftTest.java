package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DraftTest {
    private static final String ON_A = "nodes/a/qemu-server/103.conf";
    private static final String ON_B = "nodes/b/qemu-server/103.conf";

    private UndoBench bench;
    private Draft draft;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save(ON_A, "cores: 2\n");
        draft = new Draft(RestorationTarget.of(bench.files()), KeepPolicy.ofApply(Set.of()));
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldMakeNoPlanOverAFileThatHasChangedSinceItWasRead() throws IOException {
        bench.save("notes.txt", "bad\n");
        draft.put("notes.txt", Optional.of(Names.toBytes("good\n")));

        bench.save("notes.txt", "newer\n");

        assertContains(
                "notes.txt was changed while this command was running",
                assertThrows(RefusedException.class, draft::plan).getMessage());
    }

    @Test
    void shouldFindAGuestWhereItWouldBe() throws IOException {
        assertEquals(Optional.of(GuestPath.parse(ON_A)), draft.guest(103));

        draft.put(ON_A, Optional.empty());
        assertEquals(Optional.empty(), draft.guest(103));

        draft.put(ON_B, Optional.of(Names.toBytes("cores: 2\n")));
        assertEquals(Optional.of(GuestPath.parse(ON_B)), draft.guest(103));
        assertEquals(Optional.empty(), draft.guest(104));
    }

    @Test
    void shouldKeepItsDirectoriesInACopy() throws IOException {
        draft.putDirectory("new", true);

        Draft copy = new Draft(draft);

        assertFalse(copy.differsFrom(draft));
        assertEquals(
                List.of("new"),
                copy.plan().actions().stream().map(RestorationPlan.Action::path).toList());
    }
}
