package org.jpmxcfs.fuse.history.undo.plan;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.EntryText;
import org.jpmxcfs.log.util.ShellWord;

/** The files that a restore leaves as they are, each with the reason and the way to change it. */
final class KeptPaths {
    private final long index;
    private final SortedMap<String, String> reasons = new TreeMap<>();

    /** For the restore of the state after an entry. */
    KeptPaths(long index) {
        this.index = index;
    }

    SortedMap<String, String> reasons() {
        return reasons;
    }

    void add(String path, String reasonAndRemedy) {
        reasons.put(path, reasonAndRemedy);
    }

    /** Adds a file that the past state has, with another content. */
    void addRestorable(String path, String reason) {
        add(path, "%s; '%s' restores it".formatted(reason, command(path)));
    }

    /** Adds a file that the past state lacks. */
    void addNew(String path, String reason) {
        add(path, withRemoval(path, reason));
    }

    String withRemoval(String path, String reason) {
        return "%s; '%s --exact' removes it".formatted(reason, command(path));
    }

    private String command(String path) {
        return "jpmxcfs restore %s --at=%s".formatted(ShellWord.ofTree(path), EntryText.of(index));
    }
}
