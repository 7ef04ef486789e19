package org.jpmxcfs.fuse.it.crash;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;

/**
 * The traced processes of a machine: the installed program, and a {@link ProgramHost}. All write
 * their messages to one log.
 */
final class TracedPrograms implements AutoCloseable {
    private static final Pattern ANSWER = Pattern.compile(ProgramHost.ANSWER + "(\\d+)\n");

    private final Tracer tracer;
    private final Path log;
    private final RandomAccessFile requests;
    private final List<Process> started = new ArrayList<>();
    private final Process host;

    /** Keeps its files in a directory. */
    TracedPrograms(Tracer tracer, Path directory, Path observedDatabase) throws IOException {
        this.tracer = tracer;
        log = Files.writeString(directory.resolve("log"), "");
        Path fifo = directory.resolve("requests");
        Files.deleteIfExists(fifo);
        CommandRun.of("mkfifo", fifo.toString()).requireSuccess();
        requests = new RandomAccessFile(fifo.toFile(), "rw"); // this mode waits for no reader
        host = start(Tracer.Calls.EXCEPT_WRITES, ProgramHost.command(fifo, observedDatabase));
    }

    /** The position in the log at which the next message begins. */
    long logPosition() throws IOException {
        return Files.size(log);
    }

    String messagesSince(long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            byte[] bytes = new byte[Math.toIntExact(file.length() - position)];
            file.seek(position);
            file.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /** Lets the host carry out a request. The result has all messages as its standard error. */
    CommandRun ask(String request, List<String> words) throws IOException {
        long position = logPosition();
        String line = request + "\t" + String.join("\t", words) + "\n";
        requests.write(line.getBytes(StandardCharsets.UTF_8));
        awaitMessage(host, position, ANSWER);
        String messages = messagesSince(position);
        Matcher answer = ANSWER.matcher(messages);
        assertTrue(answer.find(), messages);
        return new CommandRun(Integer.parseInt(answer.group(1)), "", messages);
    }

    /** Runs a command of the installed program. The result is as that of {@link #ask}. */
    CommandRun run(List<String> words) throws IOException, InterruptedException {
        long position = logPosition();
        int status = start(Tracer.Calls.ALL, launcher(List.of(), words)).waitFor();
        return new CommandRun(status, "", messagesSince(position));
    }

    /**
     * Starts a daemon of the installed program, and waits until it is ready.
     *
     * @param wrapper the words in front of the launcher
     */
    Process serve(List<String> wrapper, List<String> words) throws IOException {
        long position = logPosition();
        Process daemon = start(Tracer.Calls.ALL, launcher(wrapper, words));
        awaitMessage(daemon, position, Pattern.compile("jpmxcfs: (mounted on|observing) "));
        return daemon;
    }

    private Process start(Tracer.Calls held, List<String> command) throws IOException {
        Process process = tracer.start(held, command, log);
        started.add(process);
        return process;
    }

    private static List<String> launcher(List<String> wrapper, List<String> words) {
        List<String> command = new ArrayList<>(wrapper);
        command.add(Daemon.launcher().toString());
        command.addAll(words);
        return command;
    }

    private void awaitMessage(Process process, long position, Pattern message) throws IOException {
        Until.holds(
                "the message '" + message + "' in " + log,
                () -> !process.isAlive() || message.matcher(messagesSince(position)).find());
        assertTrue(process.isAlive(), "the process has ended:\n" + messagesSince(position));
    }

    static void kill(Process process) {
        List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
        all.add(0, process.toHandle());
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(Workplace::awaitEnd);
    }

    @Override
    public void close() throws IOException {
        started.forEach(TracedPrograms::kill);
        requests.close();
    }
}
