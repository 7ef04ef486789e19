package org.jpmxcfs.fuse.history.mail;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each mail is a new {@link DailyMail}, as after a restart or on another node. */
@Tag("slow")
class DailyMailTest {
    private static final String GUEST = "nodes/node1/qemu-server/103.conf";

    @TempDir private Path directory;
    @AutoClose private StoppedNode node;
    private final Instant firstDue = Instant.now().plus(Duration.ofHours(1));
    private DataDirectory data;
    private MailLedger ledger;
    private boolean isWitness;

    @BeforeEach
    void start() throws IOException {
        data = new DataDirectory(Files.createDirectory(directory.resolve("data")));
        node = StoppedNode.open(data, System.err::println);
        ledger = new MailLedger.InTree(node.files());
        installSendmail("cat >>" + directory.resolve("mails"));
    }

    @Test
    void shouldSendChangesAndNewFindingsOnce() throws IOException {
        // given
        node.files().makeDirectoriesAbove(GUEST);
        write(GUEST, "name: db\nmemory: 512\ncipassword: hunter2\n");
        write("user.cfg", "pool:lost::999::\n");

        // when
        assertEquals("", lookOnDay(0));
        long index = node.tree().appliedIndex();
        lookOnDay(0);
        lookOnDay(1);

        // then
        assertEquals(1, mails().size());
        String mail = mails().getFirst();
        assertTrue(
                mail.matches("(?s)Subject: jpmxcfs on node1: \\d+ changes?, \\d+ new find.*"),
                mail);
        assertTrue(mail.contains("vm 103 db: created on node1"), mail);
        assertTrue(mail.contains("  user.cfg, line 1: names guest 999"), mail);
        assertFalse(mail.contains("hunter2"), mail);
        assertEquals(index, node.tree().appliedIndex(), "an idle cluster writes nothing");
    }

    @Test
    void shouldNotRepeatAMailAfterASwitchBetweenObserverAndService() throws IOException {
        Clock later = Clock.fixed(firstDue.plus(Duration.ofDays(2)), ZoneOffset.UTC);
        MailLedger inTree = ledger;
        MailLedger inFile = new MailLedger.InFile(data.dailyMail());
        write("user.cfg", "pool:lost::999::\n");

        for (int day = 0; day < 2; day++) {
            ledger = new MailLedger.Continued(inFile, inTree, later);
            lookOnDay(day);
            ledger = new MailLedger.Continued(inTree, inFile, later);
            lookOnDay(day);
        }

        assertEquals(1, mails().size(), mails()::toString);
    }

    @Test
    void shouldReportAGapThatLeftNoDifference() throws IOException {
        try (ClusterStory story = new ClusterStory(directory.resolve("observed"))) {
            story.at(firstDue.minus(Duration.ofDays(2))).save("notes.txt", "a\n");
            story.cutOff().save("user.cfg", "b\n").delete("user.cfg").at(Instant.now()).takeOver();
            data = story.data;

            lookOnDay(0);
        }

        assertTrue(mails().getFirst().contains(": 0 changes, 1 gap\n"), mails()::toString);
        assertTrue(mails().getFirst().contains("  not recorded from "), mails()::toString);
    }

    @ParameterizedTest
    @CsvSource({
        // The minutes of the gap, the file that is saved again, and a text of the mail, if there is
        // one.
        "5, nodes/node2/lrm_status,",
        "5, nodes/node1/ssh_known_hosts,",
        "20, nodes/node2/lrm_status, not recorded from",
        "5, storage.cfg, '; 1 file written: storage.cfg'"
    })
    void shouldReportARebootOnlyIfItIsLongOrASettingWasWritten(
            long minutes, String path, String text) throws IOException {
        try (ClusterStory story = new ClusterStory(directory.resolve("observed"))) {
            story.at(firstDue.minus(Duration.ofDays(2))).save(path, "");
            story.at(firstDue.minus(Duration.ofHours(1))).save("nodes/node1/lrm_status", "{}");
            story.cutOff()
                    .save(path, "")
                    .after(Duration.ofMinutes(minutes).toMillis())
                    .takeOverAfterReboot();
            data = story.data;

            lookOnDay(0);
        }

        assertEquals(text == null ? 0 : 1, mails().size(), mails()::toString);
        assertTrue(text == null || mails().getFirst().contains(text), mails()::toString);
    }

    @Test
    void shouldFoldTheRepeatsOfAScriptAndKeepWhatOthersDid() throws IOException {
        try (ClusterStory story = new ClusterStory(directory.resolve("observed"))) {
            story.at(Instant.now().minus(Duration.ofHours(3)))
                    .by(ClusterStory.worker("ci@pve", ""));
            for (int i = 0; i < 1_120; i++) {
                story.after(3_000)
                        .save(ClusterStory.vm("node1", 100 + i % 20), "cores: " + (i + 1) + "\n");
            }
            story.later(ClusterStory.VIM).save(ClusterStory.vm("node1", 100), "cores: 1\n");
            story.later(ClusterStory.worker("ci@pve", ""))
                    .save("user.cfg", "acl:1:/:eve@pve:Administrator:\n");
            data = story.data;

            lookOnDay(0);
        }

        String mail = mails().getFirst();
        assertTrue(mail.contains("ci@pve  vm 100: cores 1 -> 21  (1100 such changes until "), mail);
        assertEquals(20, mail.lines().filter(line -> line.endsWith("created on node1")).count());
        assertTrue(mail.contains("(vim)  vm 100: cores 1101 -> 1\n"), mail);
        assertTrue(mail.contains("Administrator granted"), mail);
    }

