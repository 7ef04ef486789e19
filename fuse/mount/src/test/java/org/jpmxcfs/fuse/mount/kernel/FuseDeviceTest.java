package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FuseDeviceTest {
    @TempDir private Path directory;

    /** More answers wait for notices, one after the other, than there are slots for their notes. */
    @Test
    void shouldEraseTheNoteOfAChangeWhenItsAnswerIsSent() throws IOException {
        // given
        Path notes = directory.resolve("unanswered");
        UnansweredChanges changes = UnansweredChanges.in(notes);
        try (FuseDevice device =
                new FuseDevice(FuseDevice.open("/dev/null").descriptor(), changes)) {
            for (long request = 2; request < 20_000; request += 2) {
                changes.received(request);
                changes.begins(request);
                changes.answerWaits();

                // when
                ByteBuffer answer = ByteBuffer.allocate(16).order(ByteOrder.nativeOrder());
                device.send(answer.putInt(16).putInt(0).putLong(request).array());
            }
        }

        // then
        assertEquals(Set.of(), UnansweredChanges.in(notes).undecided());
    }

    @Test
    @NeedsRoot
    void shouldNotAdviseRootToBecomeRoot() {
        UserException refusal =
                assertThrows(UserException.class, () -> FuseDevice.open("/dev/no-fuse"));

        assertFalse(refusal.getMessage().contains("root"), refusal::getMessage);
        assertTrue(refusal.getMessage().contains("--device /dev/fuse"), refusal::getMessage);
    }

    /** The next file to be opened would get its number, and could be the journal. */
    @Test
    void shouldNeverWriteIntoAnotherFileAfterItWasClosed() throws IOException {
        // given
        Path next = Files.createFile(directory.resolve("next"));
        NativeBuffer notice = NativeBuffer.allocate(Long.BYTES);
        FuseDevice device = FuseDevice.open("/dev/null");
        device.close();

        // when
        try (FuseDevice other = FuseDevice.open(next.toString())) {
            device.notify(notice, notice.size());

            // then
            assertEquals(0, Files.size(next));
            other.notify(notice, notice.size());
            assertEquals(notice.size(), Files.size(next));
        } finally {
            notice.free();
        }
    }
}
