package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The undo of some settings of a change. */
@Tag("slow")
class ChosenSettingsTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String DISK = "nas:103/vm-103-disk-1.raw";
    private static final String BEFORE = "cores: 2\nipconfig0: ip=dhcp\n";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save("storage.cfg", "nfs: nas\n\tcontent images\n");
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldUndoOneSettingAndLaterTheRest() throws IOException {
        long change = change(GUEST, BEFORE, "cores: 4\n");

        undo(change, "ipconfig0");

        assertEquals("cores: 4\nipconfig0: ip=dhcp\n", bench.text(GUEST));
        assertEquals(
                List.of(
                        "vm 103: undo of part of %s: ipconfig0 set to ip=dhcp"
                                .formatted(bench.label(change))),
                bench.newestWords());
        assertTrue(plan(change, "ipconfig0").isEmpty());
        bench.undo(change);
        assertEquals(BEFORE, bench.text(GUEST));
    }

    @Test
    void shouldUndoThePartialUndoAndThenTheWholeChange() throws IOException {
        long change = change(GUEST, BEFORE, "cores: 4\n");

        bench.undo(undo(change, "ipconfig0"));

        assertEquals("cores: 4\n", bench.text(GUEST));
        bench.undo(change);
        assertEquals(BEFORE, bench.text(GUEST));
    }

    @Test
    void shouldMindOnlyLaterChangesOfTheChosenSettings() throws IOException {
        long change = change(GUEST, BEFORE, "cores: 4\n");
        long later = bench.save(GUEST, "cores: 8\n");

        assertTrue(refusal(change, "cores").contains(bench.label(later)));
        undo(change, "ipconfig0");

        assertEquals("cores: 8\nipconfig0: ip=dhcp\n", bench.text(GUEST));
    }

    @Test
    void shouldLetTheRestOfAChangeStandInTheWayOfAnEarlierOne() throws IOException {
        long earlier = change(GUEST, "cores: 1\nipconfig0: ip=dhcp\n", BEFORE);
        long change = bench.save(GUEST, "cores: 4\n");

        undo(change, "ipconfig0");

        assertTrue(bench.refusal(earlier).contains(bench.label(change)));
    }

    @Test
    void shouldCallItAWholeUndoIfNothingElseWasChanged() throws IOException {
        long change = change(GUEST, BEFORE, "cores: 4\n");

        assertFalse(plan(change, "ipconfig0", "cores").isPartial());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    cores: 2|onboot: 1; cores: 2|onboot: 1||[PENDING]|cores: 4|memory: 9; cores; \
                    cores: 2|onboot: 1||[PENDING]|memory: 9
                    cores: 2|onboot: 1; cores: 2|onboot: 1||[PENDING]|delete: cores,onboot; cores; \
                    cores: 2|onboot: 1||[PENDING]|delete: onboot
                    cores: 2|memory: 8||[PENDING]|cores: 4|memory: 9; cores: 4|memory: 9; cores; \
                    cores: 2|memory: 9
                    cores: 2|scsi1: DISK; cores: 4|unused0: DISK; scsi1; cores: 4|scsi1: DISK
                    cores: 2|scsi1: DISK; cores: 4|unused0: DISK; cores; cores: 2|unused0: DISK
                    cores: 2|unused0: DISK; cores: 4|scsi1: DISK; scsi1; cores: 4|unused0: DISK
                    cores: 2|scsi1: DISK,size=1G; cores: 4|scsi1: DISK,size=2G; cores; \
                    cores: 2|scsi1: DISK,size=2G
                    cipassword: old|cores: 2; cipassword: new|cores: 4; cipassword; \
                    cipassword: old|cores: 4
                    #old|cores: 2; #new|cores: 4; description; #old|cores: 4
                    """)
    void shouldKeepTheOtherSettingsOfAGuest(
            String before, String after, String setting, String expected) throws IOException {
        undo(change(GUEST, text(before), text(after)), setting);

        assertEquals(text(expected), bench.text(GUEST));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    cores: 2|onboot: 1; cores: 4; core; choose among cores, onboot
                    cores: 2; cores: 4|lock: backup; lock; is not a setting that the change modified
                    cores: 2|scsi1: DISK; cores: 4|virtio1: DISK; scsi1; also modified virtio1
                    cores: 2|scsi1: DISK,size=1G; cores: 4|scsi1: DISK,size=2G; scsi1; cannot shrink
                    cores: 2|unused0: DISK; cores: 4; unused0; was destroyed
                    cores: 2|vcpus: 2; cores: 4|vcpus: 4; cores; vcpus
                    """)
    void shouldRefuseAsForAWholeChange(String before, String after, String setting, String reason)
            throws IOException {
        String refusal = refusal(change(GUEST, text(before), text(after)), setting);

        assertTrue(refusal.contains(reason), refusal);
    }

    @Test
    void shouldOfferNoSettingOfAnObjectThatWasCreatedOrRemoved() throws IOException {
        long creation = bench.save(GUEST, BEFORE + "\n[PENDING]\ncores: 4\n");
        long removal = bench.save("storage.cfg", "");

        assertTrue(refusal(creation, "cores").endsWith("undo the whole change"));
        assertTrue(refusal(removal, "content").endsWith("undo the whole change"));
    }

    @Test
    void shouldUndoTheSettingInEachObjectAndLeaveOtherFiles() throws IOException {
        String storages = "dir: a\n\tpath /a\n%s\ndir: b\n\tpath /%s\n%1$s";
        bench.save("storage.cfg", storages.formatted("", "b"));
        byte[] edited = Names.toBytes(storages.formatted("\tshared 1\n", "c"));
        long change =
                bench.task(
                        "anna@pve",
                        "edit",
                        files -> {
                            files.replace("storage.cfg", edited);
                            files.replace(
                                    "datacenter.cfg",
                                    Names.toBytes("keyboard: de\nlanguage: de\n"));
                        });

        undo(change, "shared");
        assertEquals(storages.formatted("", "c"), bench.text("storage.cfg"));
        undo(change, "keyboard");
        assertEquals("language: de\n", bench.text("datacenter.cfg"));
    }

    @ParameterizedTest
    @CsvSource({
        "undo 17, 17, , false",
        "undo 17@pve1, 17@pve1, pve1, false",
        "undo 17@:part, 17, , true",
        "undo 17@pve1:part, 17@pve1, pve1, true"
    })
    void shouldWriteNotesThatEarlierReleasesTakeForAnUndo(
            String request, String label, String node, boolean isPartial) {
        UndoRange range = new UndoRange(17, 17, Optional.ofNullable(node), isPartial);

        assertEquals(request, range.request());
        assertEquals(label, range.toString());
        assertEquals(Optional.of(range), UndoRange.of(new Author(0, 0, 1, "x", "root", request)));
        assertTrue(request.matches("undo (\\d{1,18})(?:-(\\d{1,18}))?(?:@(.*))?"));
    }

    private static String text(String lines) {
        return lines.replace("DISK", DISK).replace('|', '\n') + "\n";
    }

    private long change(String path, String before, String after) throws IOException {
        bench.save(path, before);
        return bench.save(path, after);
    }

    private UndoPlan plan(long number, String... settings) throws IOException {
        return bench.plan(
                new UndoOptions(false).withSettings(List.of(settings)), undo -> undo.of(number));
    }

    private long undo(long number, String setting) throws IOException {
        UndoReport report = bench.carryOut(plan(number, setting));
        assertTrue(report.done() && !report.written().isEmpty(), report::toString);
        List<Change> changes = bench.changes();
        return changes.getLast().head().number();
    }

    private String refusal(long number, String setting) {
        return assertThrows(RefusedException.class, () -> plan(number, setting)).getMessage();
    }
}
