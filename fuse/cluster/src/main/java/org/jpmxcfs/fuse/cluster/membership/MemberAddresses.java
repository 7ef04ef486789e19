package org.jpmxcfs.fuse.cluster.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.LinkStatus;

/**
 * Tells the links of a running member where to listen and where to reach the others: at the
 * addresses of corosync.conf, and for a while at further ones. Safe to use from any thread.
 */
public final class MemberAddresses {
    /** Further addresses outlast their reason, until all members have connected without them. */
    static final Duration LINGER = Duration.ofSeconds(5);

    private final int self;
    private final String joinedAt;
    private final Supplier<NettyLinks> links;
    private final Executor executor;
    private final Optional<ListenAddresses> listening; // empty if it listens on all; executor only
    private volatile LinkTable configured = LinkTable.EMPTY;
    private volatile LinkTable proposed = LinkTable.EMPTY;
    private volatile LinkTable fallback = LinkTable.EMPTY;

    /**
     * Does nothing before {@link #follow}.
     *
     * @param executor runs one task at a time, which may wait for the disk
     */
    public MemberAddresses(
            StoredMember stored,
            DataDirectory data,
            Supplier<NettyLinks> links,
            Executor executor) {
        this.self = stored.identity().link().nodeId();
        this.links = links;
        this.executor = executor;
        this.joinedAt = stored.identity().address();
        this.listening =
                stored.listenAddress()
                        .map(one -> new ListenAddresses(ClusterFiles.in(data), one, joinedAt));
    }

    /** Uses the addresses of the configuration that is in effect. On the executor's thread. */
    public void follow(CorosyncConf conf) {
        if (conf.links().equals(configured)) {
            return;
        }
        configured = conf.links();
        apply();
        LinkTable outdated = fallback;
        if (!outdated.equals(LinkTable.EMPTY)) {
            runLater(LINGER, () -> fallBack(outdated, LinkTable.EMPTY));
        }
    }

    /** Also uses the addresses of another configuration, until the one in effect changes. */
    public void fallBackOn(CorosyncConf other) {
        executor.execute(() ->
                fallBack(
                        fallback,
                        other.links().equals(configured) ? LinkTable.EMPTY : other.links()));
    }

    private void fallBack(LinkTable expected, LinkTable next) {
        if (fallback.equals(expected)) {
            fallback = next;
            apply();
        }
    }

    /** Also uses these addresses, in place of those that were proposed before. */
    void propose(LinkTable addresses) {
        proposed = addresses;
        executor.execute(this::apply);
    }

    private void apply() {
        Map<Integer, List<LinkAddress>> detours = new HashMap<>(fallback.seenFrom(self));
        proposed.byMember().keySet().stream()
                .filter(member -> !proposedFor(member).isEmpty())
                .forEach(member -> detours.put(member, proposedFor(member)));
        links.get().setAddresses(configured.seenFrom(self), detours);
        List<LinkAddress> tried = new ArrayList<>(proposed.of(self));
        tried.addAll(fallback.of(self));
        listening.ifPresent(
                some -> links.get().listenOnHosts(some.update(configured.of(self), tried)));
    }

    /** The proposed addresses of a member on the links that this node has or gets. */
    List<LinkAddress> proposedFor(int member) {
        LinkTable next = proposed;
        return next.of(member).stream()
                .filter(address ->
                        configured.find(self, address.link()).isPresent()
                                || next.find(self, address.link()).isPresent())
                .toList();
    }

    void runLater(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, executor)
                .execute(task);
    }

    /**
     * What to do if this machine has moved to another network; empty if it has not. Behind address
     * translation its addresses never were on the machine, so they count only while no other member
     * answers.
     */
    public String trouble(String nodeName, Collection<LinkStatus> others) {
        return configured.equals(LinkTable.EMPTY) && others.isEmpty()
                ? troubleOfNewcomer(nodeName, joinedAt)
                : trouble(nodeName, configured.of(self), others);
    }

    /** A node without corosync.conf knows no member, and waits until one connects to it. */
    static String troubleOfNewcomer(String nodeName, String joinedAt) {
        return !joinedAt.startsWith("127.") && AddressRange.isOfAnotherMachine(joinedAt)
                ? "no member has connected yet, and %s, the address with which %s joined, is not on this machine: if the address is wrong, run 'jpmxcfs cluster set-addresses %2$s=ADDRESS' on another node"
                        .formatted(joinedAt, nodeName)
                : "";
    }

    static String trouble(String nodeName, List<LinkAddress> own, Collection<LinkStatus> others) {
        if (own.isEmpty()
                || others.stream().anyMatch(other -> other.isUp() || other.isRefused())
                || !own.stream()
                        .map(LinkAddress::host)
                        .allMatch(AddressRange::isOfAnotherMachine)) {
            return "";
        }
        return "%s, the address of %s in corosync.conf, is not on this machine: if the nodes have moved to another network, run 'jpmxcfs cluster set-addresses %2$s=ADDRESS ...' with the new address of each"
                .formatted(
                        own.stream().map(LinkAddress::host).collect(Collectors.joining(",")),
                        nodeName);
    }
}
