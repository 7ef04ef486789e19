/** Runs commands that only read in the history process, which spares them a start of Java. */
package org.jpmxcfs.fuse.cli.hosted;
