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
 * What recoveries have lost, a line each. {@code health} reports the last one until the file is
 * deleted.
 */
public final class LossNote {
    private static final Logger LOG = LoggerFactory.getLogger(LossNote.class);

    private final Path file;
    private final Optional<String> text;

    private LossNote(Path file, Optional<String> text) {
        this.file = file;
        this.text = text;
    }

    public static LossNote in(DataDirectory data) {
        Path file = data.lossNote();
        try {
            return new LossNote(
                    file, Files.readString(file).lines().reduce((earlier, later) -> later));
        } catch (IOException none) {
            return new LossNote(file, Optional.empty());
        }
    }

    /** Records a loss. A failure to do so must not prevent the start. */
    static void write(DataDirectory data, String loss, Instant now) {
        String line =
                "the recovery of %tF %<tT was incomplete: %s%n"
                        .formatted(now.atZone(ZoneId.systemDefault()), loss);
        try {
            Files.writeString(
                    data.lossNote(), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            DurableFiles.sync(data.lossNote());
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the warning about the incomplete recovery in {}: {}",
                    data.lossNote(),
                    FailureText.of(e));
        }
    }

    /** The loss, with the way to acknowledge it. */
    public Optional<String> warning() {
        return text.filter(loss -> Files.exists(file))
                .map(loss -> "%s; check the configuration, then delete %s".formatted(loss, file));
    }
}
