package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Random;

/**
 * Tells the clients of one cluster member which changes the clients of another member have
 * completed. A client whose change through its own mount is confirmed sees everything before it on
 * any node, so this makes such a change in between.
 */
final class Messenger {
    private final Path mount;
    private final Board from;
    private final Board to;
    private final int share;
    private final CoherenceCounts counts;

    /**
     * Makes changes through {@code mount}.
     *
     * @param from completed changes of the other node
     * @param to what clients of this mount must see
     * @param share that these clients change themselves
     */
    Messenger(Path mount, Board from, Board to, int share, CoherenceCounts counts) {
        this.mount = mount;
        this.from = from;
        this.to = to;
        this.share = share;
        this.counts = counts;
    }

    /** Carries all news over, once. */
    void tell(Random random) throws IOException {
        long[] done = new long[CoherencePlan.values().length * CoherencePlan.FILES];
        for (int slot = 0; slot < done.length; slot++) {
            done[slot] = from.published(slot);
        }
        if (!isChangeDone(random.nextBoolean())) {
            return;
        }
        for (int slot = 0; slot < done.length; slot++) {
            boolean isOthers = CoherencePlan.share(slot) != share; // as FILES is a multiple of it
            if (isOthers && done[slot] > to.published(slot)) {
                to.publish(slot, done[slot]);
                counts.of("news of others").increment();
            }
        }
        CoherenceWriter.rest(random);
    }

    private boolean isChangeDone(boolean isLock) throws IOException {
        Path lock = mount.resolve("priv/lock/share-" + share);
        try {
            MountEditor.answered(() -> {
                if (isLock) {
                    Files.createDirectory(lock);
                } else {
                    Files.write(mount.resolve("told-" + share), new byte[1]);
                }
            });
            return true;
        } catch (AccessDeniedException | InterruptedIOException notKnownToBeDone) {
            return false;
        } catch (FileAlreadyExistsException doneAfterAll) {
            return false;
        } finally {
            free(lock);
        }
    }

    private static void free(Path lock) throws IOException {
        try {
            MountEditor.answered(() -> Files.deleteIfExists(lock));
        } catch (AccessDeniedException | InterruptedIOException | NoSuchFileException again) {
            // The next one finds it there, and frees it.
        }
    }
}
