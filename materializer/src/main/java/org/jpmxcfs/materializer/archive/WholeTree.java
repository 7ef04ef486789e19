package org.jpmxcfs.materializer.archive;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * A file with the tree after one entry of an archive, including all contents.
 *
 * <p>It is compressed by gzip, whose checksum shows damage. It holds a {@link Transfer.Row} for the
 * root and for each node, each stored as a length followed by an encoded entry. A length of 0 ends
 * the file.
 *
 * @param record the number of the archive's record that holds the entry
 * @param index the index of that entry
 */
public record WholeTree(Path file, long record, long index) {
    private static final Pattern NAME = Pattern.compile("(\\d{18})-(\\d{1,18})\\.tree\\.gz");

    /** Names the tree for a record and its entry in a directory. The file need not exist. */
    public static WholeTree at(Path directory, long record, long index) {
        return new WholeTree(
                directory.resolve("%018d-%d.tree.gz".formatted(record, index)), record, index);
    }

    /** The trees of a directory, oldest first; none if it is missing. */
    public static List<WholeTree> listIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted()
                    .map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name ->
                            at(
                                    directory,
                                    Long.parseLong(name.group(1)),
                                    Long.parseLong(name.group(2))))
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    public long diskBytes() {
        return file.toFile().length();
    }

    /** Stores the root of a tree and the given nodes, and replaces the file atomically. */
    public void write(Tree tree, List<Attributes> nodes) throws IOException {
        Encoder encoder = new Encoder();
        encoder.add(entryOf(tree.root(), tree));
        for (Attributes node : nodes) {
            encoder.add(entryOf(node, tree));
        }
        encoder.store();
    }

    private Entry entryOf(Attributes node, Tree tree) {
        byte[] content = node.isDirectory() ? new byte[0] : tree.content(node.inode()).toBytes();
        Transfer.Row row =
                new Transfer.Row(
                        node.inode(),
                        node.parent(),
                        node.version(),
                        node.writer(),
                        node.mtime(),
                        node.isDirectory(),
                        node.name(),
                        content);
        return new Entry(index, 0, 0, 0, 0, row);
    }

    /** Replaces rows, as a redaction does. The file stays as it is if none changes. */
    public void edit(UnaryOperator<Entry> edit) throws IOException {
        Encoder encoder = new Encoder();
        boolean[] isChanged = {false};
        read(entry -> {
            Entry edited = edit.apply(entry);
            isChanged[0] |= !edited.equals(entry);
            encoder.add(edited);
        });
        if (isChanged[0]) {
            encoder.store();
        }
    }

    /** Reads the whole file, and fails if it is damaged. */
    public void verify() throws IOException {
        read(_ -> {});
    }

    /** Whether the file is certainly damaged. Fails if it only cannot be read at present. */
    public boolean isDamaged() throws IOException {
        try {
            return SystemError.unlessBadBlock(
                            file,
                            () -> {
                                verify();
                                return this;
                            })
                    .isEmpty();
        } catch (ZipException | EOFException _) {
            return true;
        } catch (IOException e) {
            if (e.getCause() instanceof MalformedException) {
                return true;
            }
            throw e;
        }
    }

    /** Reads the tree into memory. */
    public Tree load() throws IOException {
        TreeLoader loader = new TreeLoader().applied(index, Tree.UNKNOWN_CHECKSUM);
        Map<Long, byte[]> contents = new HashMap<>();
        read(entry -> {
            if (entry.mutation() instanceof Transfer.Row row) {
                add(row, loader);
                contents.put(row.inode(), row.data());
            }
        });
        return loader.load(contents::get, new LockTable(() -> 0), 0);
    }

    private static void add(Transfer.Row row, TreeLoader loader) {
        if (row.inode() == 0) {
            loader.root(row.version(), row.writer(), row.mtime());
            return;
        }
        loader.row(
                new Attributes(
                        row.inode(),
                        row.parent(),
                        row.version(),
                        row.writer(),
                        row.mtime(),
                        row.directory() ? NodeType.DIRECTORY : NodeType.FILE,
                        row.name(),
                        row.data().length));
    }

    @FunctionalInterface
    private interface Receiver {
        void accept(Entry entry) throws IOException;
    }

    private void read(Receiver receiver) throws IOException {
        try (InputStream stored = Files.newInputStream(file);
                DataInputStream in =
                        new DataInputStream(new BufferedInputStream(new GZIPInputStream(stored)))) {
            for (int length = in.readInt(); length != 0; length = in.readInt()) {
                if (length < 0 || length > Limits.ENTRY_BYTES_MAX) {
                    throw new MalformedException("a row has " + length + " bytes");
                }
                receiver.accept(EntryCodec.decode(ByteBuffer.wrap(in.readNBytes(length))));
            }
            if (in.read() >= 0) { // this read also compares the checksum
                throw new MalformedException("bytes follow the last row");
            }
        } catch (MalformedException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
    }

    /**
     * Compresses rows in memory, so that the file is untouched until {@link #store} replaces it.
     */
    private final class Encoder {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes));
        private final ByteBuffer frame = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);

        Encoder() throws IOException {}

        void add(Entry entry) throws IOException {
            EntryCodec.encode(entry, frame.clear());
            out.writeInt(frame.position());
            out.write(frame.array(), 0, frame.position());
        }

        void store() throws IOException {
            out.writeInt(0);
            out.close();
            DurableFiles.replace(file, bytes.toByteArray(), FileTree.OWNER_FILE);
        }
    }
}
