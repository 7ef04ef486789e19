package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.log.model.Names;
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
    }

    /** What a daemon finds in place of all else if the tree is too large for it. */
    public static final ConfigFault NOT_CHECKED =
            new ConfigFault(
                    FindingCode.NOT_CHECKED,
                    "the tree",
                    "is too large to be checked in this process; run 'jpmxcfs check'",
                    "",
                    path -> false);

    /** The check has each content twice, and a daemon ends when its heap is used up. */
    static final long DAEMON_BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;

    private ConfigCheck() {}

    /** The files of a tree that are checked; keys, passwords and locks are not read. */
    public static SortedMap<String, byte[]> read(SharedFiles tree) throws IOException {
        return tree.contents(List.of(""), path -> !TreePaths.isSecret(path));
    }

    /** As {@link #read}, for a daemon; empty if its heap is too small for the tree. */
    public static Optional<SortedMap<String, byte[]>> readWithinHeap(SharedFiles tree)
            throws IOException {
        return tree.contents(List.of(""), path -> !TreePaths.isSecret(path), DAEMON_BYTES_MAX);
    }

    /** Checks a tree in a daemon, or finds {@link #NOT_CHECKED}. */
    public static List<ConfigFault> withinHeap(SharedFiles tree, String node) throws IOException {
        return readWithinHeap(tree).map(files -> of(files, node)).orElse(List.of(NOT_CHECKED));
    }

    /** Checks the contents that {@link #read} returns, on the node with this name. */
    public static List<ConfigFault> of(SortedMap<String, byte[]> contents, String node) {
        ConfigFiles files = new ConfigFiles(contents);
        return Stream.of(
                        SyntaxCheck.of(files),
                        new ReferenceCheck(files).faults(),
                        GuestCheck.of(files),
                        HaCheck.of(files),
                        ClusterCheck.of(files, Names.ofText(node)),
                        BackupCheck.of(files))
                .flatMap(List::stream)
                .toList();
    }

    /** What a change of files brings on any node, and was not there before. */
    public static List<ConfigFault> addedBy(
            SortedMap<String, byte[]> before, SortedMap<String, byte[]> after) {
        List<String> known =
                of(before, "").stream()
                        .map(ConfigFault::identity)
                        .collect(Collectors.toCollection(ArrayList::new));
        List<ConfigFault> added = new ArrayList<>();
        for (ConfigFault fault : of(after, "")) {
            if (!known.remove(fault.identity())
                    && fault.code() != FindingCode.GUESTS_OF_OTHER_NODE) {
                added.add(fault);
            }
        }
        return added;
    }

    /** The changes that remove what has no purpose without the missing things. */
    public static List<FileEdit> fixes(SharedFiles tree) throws IOException {
        References.Change change =
                References.Change.without(
                        new ReferenceCheck(new ConfigFiles(read(tree))).missing());
        return References.edits(tree, change, ReferenceCheck::isPermissionOfGuest).stream()
                // Whether a storage or a zone is still wanted, only an administrator knows.
                .filter(edit -> !Reference.DEFINITIONS.containsKey(edit.path()))
                .toList();
    }
}
