package org.jpmxcfs.fuse.proxmox;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * Follows the well-formed lines of a {@link SectionFile}, and reports those that Proxmox drops
 * because of their place. For Proxmox a section reaches up to the next empty line.
 */
final class SectionRules {
    /** Proxmox reads these with another parser, for which a line of blanks is empty. */
    private static final Set<String> WITH_BLANK_LINES =
            Set.of("notifications.cfg", "sdn/fabrics.cfg");

    private static final Pattern STORAGE_ID = Pattern.compile("(?i)[a-z][a-z0-9._-]*[a-z0-9]");

    private final String path;
    private final boolean isOfStorages;
    private final Consumer<Diagnostic> diagnostics;
    private final Set<String> ids = new HashSet<>();
    private Set<String> keys = new HashSet<>(); // of the section that is being read
    private boolean isInSection;

    SectionRules(String path, Consumer<Diagnostic> diagnostics) {
        this.path = path;
        this.isOfStorages = path.equals("storage.cfg");
        this.diagnostics = diagnostics;
    }

    void header(int line, String id) {
        if (isInSection) {
            String message =
                    "Proxmox does not see the section " + id + ": put an empty line before it";
            diagnostics.accept(new Diagnostic(line, Diagnostic.Kind.MISSING_EMPTY_LINE, message));
        } else if (isOfStorages && !STORAGE_ID.matcher(id).matches()) {
            diagnostics.accept(
                    Diagnostic.ignored(line, "'" + id + "' is no valid id of a storage"));
        } else if (!ids.add(id)) {
            diagnostics.accept(Diagnostic.definedTwice(line, id));
        }
        isInSection = true;
        keys = new HashSet<>();
    }

    void property(int line, String key) {
        if (!isInSection) {
            diagnostics.accept(
                    Diagnostic.ignored(line, "it is in no section; an empty line ends one"));
        } else if (isOfStorages
                && !keys.add(key)
                && KnownSettings.find(ObjectKind.STORAGE, key).isPresent()) {
            // Other files have lists, and an unknown property may be one.
            diagnostics.accept(Diagnostic.ignored(line, "the section has set " + key + " before"));
        }
    }

    void blank(boolean isEmpty) {
        isInSection &= !isEmpty && !WITH_BLANK_LINES.contains(path);
    }
}
