package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An object, or one section of it, with its settings in the order of the file.
 *
 * @param settings values as text, with Proxmox's escapes resolved, and each in its {@link
 *     ValueForm}. They include secrets.
 */
public record ConfigObject(ObjectKey key, Map<String, String> settings) {
    /** The type in the header of a section, such as {@code nfs} for a storage. */
    public static final String TYPE = "type";

    /** The comment lines of a guest, a node or the datacenter. */
    public static final String DESCRIPTION = "description";

    public ConfigObject {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    }

    public Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name));
    }
}
