package org.jpmxcfs.fuse.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.transport.ipc.RunningProcess;

/**
 * Directories below fuse/target/it in which tests mount. What an earlier run that was interrupted
 * left mounted or running there is taken away before the directory is used again.
 */
public final class Workplace {
    private static final Path ROOT = Checkout.FUSE.resolve("target/it");
    private static final Path MOUNTS = Path.of("/proc/self/mounts");

    private Workplace() {}

    /**
     * An empty directory. Where nothing can be mounted the test is skipped, but fails in continuous
     * integration.
     */
    public static Path fresh(Class<?> test) throws IOException {
        return fresh(nameOf(test));
    }

    /** The same for a program that needs several directories at once. */
    public static Path fresh(String name) throws IOException {
        Prerequisites.requireFuse();
        Path directory = ROOT.resolve(name);
        clear(directory);
        deleteTree(directory);
        return Files.createDirectories(directory);
    }

    /** Includes the name of the outer class: more than one test has a SecondNode. */
    public static String nameOf(Class<?> test) {
        return test.getName().substring(test.getPackageName().length() + 1).replace('$', '.');
    }

    /** Removes all that is in a directory. */
    public static void empty(Path directory) throws IOException {
        deleteTree(directory);
        Files.createDirectory(directory);
    }

    /** Ends every daemon that works below this directory and takes its mount away. */
    public static void clear(Path directory) throws IOException {
        List<ProcessHandle> daemons =
                ProcessHandle.allProcesses().filter(p -> worksBelow(p, directory)).toList();
        daemons.forEach(ProcessHandle::destroyForcibly);
        for (ProcessHandle daemon : daemons) {
            awaitEnd(daemon);
        }
        for (Path mount : mounts()) {
            if (mount.startsWith(directory)) {
                CommandRun.of("umount", "--lazy", mount.toString());
            }
        }
    }

    /** Where something is mounted now. */
    public static List<Path> mounts() throws IOException {
        // Unlike Files.readString, this accepts the path of another mount that is not UTF-8.
        return new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
                .lines()
                .map(line -> Path.of(line.split(" ")[1].replace("\\040", " ")))
                .toList();
    }

    /** Waits until nothing of a process runs any more. */
    public static void awaitEnd(ProcessHandle process) {
        Until.holds(
                "end of process " + process.pid(), () -> !RunningProcess.isThere(process.pid()));
    }

    private static boolean worksBelow(ProcessHandle process, Path directory) {
        String command = process.info().commandLine().orElse("");
        return command.contains("jpmxcfs.jar") && command.contains(directory + "/");
    }

    private static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
