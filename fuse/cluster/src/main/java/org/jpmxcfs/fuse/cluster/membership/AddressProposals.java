package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries new addresses on all members before corosync.conf has them. Safe to use from any thread.
 *
 * <p>One member publishes a proposal, which needs no quorum. Each member that it reaches listens
 * and dials there in addition to the present addresses, and publishes whom it does not reach.
 */
public final class AddressProposals {
    /** Keys of the published values. */
    public static final String PROPOSAL_KEY = "a";

    public static final String ANSWER_KEY = "b";

    private static final Logger LOG = LoggerFactory.getLogger(AddressProposals.class);

    /** Ends the proposal of a command that was killed; longer than all its waits. */
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private static final Duration ANSWER_PAUSE = Duration.ofMillis(200);
    private static final int UNREACHED_MAX = 32; // so that an answer fits into a published value

    private record Proposal(String id, int from, LinkTable addresses) {}

    private record Answer(String proposalId, List<String> unreached) {}

    private final int self;
    private final MemberAddresses addresses;
    private final Supplier<NettyLinks> links;
    private final IntFunction<String> names;
    private final Map<Integer, Answer> answers = new HashMap<>(); // by node id
    private Proposal current; // the newest of any member; null if there is none
    private NewAddresses asked; // what this node has proposed last

    /**
     * Begins without a proposal.
     *
     * @param names gives the name of a member by its id
     */
    public AddressProposals(
            int self,
            MemberAddresses addresses,
            Supplier<NettyLinks> links,
            IntFunction<String> names) {
        this.self = self;
        this.addresses = addresses;
        this.links = links;
        this.names = names;
    }

    // --- the member that proposes ---------------------------------------------------------------

    /** Proposes addresses for the members of a configuration; none withdraw the last proposal. */
    public synchronized void propose(NewAddresses wanted, CorosyncConf conf)
            throws RefusedException {
        if (wanted.byName().isEmpty()) {
            links.get().publish(PROPOSAL_KEY, new byte[0]);
            withdrawn(self);
            return;
        }
        Proposal proposal;
        try {
            proposal = new Proposal(UUID.randomUUID().toString(), self, wanted.in(conf));
        } catch (IOException e) {
            throw new RefusedException(e.getMessage(), "");
        }
        byte[] value = StatusJson.bytes(proposal);
        if (value.length > StatusEntries.VALUE_BYTES_MAX) {
            throw new RefusedException(
                    "these are too many addresses to test at once",
                    "run 'jpmxcfs cluster set-addresses' several times, with fewer links each time");
        }
        begin(proposal);
        asked = wanted;
        links.get().publish(PROPOSAL_KEY, value);
    }

    /** What blocks this node's proposal so far, one line each. Offline members do not. */
    public synchronized List<String> obstacles(NewAddresses wanted) throws RefusedException {
        if (current == null || current.from() != self || !wanted.equals(asked)) {
            throw new RefusedException(
                    "another 'cluster set-addresses' was started in the meantime",
                    "run one at a time");
        }
        List<String> obstacles = new ArrayList<>(unreached());
        boolean isCheckedByOthers = false;
        for (Map.Entry<Integer, LinkStatus> other : links.get().status().entrySet()) {
            if (other.getValue().isUp()) {
                isCheckedByOthers = true;
                Answer answer = answers.get(other.getKey());
                obstacles.addAll(
                        answer != null && current.id().equals(answer.proposalId())
                                ? answer.unreached()
                                : List.of(names.apply(other.getKey()) + " has not answered"));
            }
        }
        for (LinkAddress own : current.addresses().of(self)) {
            if (!isCheckedByOthers && AddressRange.isOfAnotherMachine(own.host())) {
                obstacles.add(own.host() + " is not an address of " + names.apply(self));
            }
        }
        return obstacles;
    }

    // --- all members ----------------------------------------------------------------------------

    /** Takes what a member has published as its proposal; it may be repeated. */
    public synchronized void onProposal(int from, byte[] value) {
        if (value.length == 0) {
            withdrawn(from);
            return;
        }
        StatusJson.find(value, Proposal.class)
                .filter(proposal -> proposal.id() != null && proposal.addresses() != null)
                .filter(proposal -> !proposal.equals(current))
                .ifPresent(this::begin);
    }

    public synchronized void onAnswer(int from, byte[] value) {
        answers.remove(from);
        StatusJson.find(value, Answer.class)
                .filter(answer -> answer.unreached() != null)
                .ifPresent(answer -> answers.put(from, answer));
    }

    private void begin(Proposal proposal) {
        LOG.info("testing the new cluster addresses proposed by {}", names.apply(proposal.from()));
        current = proposal;
        addresses.propose(proposal.addresses());
        addresses.runLater(ANSWER_PAUSE, () -> answer(proposal, Optional.empty()));
        addresses.runLater(LIFETIME, () -> end(proposal));
    }

    private void withdrawn(int from) {
        Proposal proposal = current;
        if (proposal != null && proposal.from() == from) {
            addresses.runLater(MemberAddresses.LINGER, () -> end(proposal));
        }
    }

    private synchronized void end(Proposal proposal) {
        if (proposal.equals(current)) {
            current = null;
            addresses.propose(LinkTable.EMPTY);
            links.get().publish(PROPOSAL_KEY, new byte[0]);
            links.get().publish(ANSWER_KEY, new byte[0]);
        }
    }

    /** Publishes the answer if it has changed. The links repeat it on each new connection. */
    private synchronized void answer(Proposal proposal, Optional<Answer> published) {
        if (proposal.equals(current)) {
            Answer answer = new Answer(proposal.id(), unreached());
            if (published.filter(answer::equals).isEmpty()) {
                links.get().publish(ANSWER_KEY, StatusJson.bytes(answer));
            }
            addresses.runLater(ANSWER_PAUSE, () -> answer(proposal, Optional.of(answer)));
        }
    }

    /** The proposed addresses at which this node does not reach a member that it has now. */
    private List<String> unreached() {
        List<String> lines = new ArrayList<>();
        links.get()
                .status()
                .forEach((member, link) -> {
                    if (link.isUp()) {
                        addresses.proposedFor(member).stream()
                                .filter(address -> !isReached(link, address))
                                .forEach(address -> lines.add(describe(member, link, address)));
                    }
                });
        return lines.stream().sorted().limit(UNREACHED_MAX).toList();
    }

    private static boolean isReached(LinkStatus link, LinkAddress address) {
        return link.detours().stream()
                .anyMatch(path -> path.isUp() && path.address().equals(address));
    }

    private String describe(int member, LinkStatus link, LinkAddress address) {
        Optional<String> fault =
                link.detours().stream()
                        .filter(path -> path.address().equals(address) && !path.fault().isEmpty())
                        .map(LinkStatus.Path::fault)
                        .findFirst();
        return "%s cannot reach %s at %s (%s)"
                .formatted(
                        names.apply(self),
                        names.apply(member),
                        address.host(),
                        fault.orElse("no answer"));
    }
}
