package org.jpmxcfs.bench.ha;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One call of an {@link HaRecording}.
 *
 * @param millis since the start of the recording
 * @param node the number of the caller's node, from 1
 * @param refusal how pmxcfs refused the call
 */
public record RecordedCall(
        long millis, int node, Caller caller, Action action, Optional<Refusal> refusal) {
    /** The process that calls. */
    public enum Caller {
        /** Creates the tree with which the recording begins. */
        SETUP,
        /** The manager, or one that waits for the manager's lock. */
        CRM,
        /** A node's agent, with its workers. */
        LRM,
        /** A command, such as {@code ha-manager} or {@code qm}. */
        TOOL
    }

    /** The errors that occur in normal operation. */
    public enum Refusal {
        EEXIST(FileAlreadyExistsException.class),
        EACCES(AccessDeniedException.class),
        ENOENT(NoSuchFileException.class);

        private final Class<? extends IOException> exception;

        Refusal(Class<? extends IOException> exception) {
            this.exception = exception;
        }
    }

    /** What is called, on a path below the mount. */
    public sealed interface Action {
        String path();

        void apply(Path mount) throws IOException;
    }

    public record Stat(String path) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.readAttributes(
                    mount.resolve(path), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        }
    }

    public record MakeDirectory(String path) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.createDirectory(mount.resolve(path));
        }
    }

    public record RemoveDirectory(String path) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.delete(mount.resolve(path));
        }
    }

    /** Sets the time of a lock to the present. After that, a daemon updates its watchdog. */
    public record Renew(String path) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.setLastModifiedTime(mount.resolve(path), FileTime.from(Instant.now()));
        }
    }

    /** Sets the time of a lock to 0, which asks to remove it if it has expired. */
    public record Unlock(String path) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.setLastModifiedTime(mount.resolve(path), FileTime.fromMillis(0));
        }
    }

    /** Writes a temporary file and renames it. The content is the time, padded to the size. */
    public record Save(String path, int size) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            String text = "{\"timestamp\":" + Instant.now().getEpochSecond() + "}";
            String content = (text + " ".repeat(size)).substring(0, size);
            Path temporary = mount.resolve(path + ".tmp." + ProcessHandle.current().pid());
            Files.writeString(temporary, content, StandardCharsets.US_ASCII);
            Files.move(temporary, mount.resolve(path), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Gives a guest to another node. */
    public record Move(String path, String target) implements Action {
        @Override
        public void apply(Path mount) throws IOException {
            Files.move(mount.resolve(path), mount.resolve(target), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Reads a line such as {@code 120 node1 crm mkdir priv/lock EEXIST}. */
    static RecordedCall parse(String line) {
        String[] words = line.split(" ", -1);
        String path = words[4];
        Action action =
                switch (words[3]) {
                    case "stat" -> new Stat(path);
                    case "mkdir" -> new MakeDirectory(path);
                    case "rmdir" -> new RemoveDirectory(path);
                    case "renew" -> new Renew(path);
                    case "unlock" -> new Unlock(path);
                    case "save" -> new Save(path, Integer.parseInt(words[5]));
                    case "move" -> new Move(path, words[5]);
                    default -> throw new IllegalArgumentException("unknown call: " + line);
                };
        return new RecordedCall(
                Long.parseLong(words[0]),
                Integer.parseInt(words[1].substring("node".length())),
                Caller.valueOf(words[2].toUpperCase(Locale.ROOT)),
                action,
                Optional.of(words[words.length - 1])
                        .filter(last -> last.matches("E[A-Z]+"))
                        .map(Refusal::valueOf));
    }

    /** Whether the call changed the tree. */
    public boolean isChange() {
        return refusal.isEmpty() && !(action instanceof Stat);
    }

    /**
     * Makes the call.
     *
     * @throws IOException unless it ends as it was recorded
     */
    public void replay(Path mount) throws IOException {
        try {
            action.apply(mount);
        } catch (IOException e) {
            if (refusal.isPresent() && refusal.get().exception.isInstance(e)) {
                return;
            }
            throw e;
        }
        if (refusal.isPresent()) {
            throw new IOException(action + " succeeded, but pmxcfs answered " + refusal.get());
        }
    }
}
