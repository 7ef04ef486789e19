/**
 * The users of Proxmox's API behind changes and actions, from its logs, and how authors are
 * printed.
 */
package org.jpmxcfs.fuse.proxmox.author;
