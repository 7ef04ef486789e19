package org.jpmxcfs.fuse.history.undo.reversal;

import static java.util.stream.Collectors.joining;
import static org.jpmxcfs.fuse.history.undo.reversal.ShortForm.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The present and the wanted content of a file, each in {@link ShortForm}. */
class ClusterUpdateTest {
    @ParameterizedTest(name = "{3}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    user.cfg; group:g:::|acl:1:/:@g:NoAccess:|; group:g:::|; set /access/acl --delete=1 --groups=g --path=/ --roles=NoAccess
                    user.cfg; user:u@pve:1:0:|token:u@pve!tt:0:1::|; user:u@pve:1:0:|token:u@pve!tt:0:1::|acl:0:/vms:u@pve!tt:NoAccess:|; set /access/acl --path=/vms --propagate=0 --roles=NoAccess --tokens=u@pve!tt
                    user.cfg; pool:p::101::|pool:q::100::|; pool:p::100::|pool:q::101::|; set /pools --delete=1 --poolid=p --vms=101 + set /pools --delete=1 --poolid=q --vms=100 + set /pools --poolid=p --vms=100 + set /pools --poolid=q --vms=101
                    user.cfg; pool:p::::vnet/z/a:|; pool:p::::vnet/z/b:|; set /pools --delete=1 --network=vnet/z/a --poolid=p + set /pools --network=vnet/z/b --poolid=p
                    user.cfg; pool:p::::vnet/z/v:|pool:q::::|; pool:p::::vnet/z/v:|pool:q::100::|; set /pools --poolid=q --vms=100
                    user.cfg; pool:p:::::|; pool:p::100::|; set /pools --poolid=p --vms=100
                    user.cfg; |; pool:p:a%3A b::nas:|; create /pools --poolid=p + set /pools --comment=a: b --poolid=p + set /pools --poolid=p --storage=nas
                    storage.cfg; dir: aa|>content iso|>disable|; dir: aa|>content iso,backup|; set /storage/aa --content=backup,iso --delete=disable
                    jobs.cfg; -; vzdump: j|>all 0|>comment a%3A b|>exclude-path /a|>exclude-path /b|>vmid 100|; create /cluster/backup --all=0 --comment=a: b --exclude-path=/a --exclude-path=/b --id=j --vmid=100
                    jobs.cfg; vzdump: j|>all 1|; |; delete /cluster/backup/j
                    ha/resources.cfg; |; ct: 100|>state stopped|; create /cluster/ha/resources --sid=ct:100 --state=stopped
                    ha/rules.cfg; node-affinity: r|>disable 1|; node-affinity: r|>disable 0|; set /cluster/ha/rules/r --delete=disable --type=node-affinity
                    ha/rules.cfg; node-affinity: r|; node-affinity: r|>comment 5%25 %C3%BC|; set /cluster/ha/rules/r --comment=5%25 %C3%BC --type=node-affinity
                    ha/rules.cfg; node-affinity: s|>resources vm:100|; node-affinity: r|>resources vm:100|; delete /cluster/ha/rules/s + create /cluster/ha/rules --resources=vm:100 --rule=r --type=node-affinity
                    sdn/subnets.cfg; |; subnet: z-fd00::-64|>vnet v|>snat 1|; create /cluster/sdn/vnets/v/subnets --snat=1 --subnet=fd00::/64 --type=subnet
                    sdn/subnets.cfg; |; subnet: z-fd00::-64|>vnet v|>later 1|; create /cluster/sdn/vnets/v/subnets --later=1 --subnet=fd00::/64 --type=subnet
                    sdn/subnets.cfg; subnet: z-10.0.0.0-8|>vnet v|; |; delete /cluster/sdn/vnets/v/subnets/z-10.0.0.0-8
                    """)
    void shouldSendTheRequestsOfTheTable(String path, String present, String wanted, String sent) {
        assertEquals(
                sent,
                update(path, present, wanted).orElseThrow().requests().stream()
                        .map(request -> String.join(" ", request.arguments()))
                        .collect(joining(" + ")));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    a new storage; storage.cfg; |; lvm: aa|>base s:lun|
                    a removed storage; storage.cfg; pbs: aa|; |
                    a fixed setting; storage.cfg; dir: aa|>path /a|; dir: aa|>path /b|
                    a comment line; storage.cfg; # mine|dir: aa|; # mine|dir: aa|>disable|
                    a section that Proxmox drops; storage.cfg; dir: aa|dir: bb|; dir: aa|>disable|dir: bb|
                    a permission with its user; user.cfg; |; user:u@pve:1:0::::::|acl:1:/:u@pve:NoAccess:|
                    a permission that Proxmox ignores; user.cfg; acl:1:/:nobody@pve:NoAccess:|; |
                    a guest that Proxmox ignores; user.cfg; pool:p::100::|pool:q::100::|; pool:p::100::|pool:q::::|
                    an extra field of a permission; user.cfg; |; acl:1:/:root@pam:NoAccess:later:|
                    a removed pool; user.cfg; pool:p::::|; |
                    another type of job; jobs.cfg; realm-sync: j|; |
                    an unknown setting; jobs.cfg; |; vzdump: j|>later a|
                    one of another object; storage.cfg; dir: aa|>later 1||dir: bb|; dir: aa|>later 1||dir: bb|>disable|
                    an unknown type of line; user.cfg; quota:a:5:|; quota:a:5:|pool:p::::|
                    an unknown list; sdn/subnets.cfg; |; subnet: z-10.0.0.0-8|>vnet v|>later a|>later b|
                    a secret; jobs.cfg; vzdump: j|; vzdump: j|>password x|
                    a secret in a comment; jobs.cfg; vzdump: j|; vzdump: j|>comment **Password:** x|
                    an id that is no part of a route; jobs.cfg; vzdump: ../a|; |
                    a removed resource; ha/resources.cfg; vm: 100|; |
                    another VNet; sdn/subnets.cfg; subnet: z-10.0.0.0-8|>vnet v|; subnet: z-10.0.0.0-8|>vnet w|
                    a firewall; firewall/cluster.fw; |; [RULES]|IN DROP|
                    only the order; jobs.cfg; vzdump: j||vzdump: k|; vzdump: k||vzdump: j|
                    """)
    void shouldLeaveToAWriteOfTheFile(String what, String path, String present, String wanted) {
        assertEquals(Optional.empty(), update(path, present, wanted), what);
    }

