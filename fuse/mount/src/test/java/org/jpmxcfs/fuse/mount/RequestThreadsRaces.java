package org.jpmxcfs.fuse.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;

/** A request that waits never stops another one, and each one that is received is answered. */
final class RequestThreadsRaces {
    private static final int GONE = -1;
    private static final int QUICK = 1;
    private static final int SLOW = 2; // waits for the answer to a quick one
    private static final int SLOW_IN_BINDING = 3; // the same, without passing its turn
    private static final int SLOW_PER_QUICK = 2;
    private static final int SIGNAL_MILLIS = 20;
    private static final Path MOUNT_POINT = Path.of("/mnt");

    static {
        Libc.threadId(); // starts a thread of jnr-ffi
    }

    private final BlockingQueue<Integer> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> permits = new LinkedBlockingQueue<>(); // for slow ones
    private final BlockingQueue<Integer> answers = new LinkedBlockingQueue<>();

    private final class Device implements RequestThreads.Receiver {
        private final RequestThreads threads;

        Device(RequestThreads threads) {
            this.threads = threads;
        }

        @Override
        public int receive() {
            // No signal would end this wait.
            Integer request =
                    Racers.unchecked(() -> requests.poll(SIGNAL_MILLIS, TimeUnit.MILLISECONDS));
            if (request == null) {
                return 0;
            }
            if (request == GONE) {
                requests.add(GONE); // for the other threads
            }
            return request;
        }

        @Override
        public void answer(int request) {
            if (request == QUICK) {
                permits.addAll(Collections.nCopies(SLOW_PER_QUICK, SLOW));
            } else {
                if (request == SLOW) {
                    threads.passTurn();
                }
                Racers.unchecked(permits::take);
            }
            answers.add(request);
        }

        @Override
        public void close() {}
    }

    /** The first burst starts threads, and the second one needs those that are spare then. */
    private void serve(RequestThreads threads, List<Integer> burst) throws InterruptedException {
        threads.start(0, () -> new Device(threads));

        for (int i = 0; i < 2; i++) {
            requests.addAll(burst);
            for (int left = burst.size(); left > 0; left--) {
                answers.take();
            }
        }
        requests.add(GONE);

        threads.awaitEnd();
        assertTrue(threads.areWithoutMount());
    }

    @Race(schedules = 15)
    void shouldAnswerWhileOthersWait() throws InterruptedException {
        serve(new RequestThreads(MOUNT_POINT, true), List.of(SLOW, SLOW, QUICK));
    }

    @Race(schedules = 10)
    void shouldAnswerWhileOthersWaitInTheBinding() throws InterruptedException {
        int slow = SLOW_IN_BINDING;
        serve(
                RequestThreads.ofWaitingBinding(MOUNT_POINT),
                List.of(slow, slow, slow, slow, QUICK, QUICK));
    }

    @Race(schedules = 20)
    void shouldFinishWithAnAnswerToAllThatItReceived() throws InterruptedException {
        RequestThreads threads = new RequestThreads(MOUNT_POINT, false);
        List<Integer> sent = List.of(QUICK, SLOW, SLOW, QUICK);
        requests.addAll(sent);
        threads.start(0, () -> new Device(threads));
        answers.take();

        assertTrue(threads.finish());

        assertEquals(sent.size() - requests.size(), 1 + answers.size());
    }
}
