/** Reports changes, tasks and logins to the log server of this machine. */
package org.jpmxcfs.fuse.history.syslog;
