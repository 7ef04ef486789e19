package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What damage has cost, a line each. {@code health} reports the last one until the file is deleted.
 */
public final class LossNote {
    private static final Logger LOG = LoggerFactory.getLogger(LossNote.class);

    private final Path file;

    private LossNote(Path file) {
        this.file = file;
    }

    public static LossNote in(DataDirectory data) {
        return new LossNote(data.lossNote());
    }

    /** Records the loss of a recovery. */
    static void write(DataDirectory data, String loss, Instant now) {
        append(
                data,
                "the recovery of %tF %<tT was incomplete: %s%n"
                        .formatted(now.atZone(ZoneId.systemDefault()), loss));
    }

    /** Records and logs a loss that a running daemon has found; false if it is only logged. */
    public static boolean report(DataDirectory data, String loss, Instant now) {
        LOG.warn(loss);
        return append(
                data,
                "%s (found on %tF %<tT)%n".formatted(loss, now.atZone(ZoneId.systemDefault())));
    }

    /** A failure must not prevent the start. */
    private static boolean append(DataDirectory data, String line) {
        try {
            Files.writeString(
                    data.lossNote(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            DurableFiles.sync(data.lossNote());
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the warning about a loss in {}: {}",
                    data.lossNote(),
                    FailureText.of(e));
            return false;
        }
    }

    /** The loss, with the way to acknowledge it. */
    public Optional<String> warning() {
        return Files.exists(file)
                ? lastLine()
                        .map(loss ->
                                "%s; check the configuration, then delete %s".formatted(loss, file))
                : Optional.empty();
    }

    private Optional<String> lastLine() {
        try {
            return Files.readString(file).lines().reduce((_, later) -> later);
        } catch (IOException unreadable) {
            return Optional.of("the note of a loss cannot be read");
        }
    }
}
