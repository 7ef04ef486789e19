package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jpmxcfs.fuse.archive.ArchiveFiles;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;

/** Everything that can be read in the directory of a journal, as one text. */
final class StoredTexts {
    /** Chronicle extends a segment far beyond its records. */
    private static final int FILE_BYTES_MAX = 4 << 20;

    private StoredTexts() {}

    static String in(Path directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                if (Files.isRegularFile(path)) {
                    all.append(ofFile(path));
                } else if (path.equals(directory)
                        || path.equals(new ArchiveFiles(directory).records())) {
                    addEntries(path, all); // delta coding hides texts from a search
                }
            }
        }
        return all.toString();
    }

    static String ofFile(Path file) throws IOException {
        String name = file.getFileName().toString();
        try (InputStream stored = Files.newInputStream(file);
                InputStream in =
                        name.endsWith(".gz")
                                ? new GZIPInputStream(stored)
                                : name.endsWith(".state")
                                        ? new InflaterInputStream(stored)
                                        : stored) {
            return new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1)
                    .replace("\0", "");
        }
    }

    private static void addEntries(Path directory, StringBuilder all) throws IOException {
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory);
                JournalReader reader = journal.snapshot().reader(journal.firstIndex())) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                all.append(entry)
                        .append(
                                new String(
                                        RemovedContent.contentOf(entry),
                                        StandardCharsets.ISO_8859_1));
            }
        }
    }
}
