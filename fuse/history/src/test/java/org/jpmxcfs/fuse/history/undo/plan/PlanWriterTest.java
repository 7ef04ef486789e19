package org.jpmxcfs.fuse.history.undo.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is asked of Proxmox's API. A script stands in for pvesh, and leaves a given file. */
@Tag("slow")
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

        assertEquals("vm 103: Proxmox refuses: no way", trouble);
        assertFalse(Files.exists(directory.resolve("tree/datacenter.cfg")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "virtio1: hotplug problem - still busy | stop the guest, then try again",
                "checksum mismatch | try again"
            })
    void shouldAdviseNoDirectWriteAfterARejection(String reason, String remedy) throws IOException {
        plan = detaching(targetWith("echo '" + reason + "'; exit 2"));

        assertEquals(
                Optional.of("vm 103: Proxmox refuses: " + reason + "; " + remedy),
                plan.carryOut(plan.actions(), _ -> {}));
    }

    @Test
    void shouldWarnOfARunningGuestOnlyIfTheApiIsBypassed() throws IOException {
        MountedFiles files = new MountedFiles(directory.resolve("tree"));

        plan = detaching(new RestorationTarget(files, Optional.empty(), Optional.empty(), true));

        assertTrue(
                plan.notes().toString().contains("the change is not applied to a running guest"));
        assertEquals(List.of(), detaching(RestorationTarget.of(files)).notes());
    }

    private RestorationPlan detaching(RestorationTarget target) throws IOException {
        Files.writeString(guest, "virtio1: " + DISK + "\n");
        return planOf(
                new TreeMap<>(Map.of(GUEST, Names.toBytes("unused0: " + DISK + "\n"))), target);
    }

    @Test
    void shouldRevertWhatARefusedRequestHasLeftPending() throws IOException {
        String trouble =
                write("cores: 4\n", "cores: 2\n", "cores: 4\n\n[PENDING]\ncores: 2\n", 2)
                        .orElseThrow();

        assertTrue(arguments().contains("--revert=cores"), arguments().toString());
        assertTrue(
                trouble.contains(
                        "some settings may be left as pending changes: see 'qm pending 103'"),
                trouble);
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
        plan = planOf(removed, target);
        Files.writeString(status, "{\"status\":\"running\"}");

        String trouble = plan.carryOut(plan.actions().getFirst()).orElseThrow();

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
        plan = planOf(new TreeMap<>(Map.of(GUEST, Files.readAllBytes(left))), target);

        String trouble = plan.carryOut(plan.actions().getFirst()).orElse("");

        assertEquals(isSent ? wanted : present, Files.readString(guest));
        assertTrue(isSent ? trouble.isEmpty() : trouble.contains("on that node"), trouble);
    }

    @ParameterizedTest
    @CsvSource({
        "400 Parameter verification failed., vzdump: j~\tschedule daily~\tvmid 103~, true",
        "400 Parameter verification failed., vzdump: j~\tschedule daily~\tvmid 103~~vzdump: k~, true",
        "400 Parameter verification failed., vzdump: j~\tschedule weekly~\tvmid 103~, false",
        "400 Parameter verification failed., , false",
        "create job failed: 400 Job is invalid., vzdump: j~\tschedule daily~\tvmid 103~, true",
        "400 Job is invalid., vzdump: j~\tschedule daily~\tvmid 103~~vzdump: k~, false",
        "got lock request timeout, vzdump: j~\tschedule daily~\tvmid 103~, false"
    })
    void shouldWriteWhatTheApiCannotCreateOrElseTakeAllBack(
            String rejection, String earlier, boolean isWritten) throws IOException {
        RestorationTarget target =
                targetWith(
                        "[ $1 = get ] && echo '{\"status\":\"stopped\"}' && exit; echo '"
                                + rejection
                                + "'; exit 2");
        plan = planOf(guestWithJob("j"), target);
        if (earlier != null) {
            plan.returningTo(
                    Map.of("jobs.cfg", Optional.of(Names.toBytes(earlier.replace('~', '\n')))));
        }
        List<RestorationPlan.Action> done = new ArrayList<>();

        String trouble = plan.carryOut(plan.actions(), done::add).orElse("");

        assertEquals(isWritten, Files.exists(guest));
        assertEquals(isWritten, Files.exists(directory.resolve("tree/jobs.cfg")));
        assertEquals(isWritten ? 2 : 0, done.size());
        assertTrue(
                isWritten ? trouble.isEmpty() : trouble.endsWith("to 1 file were rolled back"),
                trouble);
    }

    @Test
    void shouldNotTakeBackAFileThatSomebodyElseHasWrittenMeanwhile() throws IOException {
        plan = planOf(guestWithJob("j"), targetWith("echo 'cores: 8' >'" + guest + "'; exit 2"));
        List<RestorationPlan.Action> done = new ArrayList<>();

        String trouble = plan.carryOut(plan.actions(), done::add).orElseThrow();

        assertEquals("cores: 8\n", Files.readString(guest));
        assertEquals(List.of(GUEST), done.stream().map(RestorationPlan.Action::path).toList());
        assertTrue(
                trouble.contains(
                        "vm 103 could not be rolled back (another program has changed the file in the meantime"),
                trouble);
    }

    @Test
    void shouldTakeBackAnAcceptedRequestThroughTheApiAndKeepOtherEdits() throws IOException {
        Files.writeString(guest, "cores: 4\n");
        Files.writeString(guest.resolveSibling("104.conf"), "cores: 4\n");
        RestorationTarget target =
                targetWith(
                        """
                        case "$*" in
                        */104/*) echo 'name: other' >>'%1$s'; exit 2 ;;
                        *--cores=*) sed -i "s/^cores: .*/cores: ${3#*=}/" '%1$s' ;;
                        esac
                        """
                                .formatted(guest));
        byte[] wanted = Names.toBytes("cores: 2\n");
        plan =
                planOf(
                        new TreeMap<>(Map.of(GUEST, wanted, GUEST.replace("103", "104"), wanted)),
                        target);

        String trouble = plan.carryOut(plan.actions(), _ -> {}).orElseThrow();

        assertEquals("cores: 4\nname: other\n", Files.readString(guest));
        assertTrue(trouble.endsWith("to 1 file were rolled back"), trouble);
    }

    @ParameterizedTest
    @CsvSource({"1a, false", "a1b2:1, false", "a1, true"})
    void shouldPlanNoRequestForAnIdThatTheApiRejects(String id, boolean isSent) throws IOException {
        plan = planOf(guestWithJob(id), targetWith("exit 2"));

        assertEquals(isSent, plan.steps().stream().anyMatch(step -> step.update().isPresent()));
    }

    @Test
    void shouldTakeBackTheSideEffectsOfARequestAndKeepOtherObjects() throws IOException {
        String job = "vzdump: j\n\tschedule %s\n\tpool p1\n";
        String other = "\nvzdump: k\n\tall 1\n";
        Path jobs = Files.writeString(directory.resolve("tree/jobs.cfg"), job.formatted("daily"));
        plan =
                planOf(
                        new TreeMap<>(Map.of("jobs.cfg", Names.toBytes(job.formatted("weekly")))),
                        targetWith(
                                "printf 'vzdump: j\n\tschedule weekly\n%s' >'%s'"
                                        .formatted(other, jobs)));

        String trouble = plan.carryOut(plan.actions(), _ -> {}).orElseThrow();

        assertTrue(trouble.contains("did not set pool of job j"), trouble);
        assertEquals(
                List.of(),
                ObjectFile.changes(
                        "jobs.cfg",
                        Optional.of(Names.toBytes(job.formatted("daily") + other)),
                        Optional.of(Files.readAllBytes(jobs))));
    }

    private static SortedMap<String, byte[]> guestWithJob(String id) {
        return new TreeMap<>(
                Map.of(
                        GUEST,
                        Names.toBytes("cores: 2\n"),
                        "jobs.cfg",
                        Names.toBytes("vzdump: " + id + "\n\tschedule daily\n\tvmid 103\n")));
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
        plan = planOf(files, target);
        return plan.carryOut(plan.actions(), _ -> {});
    }

    private List<String> arguments() throws IOException {
        return Files.readAllLines(directory.resolve("arguments"));
    }

    private static RestorationPlan planOf(SortedMap<String, byte[]> files, RestorationTarget target)
            throws IOException {
        return RestorationPlan.of(files, target, KeepPolicy.ofApply(files.keySet()), false);
    }
}
