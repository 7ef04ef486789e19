package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.cluster.membership.ConfigFollower;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.MemberLimit;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members that corosync.conf names: the engine gets those of each valid, newer version. */
final class MemberConfig extends ConfigFollower {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConfig.class);

    private final Optional<HostConfig> copy;
    private final HostConfig followed;
    private final UnaryOperator<Member> named;
    private final Consumer<List<Member>> configured;
    private volatile CorosyncConf current; // null before the first valid one
    private volatile String trouble = "";
    private volatile List<Member> reported = List.of(); // set by the executor's thread

    /**
     * Reports nothing before {@link #follow}.
     *
     * @param copy for other programs of this machine; empty for none
     * @param followed keeps the version that is followed, so that a restart does not take one that
     *     was refused
     * @param named gives a configured member the name that it has now
     * @param configured receives the members, each with that name
     */
    MemberConfig(
            Supplier<Tree> tree,
            Executor executor,
            Optional<HostConfig> copy,
            HostConfig followed,
            UnaryOperator<Member> named,
            Consumer<List<Member>> configured) {
        super(tree, executor);
        this.copy = copy;
        this.followed = followed;
        this.named = named;
        this.configured = configured;
    }

    Optional<CorosyncConf> current() {
        return Optional.ofNullable(current);
    }

    /** Why the file is not followed in all, in one line; empty while it is. */
    String trouble() {
        return trouble.isEmpty() ? unfinishedRenaming() : trouble;
    }

    /**
     * The configured members, each with the name that it has now; none before the first valid
     * configuration. A member gets its next name when it starts with it, because its certificate
     * must prove it.
     */
    List<Member> members() {
        CorosyncConf conf = current;
        return conf == null ? List.of() : conf.members().stream().map(named).toList();
    }

    void reportMembers() {
        reported = members();
        if (!reported.isEmpty()) {
            configured.accept(reported);
        }
    }

    /** Whether a member has got its next name since the members were reported. */
    boolean isReportDue() {
        return !members().equals(reported);
    }

    private String unfinishedRenaming() {
        List<Member> present = members();
        for (Member member : present) {
            String next = current.member(member.id()).map(Member::name).orElse(member.name());
            if (!next.equals(member.name())) {
                return "corosync.conf gives node %d the name %s, and it still runs as %s: run 'jpmxcfs node rename %s %s' on it, or correct the file"
                        .formatted(
                                Integer.toUnsignedLong(member.id()),
                                next,
                                member.name(),
                                ShellWord.of(member.name()),
                                ShellWord.of(next));
            }
        }
        return "";
    }

    @Override
    protected void missing(String why) {
        trouble = why;
        // Without members, Proxmox would take this node for a standalone one.
        if (current == null && !why.isEmpty()) {
            Optional.ofNullable(followedBeforeStart()).ifPresent(this::follow);
        }
    }

    @Override
    protected void take(byte[] content, Integer writer) {
        if (current != null && Arrays.equals(content, current.toBytes())) {
            trouble = ""; // a return to the followed content needs no higher version
            return;
        }
        CorosyncConf before = current == null ? followedBeforeStart() : current;
        try {
            CorosyncConf found = CorosyncConf.parse(content);
            trouble = refusal(found, before);
            if (trouble.isEmpty()) {
                follow(found);
            }
        } catch (CorosyncException e) {
            trouble = "corosync.conf was not applied: " + e.getMessage();
        }
        if (!trouble.isEmpty()) {
            LOG.error(trouble);
            if (current == null && before != null) {
                follow(before);
            }
        }
    }

    private void follow(CorosyncConf next) {
        current = next;
        next.withoutEffect().forEach(LOG::warn);
        reportMembers();
        copy.ifPresent(file -> replace(file, next.toBytes()));
        replace(followed, next.toBytes());
    }

    /** The version that was followed when this node stopped; null if none is known. */
    private CorosyncConf followedBeforeStart() {
        try {
            byte[] content = followed.present();
            return content.length == 0 ? null : CorosyncConf.parse(content);
        } catch (IOException e) {
            LOG.warn(
                    "cannot read {}, the last corosync.conf that this node applied: {}",
                    followed.file(),
                    e.getMessage());
            return null;
        }
    }

    /** Why a version cannot follow another one, null for none; empty if it can. */
    private String refusal(CorosyncConf found, CorosyncConf before) {
        boolean isSame = before != null && Arrays.equals(found.toBytes(), before.toBytes());
        if (before != null && !isSame && found.configVersion() <= before.configVersion()) {
            return "corosync.conf was not applied: its config_version %d is not higher than the current %d; increase config_version with each change"
                    .formatted(found.configVersion(), before.configVersion());
        }
        Optional<String> excess = MemberLimit.excess(found);
        if (excess.isPresent()) {
            return "corosync.conf was not applied: %s; remove the further members from the file"
                    .formatted(excess.get());
        }
        // Each would be looked for at the address of the other.
        for (Member member : found.members()) {
            boolean isRenamed = !named.apply(member).equals(member);
            for (Member other : found.members()) {
                if (isRenamed
                        && other.id() != member.id()
                        && named.apply(other).name().equals(member.name())) {
                    return "corosync.conf was not applied: it gives node %d the name %s, which already belongs to node %d; correct the names or ids"
                            .formatted(
                                    Integer.toUnsignedLong(member.id()),
                                    member.name(),
                                    Integer.toUnsignedLong(other.id()));
                }
            }
        }
        return "";
    }

    private static void replace(HostConfig file, byte[] content) {
        try {
            if (file.replace(content)) {
                LOG.info("{} was updated from the cluster's corosync.conf", file.file());
            }
        } catch (IOException e) {
            LOG.error(
                    "{} could not be replaced by the cluster's corosync.conf ({}); copy it from the"
                            + " mount",
                    file.file(),
                    FailureText.of(e));
        }
    }
}
