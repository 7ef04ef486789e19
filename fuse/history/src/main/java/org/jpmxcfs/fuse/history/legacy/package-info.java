/**
 * The grouping of steps by single files, which the first release had. It remains for released
 * output (JSON, git's commits) and for the files that the view leaves out. New code asks the view.
 */
package org.jpmxcfs.fuse.history.legacy;
