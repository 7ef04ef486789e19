/** Runs commands that only read inside the daemon, which spares them a start of Java. */
package org.jpmxcfs.fuse.cli.hosted;
