package org.jpmxcfs.fuse.trial;

import static org.jpmxcfs.fuse.files.TrialPaths.DIRECTORY;
import static org.jpmxcfs.fuse.files.TrialPaths.SAVED;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;

/**
 * The files of the newest trial in the tree. Its record has the name of the stage that the trial is
 * in. A rename takes it to the next stage, so all nodes agree on one outcome, also if a trial is
 * confirmed at the moment at which it ends.
 */
public final class TrialFiles {
    private static final String RECORD = "trial-";

    private static final int PART_BYTES = 512 << 10;

    private final SharedFiles files;

    /** For beginning and undoing a trial. If its holder has died, it is free after two minutes. */
    final ClusterLock lock;

    /** How far a trial has come; the order is that in which stages follow each other. */
    public enum Stage {
        PENDING,
        UNDOING,
        UNDONE,
        CONFIRMED;

        String path() {
            return DIRECTORY + '/' + RECORD + name().toLowerCase(Locale.ROOT);
        }

        public boolean isLast() {
            return this == UNDONE || this == CONFIRMED;
        }
    }

    public record Found(Stage stage, Trial trial) {}

    public TrialFiles(SharedFiles files) {
        this.files = files;
        this.lock = ClusterLock.own(files, "the trial", "jpmxcfs-trial");
    }

    static boolean isRecord(String name) {
        return name.startsWith(RECORD);
    }

    /** The newest trial; empty if there never was one. */
    public Optional<Found> find() throws IOException {
        // It can only move on to stages that are looked at later.
        for (Stage stage : Stage.values()) {
            Optional<byte[]> record = files.read(stage.path());
            if (record.isPresent()) {
                return Optional.of(new Found(stage, read(record.get())));
            }
        }
        return Optional.empty();
    }

    private static Trial read(byte[] record) throws IOException {
        Trial trial = StatusJson.read(record, Trial.class);
        if (trial.format() != Trial.FORMAT) {
            throw new UserException(
                    "the trial was begun by another version of jpmxcfs, and needs it to end: run 'jpmxcfs confirm' or 'jpmxcfs try --cancel' on node "
                            + trial.node());
        }
        return trial;
    }

    /** The contents that a trial has saved. */
    SavedFiles saved(Trial trial) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (int part = 0; part < trial.parts(); part++) {
            String path = SAVED + part;
            archive.write(files.read(path).orElseThrow(() -> missing(path)));
        }
        return new SavedFiles(archive.toByteArray());
    }

    private static UserException missing(String path) {
        return new UserException(
                "%s is missing, so the changes cannot be undone; delete %s in the mount to end the trial"
                        .formatted(path, DIRECTORY));
    }

    /** Stores a new trial in the place of the last one. The caller holds the lock. */
    void begin(Trial trial, List<byte[]> saved) throws IOException {
        files.makeDirectoriesAbove(Stage.PENDING.path());
        for (String name : files.list(DIRECTORY)) {
            files.delete(DIRECTORY + '/' + name);
        }
        for (int part = 0; part < saved.size(); part++) {
            files.replace(SAVED + part, saved.get(part));
        }
        files.replace(Stage.PENDING.path(), StatusJson.bytes(trial));
    }

    /** Splits an archive into parts that fit into files of the tree. */
    static List<byte[]> toParts(byte[] archive) {
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < archive.length; from += PART_BYTES) {
            parts.add(
                    Arrays.copyOfRange(archive, from, Math.min(archive.length, from + PART_BYTES)));
        }
        return parts;
    }

    /** Takes the trial to a later stage. Only one of several callers at once gets true. */
    boolean advance(Stage from, Stage to) throws IOException {
        return files.move(from.path(), to.path());
    }

    void update(Found found) throws IOException {
        files.replace(found.stage().path(), StatusJson.bytes(found.trial()));
    }

    /** The files with saved contents. No trial needs them after its last stage. */
    List<String> savedPaths() throws IOException {
        return files.list(DIRECTORY).stream()
                .map(name -> DIRECTORY + '/' + name)
                .filter(TrialPaths::isSaved)
                .toList();
    }

    /** Deletes them. The caller holds the lock. */
    void deleteSaved() throws IOException {
        for (String path : savedPaths()) {
            files.delete(path);
        }
    }
}
