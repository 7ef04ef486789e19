/**
 * Finds what is wrong in Proxmox's configuration: what Proxmox drops when it reads a file, dangling
 * references, duplicates, and guests that HA cannot move. It sees only the contents of files.
 */
package org.jpmxcfs.fuse.proxmox.check;
