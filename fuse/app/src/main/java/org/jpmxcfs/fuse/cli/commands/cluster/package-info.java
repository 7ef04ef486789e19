/** {@code jpmxcfs cluster ...}: its short commands are methods of {@code ClusterCommand}. */
package org.jpmxcfs.fuse.cli.commands.cluster;
