package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Member;

/**
 * The coherence stress on a cluster of three nodes. At the mounts of two of them, clients read all
 * files and change their share. They must see each change of the other node once they have heard of
 * it. Meanwhile, files are restored on both.
 */
final class ClusterCoherence implements AutoCloseable {
    private static final int MEMBERS = 3;

    private final Path place;
    private final Cluster cluster;
    private final CoherenceCounts counts = new CoherenceCounts();
    private final List<Board> boards = new ArrayList<>();
    private final List<Thread> restorers = new ArrayList<>();

    private ClusterCoherence(Path place) throws IOException {
        this.place = place;
        for (int share = 0; share < CoherencePlan.SHARES; share++) {
            boards.add(Board.at(Files.createDirectory(place(share)).resolve("board")));
        }
        cluster =
                Cluster.ofServices(
                        ClusterCoherence.class, MEMBERS, Cluster.SMALL, "--binding=kernel");
    }

    /** Runs with its own files in an empty directory and returns the counts. */
    static Map<String, Long> run(Path place, int seconds, long seed) throws Exception {
        try (ClusterCoherence stress = new ClusterCoherence(place)) {
            stress.makeDirectories();
            return stress.run(seconds, seed);
        }
    }

    @Override
    public void close() throws IOException {
        boards.forEach(Board::end);
        cluster.close();
    }

    private void makeDirectories() {
        Member first = member(0);
        Cluster.patiently(() -> Files.createDirectories(first.path("priv/lock")));
        for (CoherencePlan plan : CoherencePlan.values()) {
            Cluster.patiently(() -> Files.createDirectory(first.path(plan.directory())));
        }
        // Another node has all that came before a change through it that is done.
        Cluster.patiently(() -> Files.createDirectory(member(1).path("begun")));
    }

    private Map<String, Long> run(int seconds, long seed) throws Exception {
        List<ClientProcess> clients = new ArrayList<>();
        for (int share = 0; share < CoherencePlan.SHARES; share++) {
            Path mount = member(share).path("");
            Path others = place(1 - share).resolve("board");
            clients.add(
                    new ClientProcess(place(share), mount, seed + share, seconds, share, others));
            startRestorer(share);
        }
        Map<String, Long> seen = clients.get(0).await();
        clients.get(1).await().forEach((what, count) -> seen.merge(what, count, Long::sum));
        for (Thread restorer : restorers) {
            restorer.join();
        }
        counts.addTo(seen);
        return seen;
    }

    private void startRestorer(int share) {
        RestoringEditor editor = new RestoringEditor(member(share).daemon(), counts.of("restores"));
        List<CoherenceWriter> writers = new ArrayList<>();
        for (int file = 0; file < CoherencePlan.FILES; file++) {
            if (CoherencePlan.share(file) == share) {
                writers.add(
                        new CoherenceWriter(
                                CoherencePlan.RESTORED,
                                file,
                                editor,
                                boards.get(share),
                                counts.of("changes")));
            }
        }
        Thread restorer = new Thread(() -> restore(writers, boards.get(share)));
        restorers.add(restorer);
        restorer.start();
    }

    private void restore(List<CoherenceWriter> writers, Board board) {
        while (!board.isEnded()) {
            for (CoherenceWriter writer : writers) {
                try {
                    writer.step();
                } catch (IOException e) {
                    counts.add("lost", e.toString());
                }
            }
        }
    }

    private Path place(int share) {
        return place.resolve("node" + (share + 1));
    }

    private Member member(int share) {
        return cluster.members().get(share);
    }
}
