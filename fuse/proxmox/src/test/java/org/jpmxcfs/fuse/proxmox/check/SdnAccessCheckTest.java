package org.jpmxcfs.fuse.proxmox.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SdnAccessCheckTest {
    /** The VNet moved is applied in za and pending in zb; old is only applied, and new is not. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    acl:1:/sdn/zones/za/moved:root@pam:NoAccess:; ''
                    acl:1:/sdn/zones/zb/moved/7:root@pam:NoAccess:; ''
                    acl:1:/sdn/zones/za/old:root@pam:NoAccess:; ''
                    acl:1:/sdn/zones/za:root@pam:NoAccess:; ''
                    acl:1:/sdn/zones/localnetwork/vmbr0:root@pam:NoAccess:; ''
                    pool:lab::::vnet/za/new/*,later/za/x:; ''
                    acl:1:/sdn/zones/zb/new:root@pam:NoAccess:; \
                        user.cfg, permission on /sdn/zones/zb/new: names vnet new in zone zb, but it is in zone za
                    acl:1:/sdn/zones/za/gone/7:root@pam:NoAccess:; \
                        user.cfg, permission on /sdn/zones/za/gone/7: names vnet gone, which does not exist
                    pool:lab::::vnet/za/new,vnet/zb/old:; \
                        user.cfg, pool lab: names vnet old in zone zb, but it is in zone za
                    """)
    void shouldFindAnEntryWhoseVnetIsMissingOrElsewhere(String line, String finding) {
        SortedMap<String, byte[]> tree = new TreeMap<>();
        tree.put("user.cfg", Names.toBytes(line + "\n"));
        tree.put("sdn/zones.cfg", Names.toBytes("simple: za\n\nsimple: zb\n"));
        tree.put(
                "sdn/vnets.cfg", Names.toBytes("vnet: moved\n\tzone zb\n\nvnet: new\n\tzone za\n"));
        tree.put(
                "sdn/.running-config",
                Names.toBytes(
                        """
                        {"vnets":{"ids":{"moved":{"zone":"za"},"old":{"zone":"za"}}}}
                        """));

        assertEquals(
                finding,
                ConfigCheck.of(tree, "").stream()
                        .map(fault -> fault.finding().line())
                        .collect(Collectors.joining("\n")));
    }
}
