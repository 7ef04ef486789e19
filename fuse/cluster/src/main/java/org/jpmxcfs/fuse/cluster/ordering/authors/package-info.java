/**
 * Tells the other nodes of a Corosync cluster who has made the changes of this one, and learns the
 * same from them. The messages of pmxcfs have no authors, so reports travel as status entries.
 */
package org.jpmxcfs.fuse.cluster.ordering.authors;
