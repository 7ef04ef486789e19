/**
 * An HTTP server, and metrics over it. The packages below contain the API and the page.
 * Authentication is in {@code fuse.http.access}.
 */
package org.jpmxcfs.fuse.http;
