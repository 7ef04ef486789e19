/**
 * Takes changes of the history back and keeps later ones: finds their versions, decides whether a
 * later change is in the way, and plans the result for the command line and the web UI. Not here:
 * the merge of one file ({@code fuse.history.undo.reversal}), and writing ({@code fuse.history}).
 */
package org.jpmxcfs.fuse.history.undo;
