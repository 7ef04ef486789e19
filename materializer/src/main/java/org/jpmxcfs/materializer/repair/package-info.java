/**
 * Computes the substitutes for unreadable entries of a journal; {@link
 * org.jpmxcfs.materializer.repair.BridgePlanner} is the entry point. Readers of a repaired journal
 * need only {@link org.jpmxcfs.materializer.history.Bridge}.
 */
package org.jpmxcfs.materializer.repair;
