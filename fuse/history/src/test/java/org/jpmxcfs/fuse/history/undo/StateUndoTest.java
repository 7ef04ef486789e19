package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undo and restore leave the files that Proxmox keeps up to date, known or not. */
@Tag("slow")
class StateUndoTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String UNKNOWN = "ha/leases";
    private static final String CA = "pve-root-ca.pem";

    private UndoBench bench;
    private long start;
    private int pid;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        start = bench.save("datacenter.cfg", "keyboard: de\n");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {UNKNOWN, "priv/macs.db"})
    void shouldUndoACreationAndLeaveTheStateThatItsTaskWrote(String state) throws IOException {
        long created =
                bench.task(
                        "anna@pve",
                        "qmcreate 100",
                        files -> {
                            files.replace(state, Names.toBytes("100\n"));
                            files.replace(GUEST, Names.toBytes("cores: 1\n"));
                        });

        UndoPlan plan = bench.plan(undo -> undo.of(created));

        assertEquals(List.of(GUEST), paths(plan.files()));
        assertEquals(
                List.of(state + " is runtime state that Proxmox maintains, and is not reverted"),
                plan.notes());
        assertEquals(
                List.of(state),
                paths(bench.plan(undo -> undo.of(created, new Subject.OfPath(state))).files()));
    }

    @Test
    void shouldBringBackAnUnknownFileWithItsObject() throws IOException {
        bench.save(GUEST, "cores: 1\n");
        bench.save(UNKNOWN, "100\n");

        bench.undo(
                bench.task(
                        "anna@pve",
                        "qmdestroy 100",
                        files -> {
                            files.delete(UNKNOWN);
                            files.delete(GUEST);
                        }));

        assertEquals("100\n", bench.text(UNKNOWN));
    }

    @Test
    void shouldUndoAChangeOfAnUnknownFileOnlyIfThatChangeIsChosen() throws IOException {
        long change = bench.save(UNKNOWN, "100\n");
        ChangeFilter ofAnna =
                new ChangeFilter(
                        Optional.empty(), Optional.empty(), Optional.of("anna@pve"), _ -> true);

        UndoPlan all =
                bench.plan(
                        undo -> undo.ofAll(wholeChanges(ofAnna), SelectionPlan.Retry.NONE).plan());

        assertEquals(List.of("datacenter.cfg"), paths(all.files()));
        assertTrue(
                all.notes().getFirst().startsWith(UNKNOWN + " is runtime state"), all.toString());
        assertEquals(List.of(UNKNOWN), paths(bench.plan(undo -> undo.of(change)).files()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pvecm", "openssl"})
    void shouldUndoAMistakeWithACertificateButNotItsRenewal(String renewer) throws IOException {
        bench.save(by(renewer), CA, "first\n");
        bench.save("datacenter.cfg", "keyboard: fr\n");
        bench.undo(bench.save(new Author(7, 7, 7, "cp"), CA, "wrong\n"));
        assertEquals("first\n", bench.text(CA));

        long renewal = bench.save(by(renewer), CA, "second\n");
        String refusal = bench.refusal(renewal);

        assertTrue(
                refusal.contains("'jpmxcfs undo " + bench.label(renewal) + " pve-root-ca.pem'"),
                refusal);
    }

    @Test
    void shouldRestoreConfigurationAndKeepState() throws IOException {
        for (String path : List.of(CA, "priv/pve-root-ca.key", UNKNOWN, "edited", "deleted")) {
            bench.save(path, "old\n");
        }
        long then = bench.save("cluster-id", "old\n");
        bench.save(by("pvecm"), CA, "new\n");
        bench.save(by("openssl"), "priv/pve-root-ca.key", "new\n");
        bench.save(by("pvestatd"), UNKNOWN, "new\n");
        bench.save(by("vim"), "edited", "new\n");
        bench.save(by("vim"), "by-hand", "new\n");
        bench.save(by("vim"), "cluster-id", "new\n");
        bench.save("multipath.cfg", "wwid: 3600a0b1\n");
        bench.saveWithoutAuthor("of-other-node");
        bench.task("anna@pve", "edit", files -> files.delete("deleted"));

        RestorationPlan plan = bench.restoration("", then, true);

        assertEquals(
                Set.of("by-hand", "multipath.cfg", "deleted", "edited"), Set.copyOf(paths(plan)));
        assertEquals(
                Set.of(CA, "priv/pve-root-ca.key", UNKNOWN, "of-other-node"), plan.kept().keySet());
        assertContains("is runtime state", plan.kept().get(CA));
        assertEquals(List.of(UNKNOWN), paths(bench.restoration(UNKNOWN, then, false)));
        assertEquals(List.of(UNKNOWN), paths(bench.restoration(UNKNOWN, start, true)));
    }

    @Test
    void shouldNotRestoreTheNoteOfAnUndo() throws IOException {
        long duringUndo = bench.undo(bench.save("datacenter.cfg", "keyboard: fr\n"));
        bench.save("datacenter.cfg", "keyboard: it\n");

        assertEquals(List.of("datacenter.cfg"), paths(bench.restoration("", duringUndo, false)));
    }

    private Author by(String program) {
        return new Author(0, Author.NO_LOGIN, ++pid, program);
    }

    private static List<String> paths(RestorationPlan plan) {
        return plan.actions().stream().map(RestorationPlan.Action::path).toList();
    }
}
