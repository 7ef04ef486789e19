package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.util.ShellWord;

/**
 * The host of one node, on which guests can run. The node has its own copies of its program and
 * libraries: pages that it shared with the other nodes would never be evicted.
 */
final class BusyHost {
    /** What the guests do. */
    enum Load {
        /** They use more memory than the host has, and it swaps to a slow disk. */
        SWAP,
        /** Their page cache takes all memory of a host that has a slow disk and no swap. */
        CACHE,
        /** The free memory of the whole machine has no huge page. */
        FRAGMENTS,
        /** They keep all processors of the machine busy. */
        PROCESSORS,
        /** All of the above at once. */
        ALL,
        /** A backup fills the queue of a {@link BusyDisk} through the page cache. */
        BACKUP,
        /** A restore fills that queue with direct writes. */
        RESTORE,
        /** A backup, during which one daemon is restarted. */
        RESTART,
        /** A backup, during which one daemon is killed and started again. */
        CRASH,
        /** A pool of ZFS delays each write call, while another node saves many files. */
        THROTTLE;

        boolean isOfDisk() {
            return this == BACKUP || this == RESTORE || this == THROTTLE || replacesDaemon();
        }

        boolean replacesDaemon() {
            return this == RESTART || this == CRASH;
        }

        private boolean includes(Load other) {
            return this == other || this == ALL;
        }
    }

    private static final int HOST_MIB = 900;
    private static final String GUESTS_MIB = "1000";
    private static final int READS_PER_SECOND = 200;
    private static final int FLUSH_MILLIS = 100;

    /** Takes the list of files, the directory for their copies, and a command. */
    private static final String USE_COPIES =
            """
            set -e
            while read -r file; do
                copy=$(mktemp --tmpdir="$1")
                cp --preserve "$file" "$copy"
                mount --bind "$copy" "$file"
            done <"$0"
            sync --file-system "$1"
            shift
            exec "$@"
            """;

    private final DisturbedNode node;
    private final SlowDisks disks;
    private final HostGroups groups;
    private final Path directory;
    private final Path swap;
    private final GuestProcesses guests = new GuestProcesses();
    private boolean hasSwap;

    /** Restarts a running node on such a host. The name must be unique within this run. */
    BusyHost(String name, DisturbedNode node, SlowDisks disks) throws Exception {
        this.node = node;
        this.disks = disks;
        String uniqueName = MachineChanges.runName() + "." + name;
        groups = HostGroups.create(uniqueName);
        directory = GuestProcesses.PROGRAM.resolveSibling(uniqueName); // TMPDIR may be in memory
        swap = directory.resolve("swap");
        MachineChanges.undoBy("rm -r " + ShellWord.of(directory));
        MachineChanges.undoBy("swapoff " + ShellWord.of(swap));
        Path copies = Files.createDirectories(directory.resolve("copies"));
        Path files = Files.write(directory.resolve("files"), programFiles());

        List<String> wrapper = joining(groups.ofDaemons());
        wrapper.addAll(List.of("unshare", "--mount", "--propagation=slave"));
        wrapper.addAll(List.of("sh", "-c", USE_COPIES, files.toString(), copies.toString()));
        node.stop();
        node.startThrough(wrapper);
        node.start();
        for (ProcessHandle process : node.processes()) { // for Corosync, which locks its memory
            for (Path group : groups.ofDaemons()) {
                Files.writeString(group, String.valueOf(process.pid()));
            }
        }
    }

    /** The files outside its data directory that the daemon has mapped, and its jars. */
    private Set<String> programFiles() throws IOException {
        Path process = Path.of("/proc", String.valueOf(node.processes().getFirst().pid()));
        Set<String> files = new TreeSet<>();
        for (String line : Files.readAllLines(process.resolve("maps"))) {
            boolean isWritten = line.contains(" rw-s ");
            if (line.contains("/") && !isWritten) {
                files.add(line.substring(line.indexOf('/')));
            }
        }
        CommandRun.of("find", process + "/fd", "-lname", "*.jar", "-printf", "%l\n")
                .out()
                .lines()
                .forEach(files::add);
        files.removeIf(file ->
                !Files.isRegularFile(Path.of(file))
                        || Path.of(file).startsWith(node.disk().resolve("")));
        return files;
    }

    /** The beginning of a command line that runs the rest in these control groups. */
    private static List<String> joining(List<Path> groups) {
        StringBuilder script = new StringBuilder();
        groups.forEach(group -> script.append("echo $$ >" + ShellWord.of(group) + " && "));
        return new ArrayList<>(List.of("sh", "-c", script + "exec \"$@\"", "sh"));
    }

    /** Returns when the load has begun. */
    void begin(Load load) throws IOException {
        if (load.includes(Load.FRAGMENTS)) {
            startGuest(List.of(), "fragments"); // it needs the memory of the whole machine
        }
        if (load.includes(Load.SWAP) || load.includes(Load.CACHE)) {
            groups.allowSwap(load.includes(Load.SWAP));
            groups.limitMemory(HOST_MIB);
            groups.limitReads(READS_PER_SECOND);
            disks.setFlushMillis(node.number(), FLUSH_MILLIS);
        }
        if (load.includes(Load.SWAP)) {
            addSwap();
            startGuest(groups.ofGuests(), "memory", GUESTS_MIB);
        }
        if (load.includes(Load.CACHE)) {
            startGuest(groups.ofGuests(), "cache", GUESTS_MIB, directory + "/image");
        }
        if (load.includes(Load.PROCESSORS)) {
            startGuest(groups.ofGuests(), "processors");
        }
    }

    /** Ends the load; fails if it has not lasted until now. */
    void end() throws IOException {
        guests.kill();
        guests.awaitEnd();
        groups.limitMemory(HostGroups.UNLIMITED);
        groups.limitReads(HostGroups.UNLIMITED);
        disks.setFlushMillis(node.number(), 0);
        if (hasSwap) {
            CommandRun.of("swapoff", swap.toString()).requireSuccess();
            Files.delete(swap);
            hasSwap = false;
        }
    }

    private void addSwap() {
        String script = "umask 077 && fallocate -l 2G \"$0\" && mkswap \"$0\" && swapon \"$0\"";
        CommandRun.of("sh", "-c", script, swap.toString()).requireSuccess();
        hasSwap = true;
    }

    private void startGuest(List<Path> inGroups, String... arguments) throws IOException {
        guests.start(joining(inGroups), arguments);
    }
}
