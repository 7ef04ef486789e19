/** Reads the journal as edits of files: filters, differences, comparisons and searches. */
package org.jpmxcfs.fuse.history;
