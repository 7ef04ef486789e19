package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A selection goes on without the change that Proxmox rejects. The script for {@code pvesh} cannot
 * write this tree, so it answers all other requests in a way that makes the undo write the file.
 */
@Tag("slow")
class RejectedSelectionTest {

    private static final String ISO = "ide2: nas:iso/old.iso,media=cdrom\n";
    private static final String EJECTED = "ide2: none,media=cdrom\n";
    private static final String MISSING = "volume old.iso does not exist";

    private UndoBench bench;
    private Path requests;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        requests = directory.resolve("requests");
        bench.save("storage.cfg", "nfs: nas\n\tcontent images,iso\n");
        bench.save(guest(101), "cores: 2\n");
        bench.save(guest(102), "cores: 2\n" + ISO);
        start = bench.save(guest(103), "cores: 2\n");
        bench.answerByScript(
                """
                case "$*" in
                get*/status/current*) echo '{"status":"stopped"}'; exit;;
                get*) exit 1;;
                *old.iso*|*/cluster/backup*) echo '%s';;
                *) echo "$2" >>'%s'; echo 'unknown option';;
                esac
                exit 2\
                """
                        .formatted(MISSING, requests));
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldChangeEachOtherGuestOnceAndListTheRejectedChange() throws IOException {
        long first = bench.save(guest(101), "cores: 1\n");
        long ejected = bench.save(guest(102), "cores: 2\n" + EJECTED);
        long last = bench.save(guest(103), "cores: 1\n");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(last, first), numbers(report.changes()));
        assertEquals(List.of(ejected), numbers(report.skipped()));
        assertEquals("vm 102: Proxmox refuses: " + MISSING, report.skipped().getFirst().reason());
        assertEquals(
                List.of("/nodes/a/qemu/101/config", "/nodes/a/qemu/103/config"),
                Files.readAllLines(requests));
        assertEquals("cores: 2\ncores: 2\n", bench.text(guest(101)) + bench.text(guest(103)));
        String row = bench.newestWords().toString();
        assertContains("undo of %s, %s".formatted(bench.label(last), bench.label(first)), row);
        assertFalse(row.contains(bench.label(ejected)), row);
    }

    @Test
    void shouldUndoTheOtherChangesOfTheSameGuest() throws IOException {
        long edit = bench.save(guest(102), "cores: 1\n" + ISO);
        long ejected = bench.save(guest(102), "cores: 1\n" + EJECTED);

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(edit), numbers(report.changes()));
        assertEquals(List.of(ejected), numbers(report.skipped()));
        assertEquals("cores: 2\n" + EJECTED, bench.text(guest(102)));
    }

    @Test
    void shouldKeepWhatTheRejectedChangeNeeds() throws IOException {
        String storages = bench.text("storage.cfg") + "\nnfs: new\n\tcontent iso\n";
        long created = bench.save("storage.cfg", storages);
        long inserted = bench.save(guest(102), "cores: 2\nide2: new:iso/new.iso,media=cdrom\n");
        bench.save("datacenter.cfg", "keyboard: de\n");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(List.of(inserted, created), numbers(report.skipped()));
        assertEquals(storages, bench.text("storage.cfg"));
        assertEquals(List.of("datacenter.cfg"), report.written());
    }

    @Test
    void shouldKeepANewGuestIfTheOneThatItReplacedCannotComeBack() throws IOException {
        String disk = "scsi0: nas:101/vm-101-disk-0.raw\n";
        start =
                bench.save(
                        guest(101), disk + "smbios1: uuid=11111111-2222-3333-4444-555555555555\n");
        long destroyed = bench.task("anna@pve", "qmdestroy 101", files -> files.delete(guest(101)));
        String replacement = disk + "smbios1: uuid=99999999-2222-3333-4444-555555555555\n";
        long created = bench.save(guest(101), replacement);

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(replacement, bench.text(guest(101)));
        assertEquals(List.of(created, destroyed), numbers(report.skipped()));
        assertContains(
                "replaced vm 101, which cannot be restored", report.skipped().getFirst().reason());
        assertEquals(List.of(), report.preview().notes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void shouldBringBackAReplacedGuestAsTheSameOne(String node) throws IOException {
        long storage =
                bench.save(
                        "storage.cfg", bench.text("storage.cfg") + "\nnfs: new\n\tcontent iso\n");
        long used = bench.save(guest(101), "cores: 2\nide2: new:iso/new.iso,media=cdrom\n");
        start = bench.edit(guest(101), bench.text(guest(101)).replace("cores", "coers"));
        bench.task("anna@pve", "qmdestroy 101", files -> files.delete(guest(101)));
        bench.save(guest(101).replace("/a/", "/" + node + "/"), "name: other\n");

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(
                List.of("is removed", "comes back"),
                report.preview().items().stream().map(PlanPreview.Item::what).toList());
        assertFalse(Files.exists(requests));
        assertContains("in change " + bench.label(used), bench.refusal(storage));
        bench.undo(start);
        assertContains("cores: 2", bench.text(guest(101)));
    }

    @Test
    void shouldKeepANewGuestIfProxmoxRejectsTheReturnOfTheOneThatItReplaced() throws IOException {
        start = bench.save("jobs.cfg", "vzdump: j\n\tschedule daily\n\tvmid 101,103\n");
        bench.task(
                "anna@pve",
                "qmdestroy 101",
                files -> {
                    files.replace(
                            "jobs.cfg", Names.toBytes("vzdump: j\n\tschedule daily\n\tvmid 103\n"));
                    files.delete(guest(101));
                });
        bench.save(guest(101), "name: other\n");
        Map<String, String> before = bench.tree();

        UndoReport report = bench.undoAllAfter(start);

        assertEquals(before, bench.tree());
        assertEquals(2, report.skipped().size());
    }

    private static String guest(int id) {
        return "nodes/a/qemu-server/" + id + ".conf";
    }

    private static List<Long> numbers(List<UndoReport.Listed> changes) {
        return changes.stream().map(UndoReport.Listed::number).toList();
    }
}
