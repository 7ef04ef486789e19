package org.jpmxcfs.fuse.cli.commands.history;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.FileDifference;

/** The differences that one run of {@code diff} or {@code history --patch} prints. */
public final class PatchText {
    private final boolean withSecrets;
    private boolean hasHidden;

    public PatchText(boolean withSecrets) {
        this.withSecrets = withSecrets;
    }

    /** The lines of a difference in the format of {@code diff -u}. */
    public List<String> linesOf(FileDifference file) {
        if (withSecrets) {
            return file.unified();
        }
        if (file.isSecret()) {
            hasHidden = true;
            return List.of(
                    Printable.path(file.pathAfter())
                            + " differs (secret; --with-private shows it)");
        }
        List<String> lines = file.masked().unified();
        hasHidden = hasHidden || !lines.equals(file.unified());
        return lines;
    }

    /** The warning for standard error, if any of the lines so far hide a secret. */
    public Optional<String> warning() {
        return hasHidden
                ? Optional.of(
                        "secrets are hidden, so do not apply this as a patch; --with-private shows them")
                : Optional.empty();
    }
}
