/** The web UI of a single node in a real browser, compared with what the commands print. */
package org.jpmxcfs.fuse.it.page;
