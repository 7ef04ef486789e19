/**
 * What this machine has mounted, and its files that a command replaces. The packages below reach
 * its C library, systemd and its log.
 */
package org.jpmxcfs.fuse.machine;
