package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.util.ShellWord;

/**
 * The control groups of one host, with cgroup v1 or v2. Its daemons and guests share one memory
 * limit, only the daemons have a limit for reads, and the guests have one share of the processors.
 */
abstract class HostGroups {
    /** The value that lifts a limit. */
    static final int UNLIMITED = 0;

    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /** Creates the groups; they are removed at the end of the run. */
    static HostGroups create(String name) throws IOException {
        return Files.exists(ROOT.resolve("cgroup.controllers")) ? new V2(name) : new V1(name);
    }

    /** The files to which a daemon writes its process id. */
    abstract List<Path> ofDaemons();

    /** The same for a guest. */
    abstract List<Path> ofGuests();

    abstract void limitMemory(int mib) throws IOException;

    abstract void allowSwap(boolean isAllowed) throws IOException;

    abstract void limitReads(String device, int perSecond) throws IOException;

    /** Limits the reads from each disk. */
    final void limitReads(int perSecond) throws IOException {
        try (DirectoryStream<Path> disks = Files.newDirectoryStream(Path.of("/sys/block"))) {
            for (Path disk : disks) {
                Path number = disk.resolve("dev"); // a hidden path to an NVMe disk has none
                if (Files.exists(number)) {
                    limitReads(Files.readString(number).strip(), perSecond);
                }
            }
        }
    }

    private static Path createGroup(Path group) throws IOException {
        MachineChanges.undoBy("rmdir " + ShellWord.of(group));
        return Files.createDirectory(group);
    }

    private static Path processesOf(Path group) {
        return group.resolve("cgroup.procs");
    }

    private static final class V1 extends HostGroups {
        private final Path memory;
        private final Path disks;
        private final Path processors;

        V1(String name) throws IOException {
            memory = createGroup(ownGroup("memory").resolve(name));
            disks = createGroup(ownGroup("blkio").resolve(name));
            processors = createGroup(ownGroup("cpu").resolve(name));
        }

        private static Path ownGroup(String controller) throws IOException {
            for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
                String[] fields = line.split(":", 3);
                if (List.of(fields[1].split(",", -1)).contains(controller)) {
                    return Path.of(ROOT.toString(), controller, fields[2]);
                }
            }
            throw new IOException("this machine has no cgroup controller " + controller);
        }

        @Override
        List<Path> ofDaemons() {
            return List.of(processesOf(memory), processesOf(disks));
        }

        @Override
        List<Path> ofGuests() {
            return List.of(processesOf(memory), processesOf(processors));
        }

        @Override
        void limitMemory(int mib) throws IOException {
            Files.writeString(
                    memory.resolve("memory.limit_in_bytes"), mib == UNLIMITED ? "-1" : mib + "M");
        }

        @Override
        void allowSwap(boolean isAllowed) throws IOException {
            Files.writeString(memory.resolve("memory.swappiness"), isAllowed ? "60" : "0");
        }

        @Override
        void limitReads(String device, int perSecond) throws IOException {
            Files.writeString(
                    disks.resolve("blkio.throttle.read_iops_device"), device + " " + perSecond);
        }
    }

    private static final class V2 extends HostGroups {
        private static final String ENABLED = "cgroup.subtree_control";

        private final Path host;
        private final Path daemons;
        private final Path guests;

        V2(String name) throws IOException {
            List<String> missing = new ArrayList<>(List.of("memory", "io", "cpu"));
            missing.removeAll(
                    List.of(Files.readString(ROOT.resolve(ENABLED)).strip().split(" ", -1)));
            for (String controller : missing) {
                MachineChanges.undoBy("echo -" + controller + " >" + ROOT.resolve(ENABLED));
                Files.writeString(ROOT.resolve(ENABLED), "+" + controller);
            }
            host = createGroup(ROOT.resolve(name));
            Files.writeString(host.resolve(ENABLED), "+memory +io +cpu");
            daemons = createGroup(host.resolve("daemons"));
            guests = createGroup(host.resolve("guests"));
        }

        @Override
        List<Path> ofDaemons() {
            return List.of(processesOf(daemons));
        }

        @Override
        List<Path> ofGuests() {
            return List.of(processesOf(guests));
        }

        @Override
        void limitMemory(int mib) throws IOException {
            Files.writeString(host.resolve("memory.max"), mib == UNLIMITED ? "max" : mib + "M");
        }

        @Override
        void allowSwap(boolean isAllowed) throws IOException {
            Files.writeString(host.resolve("memory.swap.max"), isAllowed ? "max" : "0");
        }

        @Override
        void limitReads(String device, int perSecond) throws IOException {
            Files.writeString(
                    daemons.resolve("io.max"),
                    device + " riops=" + (perSecond == UNLIMITED ? "max" : perSecond));
        }
    }
}
