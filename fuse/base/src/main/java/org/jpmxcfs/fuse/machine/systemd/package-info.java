/** The daemon as a systemd service: its unit, and its notifications to systemd. */
package org.jpmxcfs.fuse.machine.systemd;
