/** Past states of the tree, read from the journal, and the moments that name them. */
package org.jpmxcfs.fuse.past;
