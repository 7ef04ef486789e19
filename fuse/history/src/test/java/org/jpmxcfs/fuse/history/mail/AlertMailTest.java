package org.jpmxcfs.fuse.history.mail;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which mails root gets, and when. Time passes only when a test says so. */
@Tag("slow")
class AlertMailTest {
    private static final String USERS = "user.cfg";
    private static final String KEYS = "priv/authorized_keys";
    private static final String HOST_KEY = "nodes/node1/ssh_known_hosts";
    private static final String GUEST = ClusterStory.vm("node1", 100);

    @TempDir private Path directory;
    @AutoClose private ClusterStory story;
    private AlertMail alerts;
    private Set<ChangeMark> wanted = EnumSet.allOf(ChangeMark.class);
    private long nanos;
    private Instant now = Instant.parse("2024-11-23T12:00:00Z");

    @BeforeEach
    void start() throws IOException {
        story = new ClusterStory(directory.resolve("data"));
        story.makeBase();
        installSendmail("cat >>" + directory.resolve("mails"));
        restart();
    }

    @Test
    void shouldSayAtOnceWhoDidWhatFromWhere() throws IOException {
        story.later(ClusterStory.worker("", "")).save(USERS, "acl:1:/:bob@pve:Administrator:\n");
        story.name(1, story.lastIndex(), "alice@pve", "192.0.2.9");

        pass(2);

        assertEquals(List.of("1 grant"), subjects());
        String line =
                " +\\d+  [a-z]{8}  2024-11-22 15:\\d\\d:\\d\\d  alice@pve from 192.0.2.9 on node1"
                        + "  \\[grant] permission / bob@pve: Administrator granted";
        assertTrue(mails().getFirst().lines().anyMatch(it -> it.matches(line)), mails()::toString);
    }

    @Test
    void shouldFoldFurtherChangesIntoOneMailAMinuteAlsoOverARestart() throws IOException {
        grant(0);
        pass(2);
        for (int i = 1; i <= Subscription.BATCH_CHANGES_MAX + 10; i++) {
            grant(i);
        }

        restart();
        pass(59);
        assertEquals(List.of("1 grant"), subjects());
        assertTrue(alerts.status().pending());
        pass(1);

        assertEquals(List.of("1 grant", "260 grants"), subjects());
        assertTrue(mails().get(1).contains("(260 such changes until "), mails()::toString);
        pass(120);
        assertEquals(2, mails().size());
        assertFalse(alerts.status().pending());
    }

    @Test
    void shouldKeepAnAlertUntilSendmailTakesIt() throws IOException {
        installSendmail("echo queue is full; exit 75");
        grant(1);
        pass(2);
        assertTrue(alerts.status().trouble().endsWith("exit status 75: queue is full"));

        installSendmail("cat >>" + directory.resolve("mails"));
        restart();
        pass(2);
        restart();
        pass(120);

        assertEquals(List.of("1 grant"), subjects());
        assertEquals("", alerts.status().trouble());
    }

    @Test
    void shouldRepeatNoMailIfItsPositionCannotBeStored() throws IOException {
        Files.delete(story.data.alertPosition());
        Files.createDirectories(story.data.alertPosition().resolve("in-the-way"));
        grant(1);

        pass(2);
        assertFalse(alerts.status().trouble().isEmpty());
        pass(120);

        assertEquals(List.of("1 grant"), subjects());
    }

    @Test
    void shouldMailAgainAfterAClockThatWasAhead() throws IOException {
        grant(1);
        pass(2);
        now = now.minusSeconds(3_600);

        grant(2);
        pass(2);

        assertEquals(List.of("1 grant", "1 grant"), subjects());
    }

    @Test
    void shouldMailOnlyTheWantedMarks() throws IOException {
        wanted = Set.of(ChangeMark.PROTECTION);
        restart();
        grant(1);
        story.later(ClusterStory.VIM).save(GUEST, "cores: 1\nprotection: 1\n");
        pass(2);
        assertEquals(List.of(), subjects());

        story.later(ClusterStory.VIM).edit(GUEST, "protection: 1", "protection: 0");
        pass(2);

        assertEquals(List.of("1 weakened protection"), subjects());
    }

