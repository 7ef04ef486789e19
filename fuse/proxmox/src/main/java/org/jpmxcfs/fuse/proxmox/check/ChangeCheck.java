package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Finds what changes of files would do to the faults of a tree, on any node. It reads only the
 * files that can matter to them. One plan asks several times, so each file is read once, and each
 * version of a guest is parsed once. One thread.
 */
public final class ChangeCheck {
    private final SharedFiles tree;
    private final Map<String, Optional<byte[]>> contents = new HashMap<>();
    private final Map<String, List<String>> listings = new HashMap<>();
    private final Map<GuestVersion, GuestFacts> guests = new HashMap<>();

    private record GuestVersion(GuestPath path, ByteBuffer content) {}

    /**
     * Faults that an undo would leave.
     *
     * @param check has the present versions of the files that matter to them
     */
    public record Lasting(List<ConfigFault> faults, IncrementalCheck check) {}

    public ChangeCheck(SharedFiles tree) {
        this.tree = tree;
    }

    /** The content of a file in the tree, as it was first seen. The caller must not change it. */
    public Optional<byte[]> present(String path) throws IOException {
        if (!contents.containsKey(path)) {
            contents.put(path, tree.readIfFile(path));
        }
        return contents.get(path);
    }

    /** The files in a directory and below it, as they were first seen. */
    List<String> filesBelow(String directory) throws IOException {
        if (!listings.containsKey(directory)) {
            listings.put(directory, IncrementalCheck.filesBelow(tree, directory));
        }
        return listings.get(directory);
    }

    GuestFacts factsOf(GuestPath guest, byte[] content) {
        return guests.computeIfAbsent(
                new GuestVersion(guest, ByteBuffer.wrap(content)),
                _ -> GuestFacts.of(guest, content));
    }

    /**
     * The faults that changes of files would bring.
     *
     * @param changes the new contents by path; empty for a file that is deleted
     */
    public List<ConfigFault> addedBy(Map<String, Optional<byte[]>> changes) throws IOException {
        Map<String, Optional<byte[]>> checked = withoutSecrets(changes);
        IncrementalCheck check = PartialTree.load(this, checked);
        List<ConfigFault> before = check.faults();
        checked.forEach(check::update);
        return ConfigCheck.added(before, check.faults());
    }

    /**
     * The present faults, other than hints, that planned versions of some files would leave, and
     * that earlier versions would not.
     */
    public Lasting lastingDespite(
            Map<String, Optional<byte[]>> planned, Map<String, Optional<byte[]>> earlier)
            throws IOException {
        Map<String, Optional<byte[]>> checked = withoutSecrets(planned);
        IncrementalCheck now = PartialTree.load(this, checked);
        List<ConfigFault> faults = new ArrayList<>(now.faults());
        faults.removeIf(fault -> fault.finding().hint());
        if (!faults.isEmpty()) {
            IncrementalCheck changed = new IncrementalCheck(now);
            checked.forEach(changed::update);
            Set<String> left = identities(changed);
            earlier.forEach(changed::update);
            Set<String> older = identities(changed);
            faults.removeIf(it -> !left.contains(it.identity()) || older.contains(it.identity()));
        }
        return new Lasting(faults, now);
    }

    private static Map<String, Optional<byte[]>> withoutSecrets(
            Map<String, Optional<byte[]>> files) {
        Map<String, Optional<byte[]>> others = new HashMap<>(files);
        others.keySet().removeIf(TreePaths::isSecret);
        return others;
    }

    private static Set<String> identities(IncrementalCheck check) {
        return check.faults().stream().map(ConfigFault::identity).collect(Collectors.toSet());
    }
}
