/**
 * Proxmox's files as objects with settings: guests, storages, users and so on. {@link
 * org.jpmxcfs.fuse.proxmox.objects.ObjectFile} reads, compares and edits them. Nothing here does
 * I/O.
 */
package org.jpmxcfs.fuse.proxmox.objects;
