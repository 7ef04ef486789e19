/** The program's entry point, and its manual pages. Nothing imports it. */
package org.jpmxcfs.fuse.cli;
