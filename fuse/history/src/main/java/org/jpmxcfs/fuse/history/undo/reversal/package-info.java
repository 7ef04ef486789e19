/**
 * Takes a change back in a later version of a file: by setting where Proxmox's objects are known,
 * otherwise by line. These are pure functions of three versions. Not here: finding the versions,
 * and writing the result ({@code fuse.history.undo}).
 */
package org.jpmxcfs.fuse.history.undo.reversal;