    @Test
    void shouldWriteManyChangesAtOnce() {
        assertTrue(update("user.cfg", "|", grants(RequestPlanner.REQUESTS_MAX)).isPresent());
        assertTrue(update("user.cfg", "|", grants(RequestPlanner.REQUESTS_MAX + 1)).isEmpty());
    }

    private static String grants(int count) {
        return IntStream.range(0, count)
                .mapToObj("acl:1:/vms/1%d:root@pam:NoAccess:|"::formatted)
                .collect(joining());
    }

    @Test
    void shouldTellAMissedSettingFromADefaultThatProxmoxAdds() {
        ApiUpdate update =
                update(
                                "jobs.cfg",
                                "vzdump: j|>mode stop|>node a|",
                                "vzdump: j|>all 0|>mode stop|>vmid 100|")
                        .orElseThrow();
        Optional<byte[]> withDefault = content("vzdump: j|>enabled 1|>mode stop|>vmid 100|");

        assertEquals(List.of(), update.missedIn(withDefault));
        assertEquals(
                List.of("jobs.cfg: when saving the file, Proxmox also changed enabled of job j"),
                update.remarksOn(withDefault));
        assertEquals(List.of("mode of job j"), update.missedIn(content("vzdump: j|>vmid 100|")));
        assertEquals(
                List.of("node of job j"),
                update.missedIn(content("vzdump: j|>mode stop|>node a|>vmid 100|")));
        assertEquals(List.of("job j"), update.missedIn(content("|")));
    }

    @Test
    void shouldGuardAnEditByDigestAndCreateAfterWhatItNames() {
        String subnet = "subnet: z-10.0.0.0-8|>vnet v|";
        ApiUpdate edit = update("sdn/subnets.cfg", subnet, subnet + ">snat 1|").orElseThrow();
        ApiUpdate creation = update("sdn/subnets.cfg", "-", subnet).orElseThrow();
        ApiUpdate removal = update("sdn/subnets.cfg", subnet, "-").orElseThrow();

        assertEquals(content(subnet).map(ProxmoxApi::digest), edit.digest());
        assertEquals(Optional.empty(), removal.digest());
        assertTrue(creation.prerequisites().contains("sdn/vnets.cfg"));
        assertEquals(Set.of(), removal.prerequisites());
        assertEquals(Optional.empty(), removal.completed(content("")));
    }

    private static Optional<ApiUpdate> update(String path, String present, String wanted) {
        return ApiUpdate.of(path, content(present), content(wanted));
    }
}
