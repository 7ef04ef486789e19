/** Finds the entries that contain what a redaction is to remove. */
package org.jpmxcfs.fuse.history.redaction;
