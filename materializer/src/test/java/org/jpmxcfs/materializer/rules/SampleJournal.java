package org.jpmxcfs.materializer.rules;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * Entries, and the trace of what the tree computes from them. This class also runs with the
 * libraries of earlier releases, so it may use only what was public in them.
 *
 * @param isNearlyFull whether the entries follow a tree just below its limits, or an empty one
 */
public record SampleJournal(boolean isNearlyFull, List<Entry> entries) {
    // Not derived from Limits, so that a changed limit changes outcomes.
    private static final int FILLER_COUNT = 262_130;
    private static final int LARGE_FILLER_COUNT = 127;
    private static final int LARGE_FILLER_BYTES = 1 << 20;

    private static final int STATE_EVERY_ENTRIES = 250;

    /**
     * Arguments: a suffix, and journals. Writes each trace to the journal's name and the suffix.
     */
    public static void main(String[] arguments) throws IOException {
        for (String file : List.of(arguments).subList(1, arguments.length)) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                Files.write(Path.of(file + arguments[0]), read(in).trace());
            }
        }
    }

    static SampleJournal read(InputStream compressed) throws IOException {
        try (InputStream plain = new GZIPInputStream(compressed)) {
            var in = new DataInputStream(new ByteArrayInputStream(plain.readAllBytes()));
            boolean isNearlyFull = in.readBoolean();
            List<Entry> entries = new ArrayList<>();
            while (in.available() > 0) {
                entries.add(EntryCodec.decode(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
            }
            return new SampleJournal(isNearlyFull, entries);
        } catch (MalformedException e) {
            throw new IOException(e);
        }
    }

    public void write(Path file) throws IOException {
        ByteBuffer encoded = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);
        try (var out =
                new DataOutputStream(
                        new BufferedOutputStream(
                                new GZIPOutputStream(Files.newOutputStream(file))))) {
            out.writeBoolean(isNearlyFull);
            for (Entry entry : entries) {
                EntryCodec.encode(entry, encoded.clear());
                out.writeInt(encoded.position());
                out.write(encoded.array(), 0, encoded.position());
            }
        }
    }

    /** The tree before the first entry. */
    static Tree base(boolean isNearlyFull) {
        TreeLoader loader = new TreeLoader();
        if (isNearlyFull) {
            loader.root(FILLER_COUNT, 1, 0);
            for (int inode = 1; inode <= FILLER_COUNT; inode++) {
                int size = inode <= LARGE_FILLER_COUNT ? LARGE_FILLER_BYTES : 0;
                String name = Integer.toString(inode);
                loader.row(new Attributes(inode, 0, inode, 1, 0, NodeType.FILE, name, size));
            }
        }
        byte[] zeros = new byte[isNearlyFull ? LARGE_FILLER_BYTES : 0];
        return loader.load(_ -> zeros, new LockTable(() -> 0), Long.MAX_VALUE);
    }

    List<String> trace() {
        return trace(base(isNearlyFull), tree -> tree);
    }

    /**
     * A line for each entry: index, kind, outcome, version of the tree, and 16 bits of the
     * checksum. Now and then, and at the end, a line describes the whole state.
     *
     * @param afterEntry returns the tree to which the next entry is applied
     */
    List<String> trace(Tree base, UnaryOperator<Tree> afterEntry) {
        List<String> lines = new ArrayList<>();
        Tree tree = base;
        for (Entry entry : entries) {
            Outcome outcome = tree.apply(entry);
            lines.add(
                    String.join(
                            " ",
                            Long.toString(entry.index()),
                            entry.mutation().kind().name(),
                            outcome.isDone() ? "done:" + outcome.count() : outcome.refusal().name(),
                            Long.toString(tree.version()),
                            Long.toHexString(tree.checksum() & 0xFFFF)));
            tree = afterEntry.apply(tree);
            if (!isNearlyFull && entry.index() % STATE_EVERY_ENTRIES == 0) {
                lines.add(state(tree));
            }
        }
        lines.add(state(tree));
        return lines;
    }

    private static String state(Tree tree) {
        CRC32C rows = new CRC32C();
        rows.update(tree.root().toBytes());
        for (Attributes node : tree.entries()) {
            rows.update(node.toBytes());
            if (node.size() > 0) {
                tree.contentOnce(node.inode()).forRange(0, node.size(), rows::update);
            }
        }
        return "%d STATE tree:%x guests:%s log:%d checksum:%x"
                .formatted(
                        tree.appliedIndex(),
                        rows.getValue(),
                        tree.guests().list().stream()
                                .map(guest -> guest.id() + "@" + guest.inode())
                                .collect(Collectors.joining(",")),
                        tree.clusterLog().lastUid(),
                        tree.checksum());
    }
}
