package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** A passphrase, which is never an argument: other users see those. */
public final class PassphraseOption {
    private static final String VARIABLE = "JPMXCFS_PASSPHRASE";

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "File whose first line is the passphrase (default: the variable "
                            + VARIABLE
                            + "; without it, you are asked).")
    private Path file;

    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** The passphrase of the file, otherwise that of the environment. */
    public Optional<char[]> given() throws IOException {
        Optional<char[]> given = givenToOpen();
        requireText(given);
        return given;
    }

    /** Like {@link #given}, but also with zero bytes, which an existing backup may have. */
    Optional<char[]> givenToOpen() throws IOException {
        if (file == null) {
            return Optional.ofNullable(System.getenv(VARIABLE))
                    .filter(text -> !text.isEmpty())
                    .map(String::toCharArray);
        }
        String line = SavedText.unchecked(file).lines().findFirst().orElse("");
        if (line.isEmpty()) {
            throw new UserException(file + ": the first line is empty; write the passphrase there");
        }
        return Optional.of(line.toCharArray());
    }

    /** Refuses a result of {@link #givenToOpen} that comes from a file in UTF-16. */
    void requireText(Optional<char[]> given) throws UserException {
        if (file != null && given.isPresent()) {
            SavedText.requireNoZeros(file, new String(given.get()));
        }
    }

    /** Asks for a passphrase, a new one twice; empty if there is no terminal. */
    public static Optional<char[]> ask(boolean isNew) throws UserException {
        Optional<char[]> first = Keyboard.readSecret("Passphrase: ");
        if (first.isEmpty()) {
            return first;
        }
        if (first.get().length == 0) {
            throw new UserException("the passphrase is empty: nothing was done");
        }
        if (isNew && !Arrays.equals(first.get(), Keyboard.readSecret("Once more: ").orElse(null))) {
            throw new UserException("the two passphrases differ: nothing was done");
        }
        return first;
    }
}
