package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UsedGuestIds;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Undo and restore beside the list of used guest ids, and the policy for tokens. */
@Tag("slow")
class PolicyUndoTest {
    private static final String GUEST = "nodes/a/qemu-server/140.conf";
    private static final String LIST = UsedGuestIds.PATH;
    private static final String USER = "user:anna@pve:1:0::::::\n";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.files().makeDirectory("virtual-guest");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldRecordTheIdOfAGuestThatAnUndoRemovesAndKeepItWhenTheGuestReturns()
            throws IOException {
        bench.save("datacenter.cfg", "next-id: unique=1,enforce=1\n");

        long removal = bench.undo(bench.save(GUEST, "cores: 1\n"));

        assertFalse(bench.tree().containsKey(GUEST));
        assertEquals("140\n", bench.text(LIST));
        bench.undo(removal);
        assertEquals("cores: 1\n", bench.text(GUEST));
        assertEquals("140\n", bench.text(LIST));
    }

    @Test
    void shouldBeginNoListOfUsedIds() throws IOException {
        bench.undo(bench.save(GUEST, "cores: 1\n"));

        assertFalse(bench.tree().containsKey(LIST));
    }

    @Test
    void shouldRecordTheIdOfAGuestThatARestoreRemoves() throws IOException {
        long then = bench.save(LIST, "100\n");
        bench.save(LIST, "100-104\n");
        bench.save(GUEST, "cores: 1\n");

        restore("", then);

        assertEquals("100-104\n140\n", bench.text(LIST));
    }

    @Test
    void shouldRecordTheIdInAListThatTheSameRestoreBringsBack() throws IOException {
        bench.save("datacenter.cfg", "next-id: unique=1\n");
        long then = bench.save(LIST, "100\n");
        bench.save(GUEST, "cores: 1\n");
        bench.byHand(files -> files.delete(LIST));

        restore("", then);

        assertEquals("100\n140\n", bench.text(LIST));
    }

    @Test
    void shouldTakeNoIdOffTheListEvenIfItIsNamed() throws IOException {
        long without = bench.save("datacenter.cfg", "keyboard: de\n");
        long then = bench.save(LIST, "100-104\n");
        bench.edit(LIST, "200\n");

        restore(LIST, then);

        assertEquals("200\n100-104\n", bench.text(LIST));
        for (long index : List.of(without, then)) {
            UserException refused = assertThrows(UserException.class, () -> restore(LIST, index));
            UndoTest.assertContains("an id that was used stays on this list", refused.getMessage());
        }
    }

    @Test
    void shouldNameAReturningTokenThatThePolicyForbids() throws IOException {
        long without = bench.save("user.cfg", USER + "token:anna@pve!ci:0:0::\n");
        long then = bench.save("datacenter.cfg", "token-policy: require-expiry=1\n");
        long deletion = bench.save("user.cfg", USER);
        String note = "token anna@pve!ci violates token-policy: it never expires";

        assertTrue(bench.plan(undo -> undo.of(deletion)).notes().contains(note));
        assertTrue(bench.undoAllAfter(then).preview().notes().contains(note));
        bench.save("user.cfg", USER);
        assertTrue(bench.restoration("", then, false).notes().contains(note));
        assertFalse(bench.restoration("", without, true).notes().contains(note));
    }

    private void restore(String path, long index) throws IOException {
        assertEquals(
                Map.of(), bench.carryOut(bench.restoration(new Subject.OfPath(path), index, true)));
    }
}
