package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.LinkListener;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Links to the other nodes of a cluster that may change to Raft: they show whether all nodes reach
 * each other on each link, and later whether the others have changed without this one.
 */
final class LinkCheck implements AutoCloseable {
    private static final Duration REACHED_WITHIN = Duration.ofSeconds(30);

    private final List<Member> others;
    private final LoopThread loop = new LoopThread("links-check");
    private final NettyLinks links;
    private volatile boolean haveOthersCommitted;

    /**
     * Listens, and begins to connect.
     *
     * @param nodes all nodes, this one included
     * @throws IOException if this node cannot listen on its port, in one line with a remedy
     */
    LinkCheck(LinkIdentity identity, List<Member> nodes, LinkTable addresses) throws IOException {
        others = nodes.stream().filter(node -> node.id() != identity.nodeId()).toList();
        int port =
                nodes.stream()
                        .filter(node -> node.id() == identity.nodeId())
                        .mapToInt(Member::port)
                        .findFirst()
                        .orElseThrow();
        try {
            links =
                    new NettyLinks(
                            loop,
                            identity,
                            new InetSocketAddress(port),
                            LinkSettings.defaults(),
                            new Listener(),
                            (request, from) ->
                                    CompletableFuture.failedFuture(
                                            new IOException(
                                                    "this node is not a cluster member yet")));
        } catch (IOException e) {
            loop.close();
            throw e;
        }
        links.setAddresses(addresses.seenFrom(identity.nodeId()), Map.of());
        loop.executor().execute(() -> links.connect(others));
    }

    /**
     * Waits up to 30 s for all links; returns why some are missing, in one line, or nothing.
     *
     * @param isAsked whether the answer is still wanted
     */
    String trouble(BooleanSupplier isAsked) {
        return Polling.until(
                REACHED_WITHIN,
                this::missing,
                found -> found.isEmpty() || haveOthersCommitted || !isAsked.getAsBoolean());
    }

    /** Whether a majority of the others has changed the engine. */
    boolean haveOthersCommitted() {
        return haveOthersCommitted;
    }

    private String missing() {
        Map<Integer, LinkStatus> status = links.status();
        return others.stream()
                .flatMap(node -> missing(node, status.get(node.id())))
                .collect(Collectors.joining("; "));
    }

    /** A link that only Corosync passes would seem redundant after the change, and not be. */
    private static Stream<String> missing(Member node, LinkStatus link) {
        if (link == null || link.paths().isEmpty()) {
            return Stream.of(describe(node, LinkAddress.of(node), ""));
        }
        return link.paths().stream()
                .filter(path -> !link.isUp() || !path.isUp())
                .map(path -> describe(node, path.address(), path.fault()));
    }

    private static String describe(Member node, LinkAddress address, String fault) {
        return "%s cannot be reached at %s%s, TCP port %d%s"
                .formatted(
                        node.name(),
                        address.host(),
                        address.link() == 0 ? "" : " on link " + address.link(),
                        address.port(),
                        fault.isEmpty() ? "" : " (" + fault + ")");
    }

    @Override
    public void close() {
        links.close();
        loop.close();
    }

    /**
     * Finds out whether a leader has committed an entry, which takes a majority of the nodes. Until
     * then the nodes without the new engine may be the majority.
     */
    private final class Listener implements LinkListener {
        private long term;
        private long awaitedIndex; // the leader had this entry when it was first heard

        @Override
        public void received(int from, Message message) {
            if (message instanceof Message.Append append) {
                heard(append.term(), append.committed(), append.lastIndex());
            } else if (message instanceof Message.Heartbeat heartbeat) {
                heard(heartbeat.term(), heartbeat.committed(), heartbeat.lastIndex());
            }
        }

        private void heard(long leaderTerm, long committed, long lastIndex) {
            if (leaderTerm > term) {
                term = leaderTerm;
                awaitedIndex = lastIndex;
            }
            haveOthersCommitted |= leaderTerm == term && committed >= awaitedIndex;
        }
    }
}
