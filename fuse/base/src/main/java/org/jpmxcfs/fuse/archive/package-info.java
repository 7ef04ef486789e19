/** The archive, which keeps changes and log lines after the journal has deleted them. */
package org.jpmxcfs.fuse.archive;
