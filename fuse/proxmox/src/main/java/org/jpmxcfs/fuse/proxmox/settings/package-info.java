/**
 * What is known about Proxmox's settings: the kinds of objects, and one table with a row for each
 * setting. Nothing here does I/O.
 */
package org.jpmxcfs.fuse.proxmox.settings;
