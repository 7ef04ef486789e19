package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.author.Upid;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction.GuestRequest;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction.Login;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction.Result;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction.Task;
import org.junit.jupiter.api.Test;

class LoggedActionTest {
    private static final String STOP = upid("qmstop", "100");

    private static String upid(String type, String id) {
        return "UPID:node2:00001F40:0012D687:6B35A001:%s:%s:bob@pve!ci:".formatted(type, id);
    }

    private static LoggedAction parse(String text) {
        return LoggedAction.parse("root@pam", text).orElseThrow();
    }

    private static Result resultOf(String status) {
        return ((Task) parse("end task " + STOP + status)).result();
    }

    private static List<Long> guestsOf(String type, String id) {
        return parse("starting task " + upid(type, id)).guests();
    }

    @Test
    void theStartOfATaskHasTheFieldsOfItsUpid() {
        Upid upid = new Upid(STOP, "node2", 8000, 1234567, "qmstop", "100", "bob@pve!ci");

        assertEquals(new Task(upid, Result.STARTED), parse("starting task " + STOP));
    }

    @Test
    void theEndOfATaskHasItsResult() {
        assertEquals(Result.OK, resultOf(" OK"));
        assertEquals(Result.WARNING, resultOf(" WARNINGS: 2"));
        assertEquals(Result.ERROR, resultOf(" command 'a:b:c' failed: exit code 1"));
        assertEquals(Result.UNKNOWN, resultOf(" unexpected status"));
        assertEquals(Result.UNKNOWN, resultOf(" <****>"));
        assertEquals(Result.UNKNOWN, resultOf(""));
    }

    @Test
    void theIdOfATaskNamesNoneOneOrTwoGuests() {
        assertEquals(List.of(100L), guestsOf("hastop", "100"));
        assertEquals(List.of(111L), guestsOf("imgdel", "111@nas"));
        assertEquals(List.of(101L, 100L), guestsOf("qmmove", "101-scsi1>100-scsi2"));
        assertEquals(List.of(), guestsOf("vzdump", ""));
        assertEquals(List.of(), guestsOf("imgdel", "nas-100"));
        assertEquals(List.of(), guestsOf("cephcreatepool", "100"));
    }

    @Test
    void aLoginNamesTheUserInItsText() {
        assertEquals(new Login("alice@pve"), parse("successful auth for user 'alice@pve'"));
        assertEquals(
                new Login("o'neil@sso"), parse("successful openid auth for user 'o'neil@sso'"));
    }

    @Test
    void aRequestAboutAGuestNamesTheUserOfItsLine() {
        assertEquals(new GuestRequest("update", 100, "root@pam"), parse("update VM 100: -cores 4"));
        assertEquals(
                new GuestRequest("rollback snapshot", 111, "root@pam"),
                parse("rollback snapshot LXC 111: before"));
    }

    @Test
    void notesThatQuoteATaskAreNoTask() {
        assertEquals("update", parse("update VM 7: -description starting task " + STOP).type());
    }

    @Test
    void otherAndDamagedLinesAreNoActions() {
        for (String text :
                List.of(
                        "",
                        "starting cluster log",
                        "starting task UPID:node2:00001F40:0012D687:6B35A001:qmstop:a/b:bob@pve:",
                        "starting task UPID:node2:00001F40:<****>",
                        "starting task " + STOP.replace("00001F40", "FFFFFFFF"),
                        "update VM 99999999999999999999: -cores 4")) {
            assertEquals(Optional.empty(), LoggedAction.parse("root@pam", text), text);
        }
    }
}
