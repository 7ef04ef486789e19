/** Finds what a redaction is to remove if the user names a change instead of a text. */
package org.jpmxcfs.fuse.history.redaction;
