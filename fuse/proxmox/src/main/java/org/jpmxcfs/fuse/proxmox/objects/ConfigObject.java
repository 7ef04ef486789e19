package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * An object, or one section of it, with its settings in the order of the file.
 *
 * @param settings values as text, with Proxmox's escapes resolved, each in its {@link ValueForm}
 *     and in the spelling that Proxmox writes. They include secrets.
 */
public record ConfigObject(ObjectKey key, Map<String, String> settings) {
    /** The type in the header of a section, such as {@code nfs} for a storage. */
    public static final String TYPE = "type";

    /** The comment lines of a guest, a node or the datacenter. */
    public static final String DESCRIPTION = "description";

    /**
     * The raw lines of a container, whole and in their order, since a later one can cancel an
     * earlier one. Only the variables of its environment are settings of their own.
     */
    public static final String RAW_LINES = "lxc.*";

    /** The value of a role that also applies below the path of its permission. */
    public static final String PROPAGATED = "propagate";

    public ConfigObject {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    }

    /** The name of a VM, or the host name of a container. */
    public Optional<String> guestName() {
        return setting("name").or(() -> setting("hostname"));
    }

    public Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name));
    }
}
