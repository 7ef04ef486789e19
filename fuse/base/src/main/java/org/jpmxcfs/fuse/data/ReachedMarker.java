package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;

/**
 * The newest entry that the database has held, as the name of an empty file: {@code
 * .reached/JOURNAL.INDEX}. A backup that is unpacked over the data directory replaces the {@link
 * FingerprintLine} by an older one. Here it adds a file, and removes none.
 */
record ReachedMarker(Path directory) {
    /** Files with other names are ignored. */
    private static final Pattern NAME = Pattern.compile("[-0-9a-f]{36}\\.-?\\d+");

    /** The highest index of this journal; -1 if there is none. */
    long index(UUID journal) {
        String prefix = journal + ".";
        return names().stream()
                .filter(name -> name.matches(Pattern.quote(prefix) + "\\d{1,18}"))
                .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                .max()
                .orElse(-1);
    }

    boolean namesNoOtherJournal(UUID journal) {
        return names().stream().allMatch(name -> name.startsWith(journal + "."));
    }

    /** Whether this entry is marked, and no other one. */
    boolean isOnlyAt(UUID journal, long index) {
        return names().equals(List.of(journal + "." + index));
    }

    /** Replaces all files by the one for this entry. A rename needs no space on the disk. */
    void moveTo(UUID journal, long index) throws IOException {
        // A higher index that returned after a power failure would make the database an older copy.
        boolean isLowered = index(journal) > index;
        Path marker = directory.resolve(journal + "." + index);
        for (String name : names()) {
            Files.move(directory.resolve(name), marker, StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.notExists(directory)) {
            Files.createDirectory(directory, FileTree.OWNER_ONLY);
        }
        if (Files.notExists(marker)) {
            Files.createFile(marker, FileTree.OWNER_FILE);
        }
        if (isLowered) {
            DurableFiles.sync(directory);
        }
    }

    private List<String> names() {
        String[] names = directory.toFile().list();
        return names == null
                ? List.of()
                : Stream.of(names).filter(NAME.asMatchPredicate()).toList();
    }
}
