/** Text that several commands print: tables, times, entries, changes and errors. */
package org.jpmxcfs.fuse.cli.text;
