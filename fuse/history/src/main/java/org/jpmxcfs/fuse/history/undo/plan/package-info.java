/** The plan of an undo, a restore or an apply as requests and writes, and its execution. */
package org.jpmxcfs.fuse.history.undo.plan;
