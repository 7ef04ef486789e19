/**
 * The audit trail of a node: continues the chain of hashes over its journal, exchanges the newest
 * hashes with other nodes, and removes contents from the history. Not here: the chain itself
 * ({@code log.audit}).
 */
package org.jpmxcfs.fuse.audit;
