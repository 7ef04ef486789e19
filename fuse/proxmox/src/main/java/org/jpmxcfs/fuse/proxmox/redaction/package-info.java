/** Searches a node's history for the contents, requests and log lines that hold a text. */
package org.jpmxcfs.fuse.proxmox.redaction;
