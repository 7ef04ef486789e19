/** The users of Proxmox's API behind changes, from pveproxy's log, and how authors are printed. */
package org.jpmxcfs.fuse.proxmox.author;