    @Test
    void shouldNameNoSecretAndNoFreeText() throws IOException {
        story.save(GUEST, "cipassword: hunter1\ndescription: hunter2\n");
        story.later(ClusterStory.worker("alice@pve", "update VM 100: -cipassword hunter3"))
                .save(GUEST, "args: hunter5\ncipassword: hunter3\ndescription: hunter4\n");
        story.later(ClusterStory.VIM).save("priv/token.cfg", "bob@pve!ci hunter6\n");

        pass(4);

        assertFalse(mails().isEmpty());
        pass(60);
        String all = String.join("", mails());
        assertTrue(all.contains("[secret] vm 100: "), all);
        assertTrue(all.contains("[secret] token bob@pve!ci: "), all);
        assertFalse(all.contains("hunter"), all);
    }

    @Test
    void shouldMailTheTokensAndInvitationsOfThisProgram() throws IOException {
        String tokens = "priv/jpmxcfs/tokens/";
        story.save(tokens + "robot", "{\"secretSha256\":\"hunter1\",\"readOnly\":false}");
        story.later(ClusterStory.VIM).save(tokens + "reader", "{\"readOnly\":true}");
        story.later(ClusterStory.VIM).save("priv/jpmxcfs/invitations/node2", "{}");
        story.later(ClusterStory.VIM).delete(tokens + "robot");
        story.later(ClusterStory.VIM).save("priv/jpmxcfs/daily-mail", "{}");

        pass(2);

        assertEquals(
                List.of(
                        "[grant, secret] web-token robot: created (rights of root)",
                        "[secret] web-token reader: created (read-only)",
                        "[grant, secret] invitation node2: created",
                        "[removal, secret] web-token robot: removed"),
                mails().getFirst()
                        .lines()
                        .filter(line -> line.contains("  ["))
                        .map(line -> line.substring(line.indexOf('[')))
                        .toList());
    }

    @Test
    void shouldMailATokenThatWasCreatedDuringAReboot() throws IOException {
        story.save("datacenter.cfg", "keyboard: de\n");
        story.cutOff().save("priv/jpmxcfs/tokens/robot", "{}").takeOverAfterReboot();

        pass(4);

        assertTrue(
                mails().getFirst().contains("[grant, secret] web-token robot"), mails()::toString);
    }

    @Test
    void shouldMailARebootWithASignOfAChangeThatWasTakenBack() throws IOException {
        story.save("datacenter.cfg", "keyboard: de\n");
        story.cutOff().save("nodes/node1/lrm_status", "{}").takeOverAfterReboot(KEYS);

        pass(4);

        assertTrue(mails().getFirst().contains("or restart: " + KEYS), mails()::toString);
    }

    @Test
    void shouldListTheGrantsThatComeWithANewUser() throws IOException {
        story.save(USERS, "group:admins:::\n");
        story.later(ClusterStory.VIM)
                .save(USERS, "user:eve@pve:1:0::::::\ngroup:admins:eve@pve::\n");

        pass(2);

        assertTrue(
                mails().getFirst().contains("[grant] group admins: users +eve@pve"),
                mails()::toString);
    }

    @Test
    void shouldMailAGapWithWhatItHidButNotTheFirstState() throws IOException {
        story.cutOff().save(USERS, "acl:1:/:ann@pve:Administrator:\n").takeOver();
        pass(4);
        assertEquals(List.of(), subjects());

        story.cutOff().append(USERS, "acl:1:/:eve@pve:Administrator:\n").takeOver();
        pass(4);

        assertEquals(List.of("1 grant, 1 gap"), subjects());
        assertTrue(mails().getFirst().contains("; it changed 1 object"), mails()::toString);
        assertTrue(mails().getFirst().contains("  not recorded "), mails()::toString);
        assertTrue(
                mails().getFirst()
                        .contains("time and author unknown  [grant] permission / eve@pve"),
                mails()::toString);
    }

    @Test
    void shouldSayWhyThereWasAGapAndThatNoSettingDiffers() throws IOException {
        story.cutOff().save(USERS, "acl:1:/:ann@pve:Administrator:\n").takeOver();
        story.save("datacenter.cfg", "keyboard: de\n");

        story.cutOff().save("nodes/node1/lrm_status", "{}").takeOver();
        pass(4);

        assertTrue(subjects().getFirst().endsWith(" (no setting differs)"), subjects()::toString);
        String mail = mails().getFirst();
        assertTrue(mail.matches("(?s).*not recorded .* \\(\\d+ \\w+\\): (copied|loaded) .*"), mail);
        assertFalse(mail.contains("history -p"), mail);
    }

