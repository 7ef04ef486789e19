package org.jpmxcfs.fuse.it.crash;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The directories and regular files below a root, in memory. Nobody changes the maps.
 *
 * @param names by path below the root
 * @param contents by inode; a file without an entry is empty
 */
record DiskImage(SortedMap<String, Inode> names, Map<Long, Content> contents) {
    static final DiskImage EMPTY = new DiskImage(new TreeMap<>(), Map.of());

    record Inode(long number, boolean isDirectory, int mode) {}

    /**
     * What a regular file holds.
     *
     * @param bytes one character for each byte; zeros follow up to the size
     */
    record Content(String bytes, long size, FileTime modified) {
        private static final Content NONE = new Content("", 0, FileTime.fromMillis(0));

        /** Segments and reserves have many megabytes, but only zeros behind a run of this many. */
        private static final int ZEROS_MAX = 64 << 10;

        private static final byte[] ZEROS = new byte[4 << 10];

        static Content of(Path file) throws IOException {
            FileTime modified = Files.getLastModifiedTime(file);
            // The journal's reserve only takes up space, with megabytes of noise.
            return file.endsWith("reserve")
                    ? new Content("", 0, modified)
                    : new Content(usedBytes(file), Files.size(file), modified);
        }

        private static String usedBytes(Path file) throws IOException {
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            int usedSize = 0;
            byte[] block = new byte[ZEROS.length];
            try (InputStream in = Files.newInputStream(file)) {
                for (int count = in.read(block);
                        count > 0 && read.size() - usedSize < ZEROS_MAX;
                        count = in.read(block)) {
                    read.write(block, 0, count);
                    if (!Arrays.equals(block, 0, count, ZEROS, 0, count)) {
                        usedSize = read.size();
                    }
                }
            }
            // Most contents are the same in many images, which share them.
            return read.toString(StandardCharsets.ISO_8859_1).substring(0, usedSize).intern();
        }

        private void writeTo(Path file) throws IOException {
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.write(bytes.getBytes(StandardCharsets.ISO_8859_1));
                out.setLength(size);
            }
            Files.setLastModifiedTime(file, modified);
        }
    }

    /** What a name leads to, without the times and inode numbers in which equal states differ. */
    record Shape(String name, String bytes, long size) {}

    /** Lists some directories of a root, and all that is below them. */
    static SortedMap<String, Inode> list(Path root, List<String> directories) throws IOException {
        SortedMap<String, Inode> names = new TreeMap<>();
        for (String directory : directories) {
            add(root, directory, names);
        }
        return names;
    }

    private static void add(Path root, String name, Map<String, Inode> names) throws IOException {
        Map<String, Object> found =
                Files.readAttributes(
                        root.resolve(name),
                        "unix:ino,mode,isDirectory,isRegularFile",
                        LinkOption.NOFOLLOW_LINKS);
        boolean isDirectory = (Boolean) found.get("isDirectory");
        if (isDirectory || (Boolean) found.get("isRegularFile")) {
            long number = (Long) found.get("ino");
            names.put(name, new Inode(number, isDirectory, (Integer) found.get("mode")));
        }
        if (isDirectory) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(name))) {
                for (Path file : files) {
                    add(root, name + "/" + file.getFileName(), names);
                }
            }
        }
    }

    /**
     * Reads the files of a listing.
     *
     * @throws NoSuchFileException if one was deleted since
     */
    static DiskImage read(Path root, SortedMap<String, Inode> names) throws IOException {
        Map<Long, Content> contents = new HashMap<>();
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            if (!name.getValue().isDirectory) {
                contents.put(name.getValue().number, Content.of(root.resolve(name.getKey())));
            }
        }
        return new DiskImage(names, contents);
    }

    List<Shape> shapes() {
        return names.entrySet().stream()
                .map(name -> shapeOf(name.getKey(), contentOf(name.getValue())))
                .toList();
    }

    private static Shape shapeOf(String name, Content content) {
        return new Shape(name, content.bytes, content.size);
    }

    private Content contentOf(Inode inode) {
        return contents.getOrDefault(inode.number, Content.NONE);
    }

    /** Creates all files below a root. Returns the inode numbers of this image by the new ones. */
    Map<Long, Long> writeTo(Path root) throws IOException {
        Map<Long, Path> written = new HashMap<>();
        Map<Long, Long> numbers = new HashMap<>();
        for (Map.Entry<String, Inode> name : names.entrySet()) {
            Path file = root.resolve(name.getKey());
            Inode inode = name.getValue();
            Path otherName = written.putIfAbsent(inode.number, file);
            if (inode.isDirectory) {
                Files.createDirectories(file);
            } else if (otherName != null) {
                Files.createLink(file, otherName);
            } else {
                contentOf(inode).writeTo(file);
            }
            Files.setAttribute(file, "unix:mode", inode.mode);
            numbers.put((Long) Files.getAttribute(file, "unix:ino"), inode.number);
        }
        return numbers;
    }
}