    @Test
    void shouldCountWhatExceedsTheLimitAfterAllRepeatsAreFolded() throws IOException {
        try (ClusterStory story = new ClusterStory(directory.resolve("observed"))) {
            story.at(Instant.now().minus(Duration.ofHours(3)));
            for (int i = 0; i < 1_005; i++) {
                story.after(3_000).save("file" + i, "a");
            }
            data = story.data;

            lookOnDay(0);
        }

        assertTrue(mails().getFirst().contains("file file999: created\n  and 5 more\n"));
    }

    @Test
    void shouldShowOnlyHarmlessValues() throws IOException {
        write("datacenter.cfg", "keyboard: de\nlogin: hunter2\n");

        lookOnDay(0);

        assertTrue(
                mails().getFirst().contains("keyboard set to de, login set\n"), mails()::toString);
    }

    @Test
    void shouldNotAdviseAnUndoOnAWitness() throws IOException {
        isWitness = true;
        write("notes.txt", "a\n");

        lookOnDay(0);

        assertTrue(mails().getFirst().contains("undo ID' on a node of Proxmox"), mails()::toString);
    }

    @Test
    void shouldSendNothingIfNothingHappened() throws IOException {
        assertEquals("", lookOnDay(1));
        assertEquals("", lookOnDay(2));

        assertEquals(List.of(), mails());
    }

    @Test
    void shouldNameAFailureAndSendTheChangesLater() throws IOException {
        // given
        write("notes.txt", "a\n");
        Files.delete(directory.resolve("sendmail"));
        assertTrue(lookOnDay(0).contains("sendmail is missing"));
        installSendmail("echo queue is full; exit 75");

        // when
        String trouble = lookOnDay(0);
        installSendmail("cat >>" + directory.resolve("mails"));

        // then
        assertTrue(trouble.endsWith("exit status 75: queue is full"), trouble);
        assertEquals("", lookOnDay(3));
        assertTrue(mails().getFirst().contains("file notes.txt: created"), mails()::toString);
    }

    @Test
    void shouldNeitherRepeatNorLoseAMailAfterAStopWhileItIsSent() throws IOException {
        // given: an observer, and its record at the moment of sending
        Path record = directory.resolve("record");
        ledger = new MailLedger.InFile(record);
        write("notes.txt", "a\n");
        installSendmail("cp %s %1$s.then; cat >>%s".formatted(record, directory.resolve("mails")));
        lookOnDay(0);
        Files.write(record, Files.readAllBytes(directory.resolve("record.then")));

        // when
        lookOnDay(0);
        int sameDay = mails().size();
        lookOnDay(1);

        // then
        assertEquals(1, sameDay);
        assertTrue(mails().get(1).contains("file notes.txt: created"), mails()::toString);
    }

    @Test
    void shouldGoOnAfterAClockThatWasAhead() throws IOException {
        write("notes.txt", "a\n");
        lookOnDay(400);

        lookOnDay(0);

        assertEquals(1, mails().size());
    }

    /** Looks a minute after a mail is due, and returns the trouble. */
    private String lookOnDay(int day) {
        Instant now = firstDue.plus(Duration.ofDays(day)).plusSeconds(60);
        DailyMail mail =
                new DailyMail(
                        LocalTime.ofInstant(firstDue, ZoneOffset.UTC),
                        Clock.fixed(now, ZoneOffset.UTC),
                        new OfNode(),
                        ledger,
                        new Sendmail(directory.resolve("sendmail")));
        mail.attempt();
        return mail.status().trouble();
    }

    private void installSendmail(String commands) throws IOException {
        Path program = Files.writeString(directory.resolve("sendmail"), "#!/bin/sh\n" + commands);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> mails() {
        try {
            List<String> parts =
                    List.of(
                            Files.readString(directory.resolve("mails"))
                                    .split("(?m)^To: root\n", -1));
            return parts.subList(1, parts.size());
        } catch (IOException none) {
            return List.of();
        }
    }

    private void write(String path, String text) throws IOException {
        node.files().replace(path, text.getBytes(StandardCharsets.UTF_8));
    }

    private final class OfNode implements DailyMail.Source {
        @Override
        public String nodeName() {
            return "node1";
        }

        @Override
        public boolean isWitness() {
            return isWitness;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public HistoryService history() {
            return HistoryService.ofCommand(data, Optional::empty, Optional::empty);
        }

        @Override
        public List<ConfigFault> faults() throws IOException {
            return ConfigCheck.of(ConfigCheck.read(node.files()), nodeName());
        }
    }
}
