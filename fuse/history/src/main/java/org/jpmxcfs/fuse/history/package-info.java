/** Reads the journal as edits of files: filters, differences and comparisons. */
package org.jpmxcfs.fuse.history;
