package org.jpmxcfs.materializer.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.RequestLedger;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The state of a tree as of one entry, without the contents of its files. The entries after it can
 * be applied to it. The file is deflated, with the checksum of that format.
 */
final class StateFile {
    private static final int FORMAT = 1;

    private final ByteBuffer in; // after the header
    private final long index;
    private final Map<Long, Attributes> rows = new HashMap<>();

    private StateFile(ByteBuffer in, long index) {
        this.in = in;
        this.index = index;
    }

    static byte[] bytesOf(Tree tree, UUID journalId) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PackedNumbers.put(out, FORMAT);
        PackedNumbers.put(out, journalId.getMostSignificantBits());
        PackedNumbers.put(out, journalId.getLeastSignificantBits());
        PackedNumbers.put(out, tree.appliedIndex());
        PackedNumbers.put(out, tree.checksum());
        putRow(out, tree.root());
        List<Attributes> entries = tree.entries();
        PackedNumbers.put(out, entries.size());
        entries.forEach(row -> putRow(out, row));
        List<LogLine> lines = tree.clusterLog().newest(ClusterLog.LINES_MAX);
        PackedNumbers.put(out, lines.size());
        lines.forEach(line -> putLine(out, line));
        List<RequestLedger.Row> ledger = tree.ledger().rows();
        PackedNumbers.put(out, ledger.size());
        for (RequestLedger.Row row : ledger) {
            PackedNumbers.put(out, Integer.toUnsignedLong(row.origin()));
            PackedNumbers.put(out, row.replies().length);
            out.writeBytes(row.replies());
        }
        ByteArrayOutputStream deflated = new ByteArrayOutputStream();
        try (OutputStream deflating = new DeflaterOutputStream(deflated)) {
            out.writeTo(deflating);
        }
        return deflated.toByteArray();
    }

    private static void putRow(ByteArrayOutputStream out, Attributes row) {
        PackedNumbers.put(out, row.inode());
        PackedNumbers.put(out, row.parent());
        PackedNumbers.put(out, row.version());
        PackedNumbers.put(out, Integer.toUnsignedLong(row.writer()));
        PackedNumbers.put(out, row.mtime());
        PackedNumbers.put(out, row.type().code());
        PackedNumbers.put(out, row.size());
        PackedNumbers.put(out, row.name());
    }

    private static void putLine(ByteArrayOutputStream out, LogLine line) {
        PackedNumbers.put(out, line.uid());
        PackedNumbers.put(out, line.index());
        PackedNumbers.put(out, line.timeSeconds());
        PackedNumbers.put(out, line.priority());
        PackedNumbers.put(out, Integer.toUnsignedLong(line.pid()));
        PackedNumbers.put(out, line.node());
        PackedNumbers.put(out, line.user());
        PackedNumbers.put(out, line.tag());
        PackedNumbers.put(out, line.text());
    }

    /** Opens a state file; null if it is of another version or journal. */
    static StateFile open(Path file, UUID journalId) throws IOException {
        ByteBuffer in;
        try (InputStream stored = new InflaterInputStream(Files.newInputStream(file))) {
            in = ByteBuffer.wrap(stored.readAllBytes());
        }
        boolean isOurs =
                PackedNumbers.get(in) == FORMAT
                        && PackedNumbers.get(in) == journalId.getMostSignificantBits()
                        && PackedNumbers.get(in) == journalId.getLeastSignificantBits();
        return isOurs ? new StateFile(in, PackedNumbers.get(in)) : null;
    }

    long index() {
        return index;
    }

    /** Passes the state to a loader. Call it once. */
    void load(TreeLoader loader) {
        loader.applied(index, PackedNumbers.get(in));
        Attributes root = row();
        loader.root(root.version(), root.writer(), root.mtime());
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            Attributes row = row();
            rows.put(row.inode(), row);
            loader.row(row);
        }
        lines().forEach(loader::logLine);
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            int origin = (int) PackedNumbers.get(in);
            byte[] replies = new byte[(int) PackedNumbers.get(in)];
            in.get(replies);
            loader.ledger(new RequestLedger.Row(origin, replies));
        }
    }

    /** The lines of the cluster log, oldest first. Call it once, in place of {@link #load}. */
    List<LogLine> readLog() {
        PackedNumbers.get(in); // the checksum
        row(); // the root
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            row();
        }
        return lines().stream().sorted(Comparator.comparingLong(LogLine::uid)).toList();
    }

    /** The path of a node; null if it does not exist. Requires {@link #load}. */
    String pathOf(long inode) {
        Attributes row = rows.get(inode);
        if (row == null) {
            return null;
        }
        String above = row.parent() == 0 ? null : pathOf(row.parent());
        return above == null ? row.name() : above + '/' + row.name();
    }

    /** The paths of all nodes. Requires {@link #load}. */
    List<String> paths() {
        return rows.keySet().stream().map(this::pathOf).toList();
    }

    /** The attributes of a node; null if it does not exist. Requires {@link #load}. */
    Attributes get(long inode) {
        return rows.get(inode);
    }

    /** Zeros in the size of a file, in place of its content. Requires {@link #load}. */
    byte[] zeros(long inode) {
        return new byte[rows.get(inode).size()];
    }

    private Attributes row() {
        long inode = PackedNumbers.get(in);
        long parent = PackedNumbers.get(in);
        long version = PackedNumbers.get(in);
        int writer = (int) PackedNumbers.get(in);
        long mtime = PackedNumbers.get(in);
        NodeType type = NodeType.ofCode((int) PackedNumbers.get(in));
        int size = (int) PackedNumbers.get(in);
        String name = PackedNumbers.text(in);
        return new Attributes(inode, parent, version, writer, mtime, type, name, size);
    }

    private List<LogLine> lines() {
        List<LogLine> lines = new ArrayList<>();
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            lines.add(
                    new LogLine(
                            PackedNumbers.get(in),
                            PackedNumbers.get(in),
                            PackedNumbers.get(in),
                            (int) PackedNumbers.get(in),
                            (int) PackedNumbers.get(in),
                            PackedNumbers.text(in),
                            PackedNumbers.text(in),
                            PackedNumbers.text(in),
                            PackedNumbers.text(in)));
        }
        return lines;
    }
}
