package org.jpmxcfs.fuse.it.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.it.crash.TracedDisk.Crash;

/**
 * Keeps the states that a crash would leave before each traced call, each with the writes that
 * {@code docs/guarantees.md} promises at that moment. Any thread may call it.
 */
final class CrashRecorder implements Tracer.Listener {
    /** Chooses the moments to keep. */
    @FunctionalInterface
    interface Choice {
        boolean includes(String moment, TracedDisk disk) throws IOException;
    }

    private final TracedDisk disk;
    private final Path bootIdFile;
    private final Map<CrashState.Key, CrashState> states = new LinkedHashMap<>();
    private Optional<Choice> choice = Optional.empty(); // present from begin to end
    private Optional<CallFailure> failure = Optional.empty();
    private Map<String, String> acknowledged = Map.of();
    private Map<String, String> synced = Map.of();

    /** The machine reads the id of its boot from {@code bootIdFile}. */
    CrashRecorder(TracedDisk disk, Path bootIdFile) {
        this.disk = disk;
        this.bootIdFile = bootIdFile;
    }

    /** Call it after {@link #restore} or {@link #syncAll}: earlier syncs are not noted. */
    synchronized void begin(Choice moments) {
        choice = Optional.of(moments);
    }

    /** Returns the different states since {@link #begin}, in their order. */
    synchronized List<CrashState> end() {
        choice = Optional.empty();
        List<CrashState> kept = List.copyOf(states.values());
        states.clear();
        return kept;
    }

    @Override
    public synchronized int beforeCall(String call, long inode, String path) throws IOException {
        Optional<CallFailure> due = failure.filter(planned -> planned.hits(call, path));
        if (due.isPresent() && !due.get().isLasting()) {
            failure = Optional.empty();
        }
        Optional<String> name = choice.flatMap(recording -> TracedDisk.nameOf(path));
        if (name.isPresent()) {
            keep(call + " " + name.get());
            if (call.equals("sync") && due.isPresent()) {
                disk.failSync(inode);
            } else if (call.equals("sync")) {
                disk.sync(inode);
            }
        }
        return due.map(CallFailure::errno).orElse(0);
    }

    synchronized void inject(CallFailure planned) {
        failure = Optional.of(planned);
    }

    /** Whether a single failure still waits for its call. */
    synchronized boolean hasPendingFailure() {
        return failure.filter(planned -> !planned.isLasting()).isPresent();
    }

    /** Promises that a file of the tree survives a kill. */
    synchronized void noteWrite(String path, String content) throws IOException {
        Map<String, String> files = new HashMap<>(acknowledged);
        files.put(path, content);
        acknowledged = Map.copyOf(files);
        keep("the next call after an acknowledged write");
    }

    /** Promises that all acknowledged files survive a power failure. */
    synchronized void noteSync() throws IOException {
        synced = acknowledged;
        keep("the next call after an acknowledged sync");
    }

    synchronized void withdrawPromises() {
        acknowledged = Map.of();
        synced = Map.of();
    }

    synchronized Map<String, String> promisedFiles() {
        return acknowledged;
    }

    /** Makes all files durable, also those that the test has changed itself. */
    synchronized void syncAll() throws IOException {
        disk.syncAll();
        noteSync();
    }

    /** What a kill would leave now. */
    synchronized CrashState present(String moment) throws IOException {
        return new CrashState(
                Crash.KILL,
                moment,
                disk.state(),
                Files.readString(bootIdFile),
                acknowledged,
                synced);
    }

    synchronized void restore(CrashState state) throws IOException {
        end(); // that of a failed recovery
        disk.restore(state.disk());
        Files.writeString(bootIdFile, state.bootId());
        acknowledged = state.promised();
        synced = state.syncedFiles();
    }

    /** Empties the disk. */
    synchronized void reset() throws IOException {
        end(); // that of failed steps
        failure = Optional.empty();
        disk.restore(TracedDisk.State.EMPTY);
        changeBootId();
        withdrawPromises();
    }

    synchronized void changeBootId() throws IOException {
        Files.writeString(bootIdFile, UUID.randomUUID().toString());
    }

    private void keep(String moment) throws IOException {
        if (choice.isPresent() && choice.get().includes(moment, disk)) {
            CrashState killed = present(moment);
            for (Crash crash : Crash.values()) {
                CrashState state = crash == Crash.KILL ? killed : killed.withoutPower(crash);
                // The same files must meet the latest promise: that shows a missing sync.
                states.merge(
                        state.key(),
                        state,
                        (first, later) ->
                                first.promised().equals(later.promised()) ? first : later);
            }
        }
    }
}
