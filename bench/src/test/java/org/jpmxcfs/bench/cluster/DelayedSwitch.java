package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.cluster.Latencies;
import org.jpmxcfs.fuse.testing.Checkout;

/** A switch that delays each frame between some hosts of a {@link Lan} by a fixed time. */
final class DelayedSwitch implements AutoCloseable {
    /** {@code bench/run} compiles it. */
    private static final Path PROGRAM = Checkout.FUSE.resolveSibling("bench/target/delayswitch");

    private static final int ECHOES = 200;
    private static final int ECHO_MILLIS_MAX = 10_000;

    private final List<Lan.Host> hosts;
    private final Process process;

    /** Moves the cables of these hosts to a new switch. Their connections continue. */
    DelayedSwitch(List<Lan.Host> hosts, int oneWayMicros) throws IOException {
        this.hosts = hosts;
        // At a normal priority, the switch would add its own wait for a processor.
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--net=/run/netns/" + hosts.getFirst().bridge(),
                                "chrt",
                                "--fifo",
                                "50"));
        command.addAll(List.of(PROGRAM.toString(), Integer.toString(oneWayMicros)));
        hosts.forEach(host -> command.add(tapOf(host, oneWayMicros)));
        process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        if (process.inputReader().readLine() == null) {
            throw new IOException(
                    "the delaying switch has not started: it needs /dev/net/tun and real-time priority");
        }
        hosts.forEach(host -> host.plugInto(tapOf(host, oneWayMicros)));
    }

    private static String tapOf(Lan.Host host, int oneWayMicros) {
        return "t" + oneWayMicros + "-" + host.number();
    }

    /** The median time of a datagram from the first host to the second and back. */
    double roundTripMicros() throws IOException {
        try (DatagramSocket near = socketOn(hosts.get(0));
                DatagramSocket far = socketOn(hosts.get(1))) {
            return Latencies.of(
                            ECHOES,
                            _ -> {
                                pass(near, far);
                                pass(far, near);
                            })
                    .micros(0.5);
        }
    }

    private static DatagramSocket socketOn(Lan.Host host) throws IOException {
        DatagramSocket socket =
                host.inside(() -> new DatagramSocket(new InetSocketAddress(host.address(), 0)));
        socket.setSoTimeout(ECHO_MILLIS_MAX);
        return socket;
    }

    private static void pass(DatagramSocket from, DatagramSocket to) throws IOException {
        from.send(new DatagramPacket(new byte[1], 1, to.getLocalSocketAddress()));
        to.receive(new DatagramPacket(new byte[1], 1));
    }

    @Override
    public void close() {
        hosts.forEach(Lan.Host::plugIn);
        process.destroyForcibly();
    }
}
