/** The daily mail to root, with the changes and the new findings. */
package org.jpmxcfs.fuse.history.mail;