    @Test
    void shouldNotMailWhatProxmoxWritesByItselfDuringAReboot() throws IOException {
        wanted = Set.of(ChangeMark.GRANT); // the first key is a secret
        restart();
        story.save(KEYS, "ssh-rsa AAAA root@node1\n").save(HOST_KEY, "node1 ssh-rsa AAAA");
        story.cutOff()
                .save("nodes/node1/lrm_status", "{}")
                .save("priv/authkey.key", "renewed\n")
                .save("sdn/.running-config", "{\"version\":2}")
                .save(KEYS, "ssh-rsa AAAA root@node1\n")
                .save(HOST_KEY, "node1 ssh-rsa AAAA")
                .save(KEYS + ".tmp.812", "")
                .after(TimeUnit.MINUTES.toMillis(14))
                .takeOverAfterReboot();

        pass(4);

        assertEquals(List.of(), subjects());
    }

    @ParameterizedTest
    @ValueSource(strings = {KEYS, HOST_KEY, "pve-root-ca.pem", "datacenter.cfg"})
    void shouldMailARebootAfterWhichAFileDiffers(String path) throws IOException {
        story.save(path, "keyboard: de\n");
        story.cutOff().save(path, "keyboard: it\n").takeOverAfterReboot();

        pass(4);

        assertTrue(
                mails().getFirst().contains("; 1 file written: " + path + "\n"), mails()::toString);
    }

    @Test
    void shouldMailARebootDuringWhichARoleWasGrantedAndRevoked() throws IOException {
        String users = "user:eve@pve:1:0::::::\n";
        story.save(USERS, users);
        for (int id = 100; id < 120; id++) {
            story.save(ClusterStory.vm("node2", id), "cores: 1\n");
        }
        story.cutOff().append(USERS, "acl:1:/:eve@pve:Administrator:\n").save(USERS, users);
        for (int id = 100; id < 120; id++) { // as by a backup
            story.save(ClusterStory.vm("node2", id), "cores: 1\n");
        }
        story.takeOverAfterReboot();

        pass(4);

        assertEquals(1, subjects().size());
        assertTrue(subjects().getFirst().matches("1 gap of \\d+ s"), subjects()::toString);
        String mail = mails().getFirst();
        assertTrue(mail.contains("; no setting differs; 21 files written: user.cfg, "), mail);
        assertTrue(mail.contains("may have been taken back"), mail);
    }

    @ParameterizedTest
    @ValueSource(longs = {16, 10_080, -16})
    void shouldMailALongAbsenceAlthoughNoSettingWasWritten(long minutes) throws IOException {
        story.save(HOST_KEY, "node1 ssh-rsa AAAA");
        story.cutOff()
                .save(HOST_KEY, "node1 ssh-rsa AAAA")
                .after(TimeUnit.MINUTES.toMillis(minutes))
                .takeOverAfterReboot();

        pass(4);

        assertEquals(1, subjects().size());
        assertTrue(subjects().getFirst().endsWith(" (no setting differs)"), subjects()::toString);
    }

    @Test
    void shouldMailARebootAfterWhichTheNodeFindsItsClusterLate() throws IOException {
        story.save("datacenter.cfg", "keyboard: de\n");
        story.cutOff().save("nodes/node1/lrm_status", "{}").takeOverAfterReboot();
        pass(4);
        assertEquals(List.of(), subjects());

        story.cutOff()
                .save("nodes/node2/lrm_status", "{}")
                .after(TimeUnit.HOURS.toMillis(1))
                .takeOverAfterReboot();
        pass(4);

        assertEquals(1, subjects().size());
    }

    @Test
    void shouldMailTheGapOfARebootIfAFileWithoutSettingsDiffers() throws IOException {
        story.save("hook.sh", "true\n");
        story.cutOff().save("hook.sh", "false\n").takeOverAfterReboot();

        pass(4);

        assertEquals(1, subjects().size());
    }

    @Test
    void shouldNameAFileWithoutSettingsThatDiffersAfterAGap() throws IOException {
        story.save("ceph.conf", "[global]\nauth_client_required = cephx\n");
        story.cutOff().save("ceph.conf", "[global]\nauth_client_required = none\n").takeOver();

        pass(4);

        String mail = mails().getFirst();
        assertTrue(mail.contains("it changed 1 object: file ceph.conf"), mail);
        assertTrue(mail.contains("history -p"), mail);
        assertFalse(mail.contains("no setting differs"), mail);
    }

    @Test
    void shouldNameAGuestWhoseSnapshotDiffersAfterAGap() throws IOException {
        String guest = "nodes/node1/qemu-server/100.conf";
        story.save(guest, "memory: 512\n\n[old]\nmemory: 512\n");
        story.cutOff().save(guest, "memory: 512\n\n[old]\nmemory: 64\n").takeOver();

        pass(4);

        assertTrue(mails().getFirst().contains("it changed 1 object: vm 100"), mails()::toString);
    }

