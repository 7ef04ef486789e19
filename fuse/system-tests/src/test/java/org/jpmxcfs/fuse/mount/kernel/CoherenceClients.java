package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The clients of the coherence stress at one mount, in a process of their own: they look at files
 * in all ways, and change their share of them.
 */
final class CoherenceClients {
    private static final long CHECKS_MIN = 20_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Board board;
    private final CoherenceCounts counts = new CoherenceCounts();
    private final List<Thread> threads = new ArrayList<>();
    private final Random random;

    private CoherenceClients(Board board, long seed) {
        this.board = board;
        this.random = new Random(seed);
    }

    /** The repeated task of a thread. */
    private interface Task {
        void run(Random random) throws IOException;
    }

    /**
     * Runs on the mount {@code args[0]} with the board {@code args[1]} for {@code args[3]} seconds,
     * and longer if the machine is too slow to check much in that time. Changes share {@code
     * args[4]}. On a member of a cluster, {@code args[5]} is the board of the node whose clients
     * change the other share; another process changes the restored files.
     */
    public static void main(String[] args) throws Exception {
        Path mount = Path.of(args[0]);
        Board board = Board.at(Path.of(args[1]));
        int share = Integer.parseInt(args[4]);
        CoherenceClients clients = new CoherenceClients(board, Long.parseLong(args[2]));
        Board newest = board;
        boolean isMember = args.length > 5;
        if (isMember) {
            newest = Board.at(Path.of(args[5]));
            clients.start(new Messenger(mount, newest, board, share, clients.counts)::tell);
        }
        clients.look(new CoherenceLooks(mount, board, newest, share, clients.counts));
        clients.change(new MountEditor(mount), share, isMember);
        clients.end(Duration.ofSeconds(Long.parseLong(args[3])));
    }

    private void look(CoherenceLooks looks) {
        start(looks::readFresh);
        start(looks::readFresh);
        start(looks::readHeld);
        start(looks::readMapped);
        start(looks::status);
        start(looks::names);
    }

    private void change(Editor editor, int share, boolean isMember) {
        for (CoherencePlan plan : CoherencePlan.values()) {
            for (int file = 0; file < CoherencePlan.FILES; file++) {
                boolean isOthers = isMember && plan == CoherencePlan.RESTORED;
                if (CoherencePlan.share(file) == share && !isOthers) {
                    start(
                            new CoherenceWriter(plan, file, editor, board, counts.of("changes"))
                                    ::burst);
                }
            }
        }
    }

    private void end(Duration time) throws InterruptedException {
        long begin = System.nanoTime();
        while (!board.isEnded()
                && (System.nanoTime() - begin < time.toNanos()
                        || counts.of("checks").sum() < CHECKS_MIN
                        || !isAllChanged())) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        board.end();
        for (Thread thread : threads) {
            thread.join();
        }
        counts.print();
    }

    private boolean isAllChanged() {
        for (CoherencePlan plan : CoherencePlan.values()) {
            for (int file = 0; file < CoherencePlan.FILES; file++) {
                if (!CoherencePlan.isWholeRound(board.published(plan.slot(file)))) {
                    return false;
                }
            }
        }
        return true;
    }

    private void start(Task task) {
        Random own = new Random(random.nextLong());
        Thread thread =
                new Thread(() -> {
                    while (!board.isEnded()) {
                        try {
                            task.run(own);
                        } catch (IOException e) {
                            counts.add("lost", e.toString());
                        }
                    }
                });
        thread.start();
        threads.add(thread);
    }
}
