/** The listings behind the command {@code history}. */
package org.jpmxcfs.fuse.cli.commands.history;
