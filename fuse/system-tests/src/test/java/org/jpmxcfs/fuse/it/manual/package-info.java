/** Runs the examples of README.md and the manual, and compares what they print with the pages. */
package org.jpmxcfs.fuse.it.manual;
