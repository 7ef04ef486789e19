package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.guestUndo;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.jpmxcfs.fuse.tab.TabStory.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TabUndoTest {
    private static final TabUser OWNER = user("carol@pve", "/vms/100=VM.Audit");
    private static final TabUser ROOT = user("root@pam", "/vms/100=VM.Audit /=Sys.Syslog");
    private static final String DISK = "local:100/vm-100-disk-1.raw";

    private TabStory history;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        history = TabStory.in(directory);
    }

    @AfterEach
    void close() throws IOException {
        history.close();
    }

    @Test
    void shouldPlanOneChangeForTheNodeThatHasTheGuestNow() throws IOException {
        history.save("a@pve", WEB, "memory: 2048\n");
        long change = history.save("a@pve", WEB, "memory: 512\nonboot: 1\n");
        history.save("a@pve", WEB, "cores: 4\nmemory: 512\nonboot: 1\n");
        history.story().later(ClusterStory.VIM).move(WEB, ClusterStory.vm("node2", 100));

        TabUndo plan = history.tab().undo(guestUndo(OWNER, 100, change, List.of()));

        assertEquals("/nodes/node2/qemu/100", plan.route());
        assertEquals("1ad35b1e740bda2e038e336ceef9c57b44f90b83", plan.digest());
        assertEquals(List.of(Map.of("memory", "2048", "delete", "onboot")), plan.requests());
        assertEquals(
                List.of(Setting.plain("memory", "512", "2048"), Setting.plain("onboot", "1", null)),
                written(plan.settings()));
    }

    @Test
    void shouldPlanOnlyTheChosenSettingsWithTheSamePrivileges() throws IOException {
        history.save("a@pve", WEB, "args: -x\ncores: 2\nipconfig0: ip=dhcp\n");
        long change = history.save("a@pve", WEB, "cores: 4\n");
        history.save("a@pve", WEB, "cores: 8\n");

        TabUndo plan =
                history.tab().undo(guestUndo(OWNER, 100, change, List.of("ipconfig0", "args")));

        assertEquals(List.of(Map.of("ipconfig0", "ip=dhcp")), plan.requests());
        assertEquals(List.of("args"), plan.forRoot().stream().map(Setting::name).toList());
        assertTrue(plan.command().endsWith(" --setting=ipconfig0 --setting=args"), plan.command());
    }

    @Test
    void shouldAttachADiskInARequestOfItsOwnAndNeverRemoveAnUnusedOne() throws IOException {
        history.save("a@pve", WEB, "cores: 1\nscsi1: " + DISK + ",size=1G\n");
        long change = history.save("a@pve", WEB, "cores: 2\nnet0: e1000\nunused0: " + DISK + "\n");

        assertEquals(
                List.of(
                        Map.of("delete", "net0"),
                        Map.of("scsi1", DISK + ",size=1G"),
                        Map.of("cores", "1")),
                history.tab().undo(guestUndo(OWNER, 100, change, List.of())).requests());
    }

    @Test
    void shouldNameAWayWithoutARootShellIfALaterChangeBlocks() throws IOException {
        history.save("a@pve", WEB, "cores: 1\n");
        long change = history.save("a@pve", WEB, "cores: 2\n");
        history.save("a@pve", WEB, "cores: 3\n");

        String refusal = refusal(OWNER, 100, change);

        assertTrue(
                refusal.matches(".* in change (\\w+); undo change \\1 first, or 'jpmxcfs undo .*"),
                refusal);

        history.save("a@pve", WEB, "cores: 4\n");
        String ofThree = refusal(OWNER, 100, change);
        assertTrue(ofThree.matches(".* in change \\w+; 'jpmxcfs undo .* --cascade.*"), ofThree);
    }

    @Test
    void shouldRefuseAFindingWithoutNamingWhatItIsAbout() throws IOException {
        String card = "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0\n";
        history.save("a@pve", WEB, "name: web\n" + card);
        long change = history.save("a@pve", WEB, "name: web\n");
        history.save("a@pve", ClusterStory.vm("node1", 777), card);

        String refusal =
                assertThrows(
                                RefusedException.class,
                                () -> history.tab().undo(guestUndo(OWNER, 100, change, List.of())))
                        .getMessage();

        assertTrue(
                refusal.contains("the undo would cause a problem") && !refusal.contains("777"),
                refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "cores, 2, true, true",
        "serial0, socket, true, true",
        "hostpci0, mapping=gpu, true, true",
        "usb0, spice, true, true",
        "args, -x, false, true",
        "hookscript, local:snippets/a, false, true",
        "serial0, /dev/ttyS0, false, true",
        "hostpci0, 0000:01:00, false, true",
        "usb0, host=1-1, false, true",
        "scsi2, /dev/sdb, false, true",
        "cipassword, SECRET, false, false",
        "new-option, SECRET, false, false"
    })
    void shouldLeaveToTheCommandWhatTheUserCannotSend(
            String name, String value, boolean isSentByOwner, boolean isSentByRoot)
            throws IOException {
        history.save(
                "a@pve", "mapping/pci.cfg", "gpu\n\tmap id=10de:1,node=node1,path=0000:01:00\n");
        history.save("a@pve", WEB, "name: web\n" + name + ": " + value + "\n");
        long change = history.save("a@pve", WEB, "name: web\n");

        for (TabUser user : List.of(OWNER, ROOT)) {
            TabUndo plan = history.tab().undo(guestUndo(user, 100, change, List.of()));

            boolean isSent = user.isRoot() ? isSentByRoot : isSentByOwner;
            assertEquals(isSent ? List.of(Map.of(name, value)) : List.of(), plan.requests());
            assertEquals(isSent ? 0 : 1, plan.forRoot().size());
            assertEquals(!isSent, plan.reason().contains(name), plan::reason);
            assertTrue(plan.command().matches("jpmxcfs undo [a-z]{8}"), plan.command());
            assertFalse(plan.toString().contains("SECRET"), plan.toString());
        }
    }

    @Test
    void shouldNameWhoStandsInTheWayOnlyAsTheListDoes() throws IOException {
        history.save("a@pve", WEB, "cores: 1\n");
        long change = history.save("a@pve", WEB, "cores: 2\n");
        history.save("bob@pve", WEB, "cores: 3\n");

        assertTrue(refusal(ROOT, 100, change).contains("by bob@pve"));
        assertTrue(
                refusal(user("bob@pve", "/vms/100=VM.Audit"), 100, change).contains("by bob@pve"));
        assertEquals(
                refusal(ROOT, 100, change).replace("bob@pve", "another user"),
                refusal(OWNER, 100, change));
    }

    @ParameterizedTest
    @CsvSource({
        "cipassword, the setting cipassword holds a secret",
        "new-option, the setting new-option is unknown to the tab"
    })
    void shouldGiveOneReasonForAMaskedSetting(String name, String reason) throws IOException {
        history.save("a@pve", WEB, name + ": a\n");
        long change = history.save("a@pve", WEB, name + ": b\n");

        assertEquals(reason, history.tab().undo(guestUndo(OWNER, 100, change, List.of())).reason());
    }

    @Test
    void shouldRefuseNumbersOfOtherGuestsAndOfAnEarlierOne() throws IOException {
        history.save("a@pve", WEB, "cores: 1\n");
        long earlier = history.save("a@pve", WEB, "cores: 2\n");
        history.story().later(ClusterStory.VIM).delete(WEB);
        long creation = history.save("a@pve", WEB, "cores: 2\n");
        history.save("a@pve", ClusterStory.vm("node1", 101), "cores: 1\n");
        long other = history.save("a@pve", ClusterStory.vm("node1", 101), "cores: 2\n");

        for (long number : List.of(earlier, creation, other, other + 1)) {
            assertEquals(
                    "vm 100 has no change %d of its settings".formatted(number),
                    refusal(OWNER, 100, number));
        }
        assertEquals("there is no guest 101", refusal(OWNER, 101, other));
    }

    @Test
    void shouldNotCallAChangeUndoneThatOnlyTheCommandCanUndo() throws IOException {
        history.save("a@pve", WEB, "cores: 1\n");
        long damage = history.save("a@pve", WEB, "\0\0\0");

        String refusal = refusal(ROOT, 100, damage);

        assertTrue(refusal.endsWith("in a root shell shows a preview and asks"), refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "memory: 2048|, memory: 512|, memory: 512||[PENDING]|memory: 2048|",
        "cores: 1|, cores: 1|memory: 512|, cores: 1|memory: 512||[PENDING]|delete: memory|",
        "memory: 2048|name: a|, memory: 512|name: b|, memory: 512|name: a||[PENDING]|memory: 2048|",
        "memory: 2048||[PENDING]|memory: 512|, memory: 512|, memory: 512||[PENDING]|memory: 2048|"
    })
    void shouldCallAChangeUndoneWhoseUndoIsPending(String before, String after, String present)
            throws IOException {
        history.save("a@pve", WEB, before.replace('|', '\n'));
        long change = history.save("a@pve", WEB, after.replace('|', '\n'));
        history.save("carol@pve", WEB, present.replace('|', '\n'));

        TabUndo plan = history.tab().undo(guestUndo(OWNER, 100, change, List.of()));

        assertTrue(plan.undone());
        assertEquals(List.of(), plan.requests());
        assertEquals(
                List.of(
                        "vm 100: memory is already reverted, but the value is pending until the guest restarts"),
                plan.notes());
    }

    @Test
    void shouldPlanTheRestOfAChangeWhoseUndoIsPendingInPart() throws IOException {
        history.save("a@pve", WEB, "cores: 1\nmemory: 2048\n");
        long change = history.save("a@pve", WEB, "cores: 2\nmemory: 512\n");
        history.save("carol@pve", WEB, "cores: 2\nmemory: 512\n\n[PENDING]\nmemory: 2048\n");

        TabUndo plan = history.tab().undo(guestUndo(OWNER, 100, change, List.of()));

        assertFalse(plan.undone());
        assertEquals(List.of(Map.of("cores", "1")), plan.requests());
    }

    @Test
    void shouldNotCallAChangeUndoneThatStays() throws IOException {
        history.save("a@pve", WEB, "vmgenid: 1-1\n");
        long change = history.save("a@pve", WEB, "vmgenid: 2-2\n");

        String refusal = refusal(OWNER, 100, change);

        assertTrue(refusal.contains("vmgenid is not reverted"), refusal);
    }

    private String refusal(TabUser user, long guest, long number) {
        return assertThrows(
                        RefusedException.class,
                        () -> history.tab().undo(guestUndo(user, guest, number, List.of())))
                .getMessage();
    }
}
