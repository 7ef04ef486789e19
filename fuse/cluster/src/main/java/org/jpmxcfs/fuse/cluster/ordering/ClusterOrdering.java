package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.MemberList.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.broadcast.StatusEntries;

/** The order of a member of a cluster. A subclass connects one engine. */
public abstract class ClusterOrdering implements Ordering {
    private static final Duration QUORUM_WITHIN = Duration.ofSeconds(3);
    private static final Duration LONGER_IF_CONNECTING = Duration.ofSeconds(17);

    private final String nodeName;
    private volatile StatusEntries entries; // null before begin()

    /**
     * A cluster as its {@code corosync.conf} describes it.
     *
     * @param name null while that is unknown
     * @param members each with the address to show until it announces one
     */
    public record Configured(String name, long version, List<Member> members) {
        public static final Configured NONE = new Configured(null, 0, List.of());
    }

    protected ClusterOrdering(String nodeName) {
        this.nodeName = nodeName;
    }

    protected abstract Configured configured();

    protected abstract boolean isReady();

    /**
     * Whether connections to a majority exist or are being made. That takes long on a busy machine,
     * and a node that serves without quorum shows an older state than before its restart.
     */
    protected boolean isConnecting() {
        return false;
    }

    @Override
    public void begin(StatusEntries statusEntries) throws IOException {
        entries = statusEntries;
    }

    @Override
    public final void awaitQuorum() {
        if (!Polling.await(QUORUM_WITHIN, this::isReady)) {
            Polling.await(LONGER_IF_CONNECTING, () -> isReady() || !isConnecting());
        }
    }

    @Override
    public final MemberList membership() {
        Configured now = configured();
        List<Member> members = now.members.stream().map(this::withAnnouncedAddress).toList();
        boolean isQuorate = sequencer().isQuorate();
        return new MemberList(nodeName, 0, now.name, now.version, isQuorate, members);
    }

    /** Why a comparison of the trees cannot begin, if the engine refuses it like this. */
    protected final RefusedException refusalOfVerification(Refusal refusal) {
        String cannot = "the trees of the nodes cannot be compared: ";
        Optional<String> trouble = sequencer().trouble();
        if (trouble.isPresent()) {
            return new RefusedException(cannot + trouble.get(), "");
        }
        return switch (refusal) {
            case NO_QUORUM ->
                    new RefusedException(
                            cannot + "the cluster has no quorum",
                            "'jpmxcfs cluster status' shows which members are missing");
            case BUSY ->
                    new RefusedException(
                            cannot + "the members are synchronising", "try again in a minute");
            case TIMED_OUT ->
                    new RefusedException(
                            cannot + "the cluster has not confirmed the request in time",
                            "try again");
            default ->
                    new RefusedException(
                            cannot + "the request could not be written to the journal",
                            "'jpmxcfs health' says why");
        };
    }

    private Member withAnnouncedAddress(Member member) {
        StatusEntries announced = entries;
        String address =
                announced == null
                        ? member.address()
                        : announced
                                .address(Names.ofText(member.name()))
                                .map(Names::toTextReplacing)
                                .orElse(member.address());
        return new Member(member.name(), member.id(), member.isOnline(), address);
    }
}
