/**
 * Assembles the history process, which runs beside each daemon and follows its journal: the view,
 * the commands that only read, {@code check}, the web UI, the tab, syslog and mail.
 */
package org.jpmxcfs.fuse.historyprocess;
