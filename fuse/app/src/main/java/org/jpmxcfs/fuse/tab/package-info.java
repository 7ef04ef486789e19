/**
 * The daemon's side of the History tab in Proxmox's web interface: what each user may see, and the
 * plan of an undo. The Perl and the script are in {@code fuse/src/proxmox-ui}.
 */
package org.jpmxcfs.fuse.tab;
