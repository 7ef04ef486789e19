package org.jpmxcfs.fuse.proxmox.check;

import org.jpmxcfs.fuse.proxmox.References.Named;

/**
 * A name in a file, of something that may not exist.
 *
 * @param part the id of its section, or {@code line N}
 * @param isPermission whether it is the guest in the path of a permission
 */
record Mention(Named named, String part, boolean isPermission) {}
