/**
 * Proxmox's configuration files: how each kind is written, and where they name nodes, guests and
 * other things. Not here: {@code corosync.conf}, which {@code transport.corosync.conf} reads.
 */
package org.jpmxcfs.fuse.proxmox;
