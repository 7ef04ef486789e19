/**
 * Finds the states that a crash can leave, and checks that a node recovers from each. {@link
 * org.jpmxcfs.fuse.it.crash.CrashSearch} is the entry point.
 */
package org.jpmxcfs.fuse.it.crash;
