/**
 * How commands and other programs of root ask a daemon: typed requests, one handler for each, and
 * the local socket that carries them as JSON.
 */
package org.jpmxcfs.fuse.control;
