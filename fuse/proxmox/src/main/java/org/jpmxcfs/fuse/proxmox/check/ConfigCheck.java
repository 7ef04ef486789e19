package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallLevel;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.log.model.TreePaths;

/** Runs all checks on the configuration in a tree. */
public final class ConfigCheck {
    /**
     * Something to look at in a file, as people and programs get it.
     *
     * @param hint whether it may be intended
     * @param code that of a {@link FindingCode}; null from an older daemon
     */
    public record Finding(String place, String text, boolean hint, String code) {
        public String line() {
            return (hint ? "hint: " : "") + place + ": " + text;
        }
    }

    /** All findings in a tree, with their JSON form. */
    public record Findings(List<Finding> findings) {
        public static Findings of(List<ConfigFault> faults) {
            return new Findings(faults.stream().map(ConfigFault::finding).toList());
        }

        /** The number of those that are no hints. */
        public long count() {
            return findings.stream().filter(finding -> !finding.hint()).count();
        }
    }

    private ConfigCheck() {}

    /** The files of a tree that are checked; keys, passwords and locks are not read. */
    public static SortedMap<String, byte[]> read(SharedFiles tree) throws IOException {
        return tree.contents(List.of(""), path -> !TreePaths.isSecret(path));
    }

    /** Checks the contents that {@link #read} returns, on the node with this name. */
    public static List<ConfigFault> of(SortedMap<String, byte[]> contents, String node) {
        IncrementalCheck check = new IncrementalCheck(node);
        contents.forEach((path, content) -> check.update(path, Optional.of(content)));
        return check.faults();
    }

    /**
     * Whether Proxmox reads a file as it is written. Its API cannot address what it ignores, and
     * its next save drops that.
     */
    public static boolean isReadWhole(
            String path, byte[] content, Optional<byte[]> clusterFirewall) {
        ConfigFiles files = new ConfigFiles(GuestFacts::of);
        if (FirewallLevel.of(path).isPresent()) {
            files.update(FirewallFile.OF_CLUSTER, clusterFirewall); // has names that the others use
        }
        files.update(path, Optional.of(content));
        return files.isReadWhole(path)
                && files.users().stream().noneMatch(UserFile.Entry::hasExtraFields)
                && SettingsCheck.of(files).isEmpty()
                && new ReferenceCheck(files)
                        .missing().stream()
                                .map(References.Named::target)
                                .noneMatch(it ->
                                        it == Reference.Target.USER || it == Reference.Target.ROLE);
    }

    /** The faults that one whole tree has on any node, and an earlier one has not. */
    public static List<ConfigFault> addedBy(
            SortedMap<String, byte[]> before, SortedMap<String, byte[]> after) {
        return added(of(before, ""), of(after, ""));
    }

    static List<ConfigFault> added(List<ConfigFault> before, List<ConfigFault> after) {
        return ConfigFault.without(after, before.stream().map(ConfigFault::identity).toList())
                .stream()
                .filter(fault -> fault.code() != FindingCode.GUESTS_OF_OTHER_NODE)
                .toList();
    }

    /** The changes that remove what has no purpose without the missing things. */
    public static List<FileEdit> fixes(SharedFiles tree) throws IOException {
        References.Change change =
                References.Change.without(
                        new ReferenceCheck(IncrementalCheck.of(tree, "").files()).missing());
        return References.edits(tree, change, ReferenceCheck::isPermissionOfGuest).stream()
                .filter(edit -> mayBeFixed(edit.path()))
                .toList();
    }

    /**
     * Whether a storage or a zone is still wanted, only an administrator knows. A controller that
     * names a node serves only that node.
     */
    private static boolean mayBeFixed(String path) {
        Reference.Target defined = Reference.DEFINITIONS.get(path);
        return defined == null || defined == Reference.Target.CONTROLLER;
    }
}
