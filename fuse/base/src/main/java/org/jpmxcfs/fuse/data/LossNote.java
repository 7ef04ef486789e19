package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last loss that a recovery has found. {@code health} reports it until its file is deleted. */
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
            return new LossNote(file, Files.readString(file).lines().findFirst());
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
            DurableFiles.replace(data.lossNote(), line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", data.lossNote(), FailureText.of(e));
        }
    }

    /** The loss, with the way to acknowledge it. */
    public Optional<String> warning() {
        return text.filter(loss -> Files.exists(file))
                .map(loss -> "%s; check the configuration, then delete %s".formatted(loss, file));
    }
}
