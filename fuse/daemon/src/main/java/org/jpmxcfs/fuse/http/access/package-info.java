/**
 * Authentication for the web interface: login links, sessions, and tokens for programs. How HTTP
 * carries them is in {@code fuse.http}.
 */
package org.jpmxcfs.fuse.http.access;
