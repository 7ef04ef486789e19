/**
 * A change as a value: its author, files and objects, and its text. Nothing here does I/O on the
 * view, which groups entries into changes and stores them.
 */
package org.jpmxcfs.fuse.history.change;
