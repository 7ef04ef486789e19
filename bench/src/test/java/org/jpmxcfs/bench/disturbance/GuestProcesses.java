package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.testing.Checkout;

/** The processes of {@code guests.c} that make a load. */
final class GuestProcesses {
    static final Path PROGRAM = Checkout.FUSE.resolveSibling("bench/target/guests");

    private final List<Process> guests = new ArrayList<>();

    /** Runs the program as the end of the command line {@code wrapper}, until it has begun. */
    void start(List<String> wrapper, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.add(PROGRAM.toString());
        command.addAll(List.of(arguments));
        Process guest =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        guests.add(guest);
        if (guest.getInputStream().read() < 0) {
            throw new IOException("the load '" + arguments[0] + "' did not begin");
        }
    }

    /** Fails if a guest has not lasted until now. */
    void kill() throws IOException {
        boolean hasLasted = guests.stream().allMatch(Process::isAlive);
        guests.forEach(Process::destroyForcibly);
        if (!hasLasted) {
            throw new IOException("a guest has ended early; 'dmesg' says if it was killed");
        }
    }

    void awaitEnd() {
        guests.forEach(guest -> guest.onExit().join());
        guests.clear();
    }
}
