package org.jpmxcfs.fuse.history.undo.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is asked of Proxmox's API. A script stands in for pvesh, and leaves a given file. */
class PlanWriterTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String DISK = "nas:103/vm-103-disk-1.raw";

    @TempDir Path directory;
    private Path guest;
    private RestorationPlan plan;

    @BeforeEach
    void prepare() throws IOException {
        guest = directory.resolve("tree").resolve(GUEST);
        Files.createDirectories(guest.getParent());
    }

    @Test
    void shouldSendTheDigestAndSayWhatIsPending() throws IOException {
        String present = "balloon: 0\nmemory: 512\n";

        Optional<String> trouble =
                write(
                        present,
                        "memory: 4096\n",
                        present + "\n[PENDING]\ndelete: balloon\nmemory: 4096\n",
                        0);

        assertEquals(Optional.empty(), trouble);
        assertEquals(
                List.of(
                        "set",
                        "/nodes/a/qemu/103/config",
                        "--delete=balloon",
                        "--digest=" + ProxmoxApi.digest(Names.toBytes(present)),
                        "--memory=4096"),
                arguments());
        assertEquals(
                List.of("vm 103: memory, balloon are pending until the guest restarts"),
                plan.remarks());
    }

    @Test
    void shouldAttachADiskWithoutRemovingItsUnusedEntry() throws IOException {
        String attached = "scsi1: " + DISK + ",size=1G\n";

        assertEquals(Optional.empty(), write("unused0: " + DISK + "\n", attached, attached, 0));

        assertEquals(
                List.of("--scsi1=" + DISK + ",size=1G"),
                arguments().subList(3, arguments().size()));
    }

    @Test
    void shouldWriteASecretWithoutPassingItAsAnArgument() throws IOException {
        String wanted = "cipassword: made-up-1\ncores: 2\n";

        write("cipassword: made-up-2\ncores: 4\n", wanted, "cipassword: made-up-2\ncores: 2\n", 0);

        assertEquals(wanted, Files.readString(guest));
        assertFalse(arguments().toString().contains("made-up"), arguments().toString());
    }

    @Test
    void shouldWriteNoOtherFileIfProxmoxRefuses() throws IOException {
        String trouble = write("cores: 4\n", "cores: 2\n", "cores: 4\n", 2).orElseThrow();

        assertEquals(
                "vm 103: Proxmox refuses: no way; --without-api writes its file directly", trouble);
        assertFalse(Files.exists(directory.resolve("tree/datacenter.cfg")));
    }

    @Test
    void shouldRevertWhatARefusedRequestHasLeftPending() throws IOException {
        String trouble =
                write("cores: 4\n", "cores: 2\n", "cores: 4\n\n[PENDING]\ncores: 2\n", 2)
                        .orElseThrow();

        assertTrue(arguments().contains("--revert=cores"), arguments().toString());
        assertTrue(trouble.endsWith("a part was applied: see 'qm pending 103'"), trouble);
    }

    @Test
    void shouldNotCallItDoneIfTheSettingsAreNotAsPlanned() throws IOException {
        String trouble = write("cores: 4\n", "cores: 2\n", "cores: 4\n", 0).orElseThrow();

        assertTrue(trouble.contains("did not set cores as planned"), trouble);
    }

    @Test
    void shouldNotRemoveAGuestThatWasStartedSinceThePlan() throws IOException {
        Files.writeString(guest, "cores: 2\n");
        Path status = Files.writeString(directory.resolve("status"), "{\"status\":\"stopped\"}");
        RestorationTarget target = targetWith("cat '" + status + "'\n");
        target.requireStopped(GuestPath.parse(GUEST));
        SortedMap<String, byte[]> removed = new TreeMap<>();
        removed.put(GUEST, null);
        plan = RestorationPlan.of(removed, target, false);
        Files.writeString(status, "{\"status\":\"running\"}");

        String trouble = plan.carryOut(plan.actions().get(0)).orElseThrow();

        assertTrue(trouble.startsWith("vm 103 is running"), trouble);
        assertTrue(Files.exists(guest));
    }

    @Test
    void shouldAcceptTheIdentityThatProxmoxAddsUnlessTheGuestGetsItsOwnBack() throws IOException {
        String saved = "cores: 1\nmeta: rtime=2,uid=eeeeefffffggggghhhhh\n";
        String own = "cores: 1\nmeta: rtime=1,uid=aaaaabbbbbcccccddddd\n";

        assertEquals(Optional.empty(), write("cores: 2\n", "cores: 1\n", saved, 0));
        assertEquals(saved, Files.readString(guest));

        assertEquals(Optional.empty(), write("cores: 2\n", own, saved, 0));
        assertEquals(own, Files.readString(guest));
    }

    @ParameterizedTest
    @CsvSource({"a, true", "b, false"})
    void shouldSendTextThatIsNotAsciiOnlyToAGuestOnThisNode(String node, boolean isSent)
            throws IOException {
        String present = "args: -name a\nnet0: e1000\n";
        String wanted = "args: -name Größe\n";
        Files.writeString(guest, present);
        Path left = Files.writeString(directory.resolve("left"), wanted);
        RestorationTarget target =
                targetWith(
                        """
                        if [ "$1" = get ]; then
                            echo '[{"name":"c","local":0},{"name":"%s","local":1}]'
                        else
                            cp '%s' '%s'
                        fi
                        """
                                .formatted(node, left, guest));
        plan =
                RestorationPlan.of(
                        new TreeMap<>(Map.of(GUEST, Files.readAllBytes(left))), target, false);

        String trouble = plan.carryOut(plan.actions().get(0)).orElse("");

        assertEquals(isSent ? wanted : present, Files.readString(guest));
        assertTrue(isSent ? trouble.isEmpty() : trouble.contains("on that node"), trouble);
    }

    private RestorationTarget targetWith(String script) throws IOException {
        Path pvesh = Files.writeString(directory.resolve("pvesh"), "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(pvesh, PosixFilePermissions.fromString("rwx------"));
        return new RestorationTarget(
                new MountedFiles(directory.resolve("tree")), Optional.of(new ProxmoxApi(pvesh)));
    }

    private Optional<String> write(String present, String wanted, String left, int status)
            throws IOException {
        Files.writeString(guest, present);
        Files.writeString(directory.resolve("left"), left);
        RestorationTarget target =
                targetWith(
                        """
                cd '%s' && printf '%%s\\n' "$@" >arguments && cp left 'tree/%s'
                echo 'update VM 103: the request'
                echo 'no way' >&2
                exit %d
                """
                                .formatted(directory, GUEST, status));
        SortedMap<String, byte[]> files =
                new TreeMap<>(Map.of(GUEST, Names.toBytes(wanted), "datacenter.cfg", new byte[1]));
        plan = RestorationPlan.of(files, target, false);
        return plan.carryOut(plan.actions(), done -> {});
    }

    private List<String> arguments() throws IOException {
        return Files.readAllLines(directory.resolve("arguments"));
    }
}
