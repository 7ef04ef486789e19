package org.jpmxcfs.fuse.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("short")
@Timeout(60)
class HiddenFilesIT {
    private static final byte[] LONG = new byte[10 << 20];
    private static final byte[] COMMAND = "flush\n".getBytes();

    private final CountDownLatch isAsked = new CountDownLatch(2);
    private final CountDownLatch isReady = new CountDownLatch(1);

    private final HiddenFiles.Source source =
            new HiddenFiles.Source() {
                @Override
                public byte[] read(String name) {
                    if (name.equals("slow")) {
                        isAsked.countDown();
                        await(isReady);
                    }
                    return name.equals("none") ? null : LONG;
                }

                @Override
                public boolean write(String name, byte[] bytes, int pid) {
                    return name.equals("status")
                            && pid == ProcessHandle.current().pid()
                            && new String(bytes).equals("flush\n");
                }
            };

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldAnswerACommandWhileOthersWaitOrAreKilled(@TempDir Path mountPoint) throws Exception {
        HiddenFiles files = HiddenFiles.serve(mountPoint, source);
        try (files) {
            // given
            FutureTask<byte[]> waiting =
                    new FutureTask<>(() -> HiddenFiles.read(mountPoint, "slow"));
            FutureTask<byte[]> killed =
                    new FutureTask<>(() -> HiddenFiles.read(mountPoint, "slow"));
            new Thread(waiting).start();
            new Thread(killed).start();
            isAsked.await();
            killed.cancel(true); // closes its connection

            // when
            byte[] answer = HiddenFiles.read(mountPoint, "long");
            HiddenFiles.write(mountPoint, "status", COMMAND);

            // then
            assertArrayEquals(LONG, answer);
            assertFalse(waiting.isDone());
            assertThrows(NoSuchFileException.class, () -> HiddenFiles.read(mountPoint, "none"));
            assertThrows(IOException.class, () -> HiddenFiles.write(mountPoint, "none", COMMAND));
            isReady.countDown();
            assertArrayEquals(LONG, waiting.get());
            assertTrue(HiddenFiles.areApart(mountPoint));
        }
        assertFalse(HiddenFiles.areApart(mountPoint));
    }
}
