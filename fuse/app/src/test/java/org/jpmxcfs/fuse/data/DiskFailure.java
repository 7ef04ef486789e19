package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jpmxcfs.log.Prerequisites;

/** Errors that strace(1) injects into this thread's system calls on the files of one directory. */
enum DiskFailure {
    /** Of one call. */
    EIO("openat,read,pread64,write,pwrite64,fsync,fdatasync,getdents64,/^(rename|link|unlink)"),
    /** From one call on. */
    ENOSPC("write,pwrite64,fallocate,/^(rename|link|mkdir)"),
    /** From one call on. */
    EMFILE("openat");

    record Call(String name, String path) {}

    private final String callNames;

    DiskFailure(String callNames) {
        this.callNames = callNames;
    }

    /** A container without privileges may forbid ptrace(2). */
    static void requireTracing() {
        Prerequisites.requireSysAdmin();
        Prerequisites.requireProgram("strace", "strace");
    }

    /** Runs work, and returns its calls that can fail in this way. */
    List<Call> callsOf(Runnable work, Path directory) throws IOException {
        return Pattern.compile(
                        "(?m)^(\\w+)\\(.*?(" + Pattern.quote(directory.toString()) + "[^\">]*)")
                .matcher(trace(work, directory, List.of()))
                .results()
                .map(call -> new Call(call.group(1), call.group(2)))
                .toList();
    }

    /** Runs the same work again, and lets one of its calls fail. Returns the failed calls. */
    List<String> inject(Runnable work, Path directory, List<Call> calls, int index)
            throws IOException {
        List<String> options = new ArrayList<>();
        calls.stream().map(call -> "--trace-path=" + call.path()).distinct().forEach(options::add);
        List<String> names = calls.stream().map(Call::name).toList();
        for (String name :
                this == EIO ? List.of(names.get(index)) : names.stream().distinct().toList()) {
            long number = names.stream().limit(index).filter(name::equals).count() + 1;
            options.add(
                    "--inject=%s:error=%s:when=%d%s"
                            .formatted(name, this, number, this == EIO ? "" : "+"));
        }
        return trace(work, directory, options)
                .lines()
                .filter(line -> line.endsWith("(INJECTED)"))
                .toList();
    }

    private String trace(Runnable work, Path directory, List<String> options) throws IOException {
        Path output = directory.resolveSibling("trace");
        Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "strace",
                                "-y",
                                "-s0",
                                "--trace=" + callNames,
                                "--output=" + output,
                                "--attach=" + thread));
        command.addAll(options);
        Process strace = new ProcessBuilder(command).start();
        try (BufferedReader messages = strace.errorReader(StandardCharsets.UTF_8)) {
            try {
                String first = messages.readLine();
                assertTrue(first != null && first.endsWith("attached"), first);
                work.run();
            } finally {
                strace.toHandle().destroy(); // leaves the pipe open for its last message
                strace.onExit().join();
            }
        }
        return Files.readString(output);
    }
}
