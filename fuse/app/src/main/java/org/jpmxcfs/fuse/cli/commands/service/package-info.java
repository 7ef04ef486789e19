/** Installs the services, and switches a node from pmxcfs to jpmxcfs and back. */
package org.jpmxcfs.fuse.cli.commands.service;
