package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.LinkTable;

/**
 * The addresses that {@code cluster set-addresses} is given.
 *
 * @param byName for each member its addresses from link 0 on, with commas between them; an empty
 *     one leaves that link as it is
 */
public record NewAddresses(Map<String, String> byName) {
    /** The addresses of a member by link; none if it is not named. */
    Map<Integer, String> of(String member) {
        Map<Integer, String> byLink = new TreeMap<>();
        String[] hosts = byName.getOrDefault(member, "").split(",", -1);
        for (int link = 0; link < hosts.length; link++) {
            if (!hosts[link].isEmpty()) {
                byLink.put(link, hosts[link]);
            }
        }
        return byLink;
    }

    /** The next version of a configuration. */
    CorosyncConf applyTo(CorosyncConf conf) throws IOException {
        Map<String, Map<Integer, String>> all = new HashMap<>();
        for (String member : byName.keySet()) {
            if (of(member).isEmpty()) {
                throw new UserException("%s has no address; give %1$s=ADDRESS".formatted(member));
            }
            all.put(member, of(member));
        }
        return conf.withAddresses(all);
    }

    /** Only these addresses, with the ids and ports of a configuration that can take them. */
    LinkTable in(CorosyncConf conf) throws IOException {
        CorosyncConf next = applyTo(conf);
        Map<Integer, List<LinkAddress>> named = new HashMap<>();
        for (Member member : next.members()) {
            Map<Integer, String> given = of(member.name());
            named.put(
                    member.id(),
                    next.links().of(member).stream()
                            .filter(address -> given.containsKey(address.link()))
                            .toList());
        }
        return new LinkTable(named);
    }
}
