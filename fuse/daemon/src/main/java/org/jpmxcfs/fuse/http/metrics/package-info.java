/** Counters and gauges of a node. How they are served is in {@code fuse.http}. */
package org.jpmxcfs.fuse.http.metrics;
