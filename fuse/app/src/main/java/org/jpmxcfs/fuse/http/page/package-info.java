/** The server of the page, and the page's files. Their data comes from {@code fuse.http.api}. */
package org.jpmxcfs.fuse.http.page;
