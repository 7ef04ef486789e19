/** Reports changes to the log server of this machine. */
package org.jpmxcfs.fuse.history.syslog;
