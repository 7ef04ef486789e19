/**
 * File operations independent of the binding: a request for a {@code Location} becomes a mutation
 * or a read of a view.
 */
package org.jpmxcfs.fuse.mount.ops;
