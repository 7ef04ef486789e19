package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The services of a cluster of three machines are killed and upgraded under the clients of one of
 * them, and under Proxmox's HA on all. {@code -Djpmxcfs.kills=N} kills more often.
 */
@Timeout(1_800)
@LongTest(Subject.SERVICE)
class KilledMemberIT {
    private static final int NODES = 3;
    private static final int KILLS = Integer.getInteger("jpmxcfs.kills", 3);
    private static final int KILLS_FOR_ONE_OF_LEADER = 4;
    private static final String LEADER =
            "jpmxcfs cluster status --json | grep -o '\"leader\" *: *[^,]*'";
    private static final long ANSWER_SECONDS_MAX = 40; // with a start on a busy machine

    /** Starts ahead of time, so that its change comes before the node notices the lost link. */
    private static final String CHANGE_AT_END_OF_INPUT =
            "warn qq(ready\\n); <STDIN>; mkdir '/etc/pve/made' or die $!";

    @AutoClose private BootedNodes machines;
    private List<BootedSystem> nodes;

    @BeforeEach
    void makeCluster() throws IOException {
        machines = BootedNodes.of(KilledMemberIT.class, NODES);
        HandoverClients.share(machines.shared(""));
        NewerPackage.ofTheSameBuild(machines.shared(""));
        nodes = machines.bootCluster(NODES, HandoverClients.STARTS + "systemctl start jpmxcfs");
    }

    /** One cluster for both, since it takes many starts of Java to make. */
    @Test
    void shouldServeThroughKillsAndUpgradesAndAnswerWithoutAMajority() throws Exception {
        serveClientsAndHaThroughKillsAndUpgrades();
        answerWithinABoundWithoutAMajority();
    }

    private void serveClientsAndHaThroughKillsAndUpgrades() throws Exception {
        BootedSystem node = nodes.get(0);
        Path place = Files.createDirectory(machines.beside("clients"));
        HandoverClients clients = new HandoverClients(node, place);
        List<HaClient> others = new ArrayList<>();
        for (BootedSystem other : nodes.subList(1, NODES)) {
            others.add(HaClient.start(other, place.resolve("ha-of-another" + others.size())));
        }
        int handovers = 0;
        for (int i = 0; i < KILLS; i++) {
            BootedSystem killed = i % KILLS_FOR_ONE_OF_LEADER == 1 ? leader() : node;
            killed.sh(HandoverClients.KILL);
            handovers += killed == node ? 1 : 0;
        }
        clients.slowDown();
        for (BootedSystem upgraded : nodes) {
            upgraded.sh("apt-get install -y --no-install-recommends /shared/newer.deb");
        }
        clients.requireServed(handovers + 1);
        for (HaClient other : others) {
            nodes.get(1 + others.indexOf(other)).sh("touch /run/enough");
            System.out.println("BENCH on another node: " + other.requireRenewed() + " ms");
        }
    }

    private BootedSystem leader() {
        String line = nodes.get(0).sh(LEADER);
        return nodes.stream()
                .filter(node -> line.contains("node" + (nodes.indexOf(node) + 1)))
                .findFirst()
                .orElse(nodes.get(0)); // an election
    }

    private void answerWithinABoundWithoutAMajority() throws Exception {
        // given a change that no other node gets
        BootedSystem node = nodes.get(0);
        node.sh("echo kept >/etc/pve/kept");
        Path said = machines.beside("said");
        Process client = node.start(said, "perl", "-e", CHANGE_AT_END_OF_INPUT);
        Until.holds("the client is ready", () -> Files.size(said) > 0);
        machines.host(1).unplug();
        long began = System.nanoTime();
        client.getOutputStream().close();

        // when
        node.sh(HandoverClients.KILL);

        // then
        assertTrue(client.waitFor(ANSWER_SECONDS_MAX, TimeUnit.SECONDS), "no answer");
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        assertTrue(Files.readString(said).contains("Connection timed out"), Files.readString(said));
        assertEquals("kept\n", node.sh("cat /etc/pve/kept"));
        assertTrue(node.run("mkdir", "/etc/pve/other").toString().contains("Permission denied"));
        System.out.println("BENCH the change had its answer after " + seconds + " s");

        // and
        machines.host(1).plugIn();
        Until.holds("changes are made again", () -> node.run("mkdir", "/etc/pve/b").status() == 0);
    }
}
