package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Sequencer;

/**
 * The file that identifies a cluster, or a single node, to Proxmox. The daemon writes it once;
 * clients of the mount only read it, or remove it in local mode. SPEC, section "The cluster's id".
 */
public final class ClusterIdFile {
    public static final String PATH = "cluster-id";

    /** These files are unique to an installation. An older pmxcfs has only the CA certificate. */
    public static final List<String> IDENTIFYING = List.of(PATH, "pve-root-ca.pem");

    private static final Location AT = Location.of(PATH);
    private static final String BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
    private static final int ID_LENGTH = 20;
    private static final Pattern VALID = Pattern.compile("[a-z2-7]{" + ID_LENGTH + "}\n?");

    private ClusterIdFile() {}

    /** Whether a location addresses the file, by name or by inode. */
    public static boolean isAt(Location at, Tree tree) {
        if (at.base() == 0 || !at.path().isEmpty()) {
            return at.equals(AT);
        }
        Attributes entry = tree.get(at.base());
        return entry != null && entry.parent() == 0 && entry.name().equals(PATH);
    }

    /** The id in a tree; empty if the file is missing or invalid. */
    public static Optional<String> read(SharedFiles files) throws IOException {
        return files.readIfFile(PATH)
                .map(Names::ofBytes)
                .filter(VALID.asMatchPredicate())
                .map(String::strip);
    }

    /** Whether the file is missing or invalid. A directory in its place is left alone. */
    public static boolean isDue(Tree tree) {
        Attributes entry = tree.find(AT);
        if (entry != null && entry.isDirectory()) {
            return false;
        }
        Content content = tree.content(AT);
        return content == null || !VALID.matcher(Names.ofBytes(content.toBytes())).matches();
    }

    /**
     * Writes an id if one {@link #isDue}. A retry, or another node with the same seed, writes the
     * same bytes, so the steps may interleave in any order.
     *
     * @param seed gives the random text that determines the id; empty while this node may not write
     */
    public static void ensure(
            Supplier<Tree> tree, Sequencer sequencer, Supplier<Optional<String>> seed)
            throws IOException {
        if (!isDue(tree.get()) || seed.get().isEmpty()) {
            return;
        }
        // Even if it is refused, a node that lags has applied all earlier changes afterwards.
        submit(sequencer, new Mutation.Create(AT));
        Optional<byte[]> id = seed.get().map(ClusterIdFile::contentOf);
        if (id.isEmpty() || !isDue(tree.get())) {
            return;
        }
        submit(sequencer, new Mutation.Write(AT, 0, id.get()));
        if (isDue(tree.get())) { // the invalid content was longer
            submit(sequencer, new Mutation.Truncate(AT, id.get().length));
        }
    }

    private static byte[] contentOf(String seed) {
        byte[] hash = Sha256.of(Names.toBytes(PATH + seed));
        StringBuilder id = new StringBuilder();
        for (int i = 0; i < ID_LENGTH; i++) {
            id.append(BASE32.charAt(Math.floorMod(hash[i], BASE32.length())));
        }
        return Names.toBytes(id + "\n");
    }

    private static void submit(Sequencer sequencer, Mutation mutation) throws IOException {
        Outcome outcome = sequencer.submit(mutation, Processes.self());
        if (!outcome.isDone() && outcome.refusal() != Refusal.EXISTS) {
            throw new IOException("%s cannot be written (%s)".formatted(PATH, outcome.refusal()));
        }
    }
}
