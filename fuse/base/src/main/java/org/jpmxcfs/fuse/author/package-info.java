/** The processes of this machine as authors of changes, and the names of their users. */
package org.jpmxcfs.fuse.author;
