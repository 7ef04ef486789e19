/** Mail to root: the daily one with changes and new findings, and alerts about marked changes. */
package org.jpmxcfs.fuse.history.mail;
