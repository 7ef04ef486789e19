package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.mount.virtual.HiddenFile;
import org.jpmxcfs.fuse.mount.virtual.LastText;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * The hidden file {@code .jpmxcfs-check}: the findings in the present tree as JSON. Monitoring asks
 * for them each minute, so they are kept until the tree changes.
 */
public final class FindingsFile implements HiddenFile {
    public static final String NAME = ".jpmxcfs-check";

    private final Supplier<Tree> tree;
    private final String node;
    private final LastText json = new LastText(this::check);

    public FindingsFile(Supplier<Tree> tree, String node) {
        this.node = node;
        this.tree = tree;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public byte[] content() {
        Tree now = tree.get();
        // A tree from another node may have the same version, but its guests are counted on.
        return json.of(now.version(), now.guests().version());
    }

    private byte[] check() {
        Tree now = tree.get();
        long bytes = now.totalBytes() + (long) now.nodeCount() * SharedFiles.FILE_BYTES;
        if (bytes > ConfigCheck.DAEMON_BYTES_MAX) { // spares each call the reading
            return StatusJson.bytes(Findings.of(List.of(ConfigCheck.NOT_CHECKED)));
        }
        try {
            SequencedFiles files = new SequencedFiles(tree, null);
            return StatusJson.bytes(Findings.of(ConfigCheck.of(ConfigCheck.read(files), node)));
        } catch (IOException impossible) { // the tree is in memory
            throw new UncheckedIOException(impossible);
        }
    }
}
