package org.jpmxcfs.transport.netty;

import org.jpmxcfs.transport.FreePort;

/** A port of this machine that refuses connections. */
final class ClosedPort {
    static final int NUMBER = FreePort.next();

    private ClosedPort() {}
}
