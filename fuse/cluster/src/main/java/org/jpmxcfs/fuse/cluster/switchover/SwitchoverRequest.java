package org.jpmxcfs.fuse.cluster.switchover;

import org.jpmxcfs.fuse.data.Engine;

/**
 * Asks all nodes to prepare for another engine.
 *
 * @param id random; a cluster of this program's own takes it as its id
 * @param engine the engine that is to order changes
 * @param fillIndex index up to which each node fills its journal before the decision; 0 for none
 * @param startIndex index after which the common journal of the nodes begins; 0 until all of them
 *     have answered, or if the engine needs none
 */
public record SwitchoverRequest(String id, Engine engine, long fillIndex, long startIndex) {}
