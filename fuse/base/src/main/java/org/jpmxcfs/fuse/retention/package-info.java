/** Keeps the history within its limits and its disk, in the background. */
package org.jpmxcfs.fuse.retention;
