/**
 * Proxmox's firewall for hosts, as {@code firewall/cluster.fw} and {@code nodes/NAME/host.fw}
 * configure it: whether the members of a cluster reach each other through it. Not here: the
 * firewall itself, which Proxmox's services apply.
 */
package org.jpmxcfs.fuse.cluster.firewall;
