package org.jpmxcfs.fuse.author;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;

class ServedRequestTest {
    private static final String GUEST = "nodes/n1/qemu-server/100.conf";

    private final ServedRequest request = new ServedRequest();

    @Test
    void shouldNameTheUserForTheAnnouncedGuestOnly() {
        // given
        request.versionsRead();
        // when
        request.announced("alice@pve", "update VM 100: -cores 4");
        // then
        assertEquals("alice@pve", userOf(GUEST));
        assertEquals("alice@pve", userOf(GUEST + ".tmp.4711"));
        assertEquals("", userOf("nodes/n1/qemu-server/1001.conf"));
        assertEquals("", userOf("nodes/n1/qemu-server/100.conf.old"));
        assertEquals("", userOf("storage.cfg"));
        assertEquals("", userOf(null));
    }

    @Test
    void shouldForgetTheUserWhenTheNextRequestBegins() {
        // given
        request.announced("alice@pve", "update VM 100: -cores 4");
        // when
        request.versionsRead();
        // then
        assertEquals("", userOf(GUEST));
    }

    /** The versions are read anew as soon as a lock is taken. */
    @Test
    void shouldKeepTheUserWhenTheWorkUnderALockBegins() {
        // given
        request.announced("bob@pve!ci", "update VM 100: -scsi1 shared:8");
        // when
        request.locked("priv/lock/storage-shared");
        request.unlocked("priv/lock/another");
        request.versionsRead();
        // then
        assertEquals("bob@pve!ci", userOf(GUEST));
    }

    /** A lock that has expired is removed by another process. */
    @Test
    void shouldForgetTheUserThoughALockWasNotGivenBack() {
        // given
        request.announced("bob@pve!ci", "update VM 100: -scsi1 shared:8");
        request.locked("priv/lock/storage-shared");
        request.versionsRead();
        // when
        request.versionsRead();
        // then
        assertEquals("", userOf(GUEST));
    }

    @Test
    void shouldForgetTheUserAfterALockThatWasGivenBackAtOnce() {
        // given
        request.announced("bob@pve!ci", "update VM 100: -scsi1 shared:8");
        request.locked("priv/lock/storage-shared");
        request.unlocked("priv/lock/storage-shared");
        // when
        request.versionsRead();
        // then
        assertEquals("", userOf(GUEST));
    }

    @Test
    void shouldIgnoreLinesThatAreNoAnnouncement() {
        // given
        String[] lines = {
            "starting task UPID:n1:00000001:00000002:00000003:qmstart:100:alice@pve:",
            "end task UPID:n1:00000001:00000002:00000003:qmstart:100:alice@pve: OK",
            "successful auth for user 'alice@pve'",
            "update VM 100x: -cores 4",
            "update VM 0100",
        };
        for (String line : lines) {
            // when
            request.announced("alice@pve", line);
            // then
            assertEquals("", userOf(GUEST), line);
        }
    }

    private String userOf(String path) {
        return request.authorOf(new Author(0, Author.NO_LOGIN, 7, "worker"), () -> path).apiUser();
    }
}
