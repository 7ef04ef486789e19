/** The one owner of a node's history, which all interfaces ask. */
package org.jpmxcfs.fuse.history.service;
