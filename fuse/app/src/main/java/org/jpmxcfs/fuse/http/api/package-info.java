/**
 * The web interface for programs and for the page, {@code /api/v1}, as described by {@code
 * openapi.json}. The HTTP protocol is in {@code fuse.http}.
 */
package org.jpmxcfs.fuse.http.api;
