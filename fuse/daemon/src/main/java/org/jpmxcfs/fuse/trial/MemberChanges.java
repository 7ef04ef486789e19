package org.jpmxcfs.fuse.trial;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * The members that have joined, left or been renamed during a trial. A trial does not undo this:
 * these machines have keys and names that no file of the tree can take back.
 */
final class MemberChanges {
    private final Set<String> names;
    private final byte[] config;

    private MemberChanges(Set<String> names, byte[] config) {
        this.names = names;
        this.config = config;
    }

    /** For a trial whose saved file is restored as it is. */
    static MemberChanges none(SavedFiles saved) {
        return new MemberChanges(Set.of(), saved.config().orElse(null));
    }

    /** Compares the saved file with the present one. An invalid file is no change of members. */
    static MemberChanges of(SavedFiles saved, Optional<byte[]> present) {
        if (saved.config().isEmpty() || present.isEmpty()) {
            return none(saved);
        }
        try {
            return of(CorosyncConf.parse(saved.config().get()), CorosyncConf.parse(present.get()));
        } catch (CorosyncException invalid) {
            return none(saved);
        }
    }

    private static MemberChanges of(CorosyncConf saved, CorosyncConf present) {
        Set<String> names = new TreeSet<>();
        addMissing(saved, present, names);
        addMissing(present, saved, names);
        try {
            return new MemberChanges(names, withMembersOf(present, saved).toBytes());
        } catch (CorosyncException conflict) { // for instance, a new member has a saved address
            return new MemberChanges(names, present.toBytes());
        }
    }

    private static void addMissing(CorosyncConf from, CorosyncConf in, Set<String> names) {
        for (Member member : from.members()) {
            if (in.member(member.id())
                    .filter(same -> same.name().equals(member.name()))
                    .isEmpty()) {
                names.add(member.name());
            }
        }
    }

    private static CorosyncConf withMembersOf(CorosyncConf present, CorosyncConf saved)
            throws CorosyncException {
        CorosyncConf next = saved;
        for (String separated : saved.separatedNodes()) {
            if (!present.separatedNodes().contains(separated)) {
                next = next.withoutNode(separated);
            }
        }
        for (Member member : saved.members()) {
            Optional<String> name = present.member(member.id()).map(Member::name);
            if (name.isEmpty()) {
                next = next.withoutNode(member.name());
            } else if (!name.get().equals(member.name())) {
                next = next.withName(member.name(), name.get());
            }
        }
        for (Member member : present.members()) {
            if (saved.member(member.id()).isEmpty()) {
                Map<Integer, String> addresses = new HashMap<>();
                for (LinkAddress address : present.links().of(member.id())) {
                    addresses.put(address.link(), address.host());
                }
                addresses.keySet().retainAll(saved.links().numbers());
                next = next.withNode(member).withAddresses(Map.of(member.name(), addresses));
            }
        }
        return next;
    }

    /** Whether a path is at or below the directory of one of these members. */
    boolean covers(String path) {
        return names.stream().anyMatch(name -> (path + "/").startsWith("nodes/" + name + "/"));
    }

    /** The names of these members, before and after the change, in alphabetical order. */
    Set<String> names() {
        return names;
    }

    /** The saved {@code corosync.conf} with the present members; null if none was saved. */
    byte[] config() {
        return config;
    }
}
