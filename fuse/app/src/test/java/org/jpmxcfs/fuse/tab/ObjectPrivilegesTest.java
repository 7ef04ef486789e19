package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabStory.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table "Who sees what" of the manual, for the objects whose names give their paths. */
class ObjectPrivilegesTest {
    private static final String RULES =
            """
            REPLICATION 100-0             | /vms/0=VM.Audit
            NODE_FIREWALL n               | /nodes/n=Sys.Audit
            NODE n                        | /=Sys.Audit
            DATACENTER -                  | /=Sys.Audit
            CLUSTER_FIREWALL -            | /=Sys.Audit
            JOB j                         | /=Sys.Audit
            HA_RESOURCE 100               | /=Sys.Audit
            HA_GROUP g                    | /=Sys.Audit
            HA_RULE r                     | /=Sys.Audit
            METRIC_SERVER m               | /=Sys.Audit
            MULTIPATH m                   | /=Sys.Audit
            USER u@pve                    | /access/groups=Sys.Audit,User.Modify
            TOKEN u@pve!t                 | /access/groups=Sys.Audit,User.Modify
            GROUP g                       | /access/groups=Sys.Audit,Group.Allocate /access/groups/g=Sys.Audit,Group.Allocate,User.Modify
            PERMISSION /vms/100 u@pve     | /access=Sys.Audit
            PERMISSION /nodes/n u@pve     | /access=Sys.Audit /nodes/n=Permissions.Modify
            PERMISSION /pool/p u@pve      | /access=Sys.Audit /pool/p=Permissions.Modify,Pool.Allocate
            PERMISSION /storage/s u@pve   | /access=Sys.Audit /storage/s=Permissions.Modify,Datastore.Allocate
            PERMISSION /sdn/zones/z u@pve | /access=Sys.Audit /sdn/zones/z=Permissions.Modify,SDN.Allocate
            PERMISSION /sdn u@pve         | /access=Sys.Audit /sdn=Permissions.Modify
            POOL p                        | /pool/p=Pool.Audit
            STORAGE s                     | /storage/s=Datastore.Audit,Datastore.AllocateSpace,Datastore.Allocate
            REALM r                       | /access/realm=Sys.Audit,Realm.Allocate
            ZONE z                        | /sdn/zones/z=SDN.Audit,SDN.Allocate
            SDN_CONTROLLER c              | /sdn/controllers/c=SDN.Audit,SDN.Allocate
            IPAM i                        | /sdn/ipams/i=SDN.Audit,SDN.Allocate
            SDN_DNS d                     | /sdn/dns/d=SDN.Audit,SDN.Allocate
            NOTIFICATION t                | /mapping/notifications=Mapping.Audit,Mapping.Modify
            PCI_MAPPING m                 | /mapping/pci/m=Mapping.Audit,Mapping.Use,Mapping.Modify
            USB_MAPPING m                 | /mapping/usb/m=Mapping.Audit,Mapping.Use,Mapping.Modify
            DIRECTORY_MAPPING m           | /mapping/dir/m=Mapping.Audit,Mapping.Use,Mapping.Modify
            CPU_MODEL m                   | /mapping/cpu/m=Mapping.Audit,Mapping.Use,Mapping.Modify
            FABRIC f                      |
            SECTION s                     |
            FILE f                        |
            """;

    /** Tries each privilege of the table alone on each of its paths, for each object. */
    @Test
    void shouldShowAnObjectForExactlyThePrivilegesOfItsRule() throws IOException {
        Map<ObjectKey, Set<String>> expected = new LinkedHashMap<>();
        Set<String> paths = new TreeSet<>(Set.of("/vms/100"));
        Set<String> privileges = new TreeSet<>();
        for (String rule : RULES.lines().toList()) {
            String[] columns = rule.split(" *\\| *", -1);
            String[] object = columns[0].split(" ", 2);
            Set<String> grants = new TreeSet<>();
            if (!columns[1].isEmpty()) {
                user("", columns[1])
                        .privileges()
                        .forEach((path, names) -> {
                            paths.add(path);
                            privileges.addAll(names);
                            names.forEach(name -> grants.add(path + "=" + name));
                        });
            }
            expected.put(new ObjectKey(ObjectKind.valueOf(object[0]), object[1]), grants);
        }
        assertFalse(expected.isEmpty());

        for (Map.Entry<ObjectKey, Set<String>> rule : expected.entrySet()) {
            Set<String> enough = new TreeSet<>();
            for (String path : paths) {
                for (String privilege : privileges) {
                    if (mayRead(
                            new TabUser("c@pve", Map.of(path, Set.of(privilege)), Set.of()),
                            rule.getKey())) {
                        enough.add(path + "=" + privilege);
                    }
                }
            }
            assertEquals(rule.getValue(), enough, rule.getKey().toString());
        }
    }

    @Test
    void shouldShowTheUsersThatProxmoxListsWithTheirTokens() throws IOException {
        TabUser carol = new TabUser("c@pve", Map.of(), Set.of("u@pve"));

        assertTrue(mayRead(carol, new ObjectKey(ObjectKind.TOKEN, "u@pve!t")));
        assertFalse(mayRead(carol, new ObjectKey(ObjectKind.TOKEN, "u@pve2!t")));
    }

    @Test
    void shouldShowRolesToAll() throws IOException {
        assertTrue(mayRead(user("c@pve", "/*="), new ObjectKey(ObjectKind.ROLE, "r")));
    }

    @Test
    void shouldTakeANameThatBeginsAlikeForAnotherUser() {
        TabUser carol = user("c@pve", "/=");

        assertTrue(carol.owns("c@pve") && carol.owns("c@pve!ci"));
        assertFalse(carol.owns("c@pve2"));
        assertFalse(user("", "/=").owns(""));
    }

    @Test
    void shouldRequireTheDatacenterItselfForFindings() {
        String below =
                "/vms/0=VM.Audit /*=Sys.Audit,Datastore.Audit,SDN.Audit,Pool.Audit,Mapping.Audit";

        assertTrue(user("c@pve", "/=Sys.Audit " + below).auditsEverything());
        assertFalse(user("c@pve", below).auditsEverything());
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void shouldShowPermissionsToAnAdministratorOfSdnOnlyIfProxmoxDoes(int minor, boolean isShown)
            throws IOException {
        TabUser user = user("c@pve", "/sdn/zones/z=SDN.Allocate");
        Optional<ProxmoxRelease> release = Optional.of(new ProxmoxRelease(9, minor));

        assertEquals(
                isShown,
                new ObjectPrivileges(user, null, release)
                        .mayRead(new ObjectKey(ObjectKind.PERMISSION, "/sdn/zones/z u@pve")));
    }

    private static boolean mayRead(TabUser user, ObjectKey key) throws IOException {
        return new ObjectPrivileges(user, null, Optional.empty()).mayRead(key);
    }
}
