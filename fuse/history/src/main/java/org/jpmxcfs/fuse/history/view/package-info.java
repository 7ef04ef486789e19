/**
 * The history as objects and settings: a view of the journal in SQLite. {@link
 * org.jpmxcfs.fuse.history.view.HistoryView} reads it, and {@link
 * org.jpmxcfs.fuse.history.view.ViewKeeper} keeps it up to date in a daemon. It holds no secret,
 * and is built again whenever it is missing or does not match the journal.
 */
package org.jpmxcfs.fuse.history.view;
