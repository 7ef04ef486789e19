package org.jpmxcfs.fuse.it.crash;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.it.crash.TracedDisk.Crash;

/**
 * What one crash leaves.
 *
 * @param moment the call before which it happens, with its file
 * @param promised the files of the tree that must have survived, with their contents
 * @param syncedFiles those of them that must also survive a further power failure
 */
record CrashState(
        Crash crash,
        String moment,
        TracedDisk.State disk,
        String bootId,
        Map<String, String> promised,
        Map<String, String> syncedFiles) {

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{8}-[0-9a-f-]{27}|[0-9]+");

    /** Two states with the same key are the same to the next process. */
    record Key(boolean isSameBoot, List<DiskImage.Shape> files) {}

    Key key() {
        return new Key(crash == Crash.KILL, disk.visible().shapes());
    }

    /** The state after a power failure at the moment of this kill. */
    CrashState withoutPower(Crash failure) {
        String nextBootId = UUID.randomUUID().toString();
        return new CrashState(
                failure, moment, disk.after(failure), nextBootId, syncedFiles, syncedFiles);
    }

    /** A text without the dates, indexes and ids in which names of files differ between runs. */
    static String withoutNumbers(String text) {
        return NUMBER.matcher(text).replaceAll("");
    }

    @Override
    public String toString() {
        return crash + " before " + moment;
    }
}
