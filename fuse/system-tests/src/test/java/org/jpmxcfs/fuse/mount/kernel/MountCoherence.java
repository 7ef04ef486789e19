package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;

/**
 * The coherence stress on one mount of a tree in memory, which is also changed directly. Clients
 * must see each direct change as soon as the kernel was notified.
 */
final class MountCoherence implements Editor {
    private static final int OTHERS = 0;
    private static final int CLIENTS = 1;

    private final ServedTree served;

    private MountCoherence(ServedTree served) {
        this.served = served;
    }

    /** Runs in its own directory and returns the counts. */
    static Map<String, Long> run(
            Path place, int seconds, long seed, ChangeScope kind, KernelVersion kernel)
            throws Exception {
        Path mount = Files.createDirectories(place.resolve("mnt"));
        Board board = Board.at(place.resolve("board"));
        CoherenceCounts counts = new CoherenceCounts();
        Path notes = Files.createDirectories(place.resolve("notes")); // as the service has them
        try (ServedTree served =
                new ServedTree(
                        kind,
                        Optional.of(notes),
                        kernel,
                        settings -> settings.mount(mount, kernel))) {
            assertFalse(KernelMounting.lacksNotes(notes, kernel));
            MountCoherence others = new MountCoherence(served);
            for (CoherencePlan plan : CoherencePlan.values()) {
                others.require(new Mutation.MakeDirectory(Location.of(plan.directory())));
            }
            ClientProcess clients = new ClientProcess(place, mount, seed, seconds, CLIENTS);
            List<Thread> threads = others.start(board, seed, counts);
            Map<String, Long> seen = clients.await();
            board.end(); // where they could not do so
            for (Thread thread : threads) {
                thread.join();
            }
            counts.addTo(seen);
            return seen;
        }
    }

    private List<Thread> start(Board board, long seed, CoherenceCounts counts) {
        List<Thread> threads = new ArrayList<>();
        for (CoherencePlan plan : CoherencePlan.values()) {
            for (int file = 0; file < CoherencePlan.FILES; file++) {
                if (CoherencePlan.share(file) == OTHERS) {
                    Random random = new Random(seed + 1000 + plan.slot(file));
                    CoherenceWriter writer =
                            new CoherenceWriter(plan, file, this, board, counts.of("changes"));
                    threads.add(new Thread(() -> write(writer, board, random)));
                }
            }
        }
        threads.forEach(Thread::start);
        return threads;
    }

    private static void write(CoherenceWriter writer, Board board, Random random) {
        while (!board.isEnded()) {
            try {
                writer.burst(random);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void overwrite(String path, byte[] text) {
        require(new Mutation.Write(Location.of(path), 0, text));
        served.awaitTold();
    }

    @Override
    public void replace(String path, byte[] text) {
        Location target = Location.of(path);
        Location fresh = Location.of(path.replace("/", "/fresh-"));
        require(new Mutation.Create(fresh));
        require(new Mutation.Write(fresh, 0, text));
        require(new Mutation.Rename(fresh, target));
        served.awaitTold();
    }

    @Override
    public void rename(String from, String to) {
        require(new Mutation.Rename(Location.of(from), Location.of(to)));
        served.awaitTold();
    }

    private void require(Mutation mutation) {
        Outcome outcome = served.change(mutation);
        if (!outcome.isDone()) {
            throw new IllegalStateException(mutation + ": " + outcome);
        }
    }
}
