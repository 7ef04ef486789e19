/** {@code jpmxcfs node ...}: its short commands are methods of {@code NodeCommand}. */
package org.jpmxcfs.fuse.cli.commands.node;
