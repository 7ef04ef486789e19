package org.jpmxcfs.fuse.it.crash;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.it.ObservedMachine;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.Prerequisites;

/** Starts processes whose system calls on files wait for a listener, with {@code tracer.c}. */
final class Tracer {
    private static final String SOURCE = "src/test/resources/tracer.c";

    /** The calls that wait. */
    enum Calls {
        ALL("none"),
        /** Most calls are writes, so this is much faster. */
        EXCEPT_WRITES("write");

        private final String ignoredName;

        Calls(String ignoredName) {
            this.ignoredName = ignoredName;
        }
    }

    /** Called on one thread for each traced process. */
    @FunctionalInterface
    interface Listener {
        /**
         * Returns 0 to let the call proceed, or the errno with which it fails.
         *
         * @param call its name in {@code tracer.c}, such as {@code write} or {@code sync}
         * @param inode of its open file; 0 for a call on a name
         * @param path of its file on the machine; an open file may have another name by now
         */
        int beforeCall(String call, long inode, String path) throws IOException;
    }

    private final Path program;
    private final ObservedMachine machine;
    private final Listener listener;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    /** Compiles the tracer into a directory. */
    Tracer(Path directory, ObservedMachine machine, Listener listener) {
        Prerequisites.requireProgram("cc", "gcc");
        this.program = directory.resolve("tracer");
        this.machine = machine;
        this.listener = listener;
        CommandRun.of("cc", "-O", "-Wall", "-Werror", "-o", program.toString(), SOURCE)
                .requireSuccess();
    }

    /** Starts a command on the machine. Its output is appended to a file. */
    Process start(Calls held, List<String> command, Path log) throws IOException {
        List<String> traced =
                new ArrayList<>(machine.command(program.toString(), held.ignoredName));
        traced.addAll(command);
        Process process =
                new ProcessBuilder(traced)
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        Thread thread = new Thread(() -> serve(process), "tracer");
        thread.setDaemon(true);
        thread.start();
        return process;
    }

    /** Fails the test if the listener has thrown anything. */
    void requireNoFailure() {
        if (failure.get() != null) {
            throw new AssertionError("a traced call was not recorded", failure.get());
        }
    }

    private void serve(Process process) {
        try (BufferedReader calls = process.inputReader();
                OutputStream answers = process.getOutputStream()) {
            for (String line = calls.readLine(); line != null; line = calls.readLine()) {
                answers.write(notifyListener(line));
                answers.flush();
            }
        } catch (IOException closed) {
            // Java closes the pipes when the process ends.
        }
    }

    private int notifyListener(String line) {
        try {
            String[] fields = line.split(" ", 3);
            return listener.beforeCall(fields[0], Long.parseLong(fields[1]), fields[2]);
        } catch (IOException | RuntimeException | AssertionError e) {
            failure.compareAndSet(null, e);
            return 0;
        }
    }
}
