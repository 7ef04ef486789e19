/** Finds the changes that brought the findings of {@code fuse.proxmox.check}. */
package org.jpmxcfs.fuse.history.findings;
