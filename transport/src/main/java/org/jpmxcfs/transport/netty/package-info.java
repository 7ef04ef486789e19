/**
 * Connections between the nodes of a cluster, with Netty and TLS 1.3, all on one thread. No other
 * package of this module uses Netty.
 *
 * <p>Two nodes share one connection on each link of their cluster. {@link
 * org.jpmxcfs.transport.netty.PeerConnection} is its whole life, {@link
 * org.jpmxcfs.transport.netty.PeerPath} decides when it is dialled, {@link
 * org.jpmxcfs.transport.netty.PeerLink} which one a message takes, and {@link
 * org.jpmxcfs.transport.netty.NettyLinks} is the entry point.
 */
package org.jpmxcfs.transport.netty;
