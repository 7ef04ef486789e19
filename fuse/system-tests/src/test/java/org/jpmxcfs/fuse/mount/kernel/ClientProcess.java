package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@link CoherenceClients} at one mount, as a process. Its board is the file {@code board}. */
final class ClientProcess {
    private final Process process;
    private final Path out;

    /**
     * Starts them.
     *
     * @param place a directory of their own
     * @param share the files that they change
     * @param others on a member of a cluster the board of the other node; else nothing
     */
    ClientProcess(Path place, Path mount, long seed, int seconds, int share, Path... others)
            throws IOException {
        out = place.resolve("clients.out");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-XX:(TieredStopAtLevel=.|\\+UseSerialGC)"))
                .forEach(command::add); // they make a short run cheaper
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add(CoherenceClients.class.getName());
        command.addAll(List.of(mount.toString(), place.resolve("board").toString()));
        command.addAll(List.of("" + seed, "" + seconds, "" + share));
        for (Path board : others) {
            command.add(board.toString());
        }
        process =
                new ProcessBuilder(command)
                        .redirectOutput(out.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
    }

    /** The counts of the clients, once they have ended. */
    Map<String, Long> await() throws IOException, InterruptedException {
        int status = process.waitFor();
        if (status != 0) {
            throw new IOException("the clients ended with " + status);
        }
        return CoherenceCounts.read(out);
    }
}
