package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.MemberReport;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.transport.raft.node.Presence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest report of each other member, and who is online. Safe to use from any thread. */
final class MemberReports {
    /** Reports after which the clock of a member is known. */
    static final int CLOCKS_COMPARED = 10;

    private static final Logger LOG = LoggerFactory.getLogger(MemberReports.class);

    private final Presence presence = new Presence();
    private final Set<Integer> clocksApart = ConcurrentHashMap.newKeySet(); // were logged
    private final Map<Integer, MemberReport> byNode = new ConcurrentHashMap<>();
    private final Map<Integer, List<Long>> aheadMillis = new ConcurrentHashMap<>(); // newest first

    /** Takes the report that a member has published; malformed values are ignored. */
    void receive(int from, String name, byte[] value) {
        try {
            MemberReport report = StatusJson.read(value, MemberReport.class);
            String own = ProgramVersion.current();
            boolean isFirst = byNode.put(from, report) == null;
            presence.announced(from, Boolean.TRUE.equals(report.quorate()));
            if (isFirst && report.version() != null && !report.version().equals(own)) {
                LOG.info(
                        "node {} runs jpmxcfs {}, but this node runs {}",
                        name,
                        report.version(),
                        own);
            }
            if (report.timeMillis() != null) {
                compareClocks(from, name, report.timeMillis() - System.currentTimeMillis());
            }
        } catch (IOException noReport) {
            // The previous report remains the newest known.
        }
    }

    private void compareClocks(int from, String name, long ahead) {
        List<Long> compared =
                aheadMillis.merge(
                        from,
                        List.of(ahead),
                        (known, newest) ->
                                Stream.concat(newest.stream(), known.stream())
                                        .limit(CLOCKS_COMPARED)
                                        .toList());
        if (compared.size() < CLOCKS_COMPARED) {
            return; // all of them may have been slow
        }
        Optional<String> trouble = OrderStatus.Member.clockTrouble(name, clockAheadMillis(from));
        if (trouble.isEmpty()) {
            clocksApart.remove(from);
        } else if (clocksApart.add(from)) {
            LOG.warn(
                    "{}: file times and lock expiry depend on the clocks; synchronise the clocks of all members, for example with NTP",
                    trouble.get());
        }
    }

    /**
     * How far the clock of a member is ahead of this one's; null if unknown. The transit time of a
     * report makes it seem behind, so the fastest report counts.
     */
    Long clockAheadMillis(int member) {
        return aheadMillis.getOrDefault(member, List.of()).stream().max(Long::compare).orElse(null);
    }

    void linkChanged(int member, boolean isUp) {
        presence.linkChanged(member, isUp);
    }

    boolean hasLinks() {
        return presence.hasLinks();
    }

    /** Whether another member has a link to this one, and takes changes. */
    boolean isOnline(int member) {
        return presence.isOnline(member);
    }

    /** See {@link Presence#isPresumedOnline}. */
    boolean isPresumedOnline(int member) {
        return presence.isPresumedOnline(member);
    }

    /** Discards what a member said before its restart. */
    void forget(int member) {
        presence.restarted(member);
        byNode.remove(member);
        aheadMillis.remove(member);
    }

    /**
     * The last entry that all these members have reported as applied; 0 if one has not reported.
     */
    long appliedByAll(List<Integer> members) {
        return members.stream()
                .mapToLong(member -> of(member).map(MemberReport::appliedIndex).orElse(0L))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    Optional<MemberReport> of(int member) {
        return Optional.ofNullable(byNode.get(member));
    }
}