    @Test
    void shouldNotLetARebootHideTheGapBeforeIt() throws IOException {
        story.save("datacenter.cfg", "keyboard: de\n");
        story.cutOff().save("nodes/node1/lrm_status", "{}").takeOver();
        story.cutOff().save("nodes/node1/lrm_status", "{ }").takeOverAfterReboot();

        pass(4);

        assertEquals(1, subjects().size());
    }

    @Test
    void shouldNameWhatDiffersAfterAGapThatSpansTwoMails() throws IOException {
        story.cutOff().save(USERS, "acl:1:/:ann@pve:Administrator:\n").takeOver();
        story.save("datacenter.cfg", "keyboard: de\n");
        story.cutOff().append(USERS, "user:eve@pve:1:0::::::\n").takeOver();
        pass(4);

        story.cutOff().save("nodes/node1/lrm_status", "{}").takeOver();
        pass(60);

        assertEquals(2, mails().size(), mails()::toString);
        String second = mails().get(1);
        assertFalse(second.contains("no setting differs"), second);
        assertTrue(second.contains("it changed 1 object: user eve@pve"), second);
    }

    @Test
    void shouldMailAGapOfTheClusterLogOnceAndNoOtherLine() throws IOException {
        story.add(new LogMessage(3, 1, "node2", "root@pam", "pvedaemon", "an error"));
        pass(2);
        assertEquals(List.of(), subjects());

        story.add(LogLine.gap("node2", "missing here: 3 lines of node2"));
        pass(2);
        restart();
        pass(120);

        assertEquals(List.of("1 gap in the cluster log"), subjects());
        assertTrue(mails().getFirst().contains("'jpmxcfs log'"), mails()::toString);
        assertTrue(
                mails().getFirst().contains(": missing here: 3 lines of node2"), mails()::toString);
    }

    @Test
    void shouldMailThatRetentionDeletedChangesBeforeTheyWereExamined() throws IOException {
        grant(1);
        story.dropHistory();

        pass(2);

        assertEquals(List.of("1 gap"), subjects());
        assertTrue(mails().getFirst().contains("were not examined"), mails()::toString);
    }

    @Test
    void shouldReportAChangeOnWhichTheCodeFailsAsAGap() {
        Optional<String> none = Optional.empty();
        ChangeHead head =
                new ChangeHead(
                        9,
                        Optional.empty(),
                        8,
                        0,
                        0,
                        "0",
                        ClusterStory.VIM,
                        ChangeOrigin.OTHER,
                        none,
                        Optional.empty(),
                        "");
        ChangedFile withoutPath =
                new ChangedFile(none, none, 8, 9, false, Optional.empty(), List.of(), true);
        AlertText text = new AlertText("node1", wanted, ZoneOffset.UTC);

        text.add(new Change(head, List.of(withoutPath), Optional.empty(), List.of()));

        assertEquals("jpmxcfs alert on node1: 1 gap", text.subject());
    }

    private void grant(int guest) throws IOException {
        String line = "acl:1:/vms/%d:bob@pve:PVEVMUser:\n".formatted(100 + guest);
        story.later(ClusterStory.VIM).save(USERS, story.files().getOrDefault(USERS, "") + line);
    }

    private void restart() throws IOException {
        InstantSource clock = () -> now;
        alerts =
                new AlertMail(
                        wanted,
                        new AlertMail.Source(
                                "node1",
                                HistoryService.ofCommand(
                                        story.data, Optional::empty, Optional::empty),
                                story::lastIndex,
                                index -> story.lastIndex() > index,
                                story.lastIndex()),
                        new Subscription(() -> nanos, clock),
                        clock.withZone(ZoneOffset.UTC),
                        new Sendmail(directory.resolve("sendmail")));
    }

    /** Looks before and after some seconds. */
    private void pass(int seconds) {
        alerts.attempt();
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        now = now.plusSeconds(seconds);
        alerts.attempt();
    }

    private void installSendmail(String commands) throws IOException {
        Path program = Files.writeString(directory.resolve("sendmail"), "#!/bin/sh\n" + commands);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> subjects() {
        return mails().stream()
                .map(mail -> mail.lines().findFirst().orElseThrow())
                .map(line -> line.replace("Subject: jpmxcfs alert on node1: ", ""))
                .toList();
    }

    private List<String> mails() {
        try {
            String all = Files.readString(directory.resolve("mails"));
            List<String> parts = List.of(all.split("(?m)^To: root\n", -1));
            return parts.subList(1, parts.size());
        } catch (IOException none) {
            return List.of();
        }
    }
}
