package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.NodeSteps.ADDRESS;
import static org.jpmxcfs.fuse.it.crash.TestNode.NODE1;
import static org.jpmxcfs.fuse.it.crash.TestNode.NODE2;
import static org.jpmxcfs.fuse.it.crash.TestNode.NODE3;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;
import org.jpmxcfs.fuse.it.crash.TestNode;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/** A crash of all nodes at any moment at which node1 joins a Raft cluster, or gets its tree. */
final class ClusterCrashIT extends CrashTests {
    @Override
    protected List<Procedure> procedures() {
        Step join = ClusterCrashIT::join;
        Step catchUp = ClusterCrashIT::catchUp;
        return List.of(
                Procedure.of("cluster join", ClusterCrashIT::invite, join)
                        .recoveredBy(ClusterCrashIT::finishJoin),
                Procedure.of("a snapshot from the leader", ClusterCrashIT::outrunNode1, catchUp)
                        .recoveredBy(ClusterCrashIT::startAll));
    }

    @Override
    protected List<Procedure> rareProcedures() {
        Step leave = NodeSteps::leaveCluster;
        Step catchUp = ClusterCrashIT::catchUp;
        return List.of(
                Procedure.of(
                                "cluster leave before the first start",
                                ClusterCrashIT::joinOnly,
                                leave)
                        .recoveredBy(leave.then(CrashMachine::start))
                        .durable(),
                Procedure.of("a member's lost tree", ClusterCrashIT::loseTree, catchUp)
                        .saying("copies the tree of another member")
                        .recoveredBy(ClusterCrashIT::startAll),
                Procedure.of(
                                "a member's lost tree with a log",
                                ClusterCrashIT::loseTreeWithLog,
                                ClusterCrashIT::catchUp)
                        .saying("copies the tree of another member")
                        .recoveredBy(ClusterCrashIT::startAll)
                        .comparing(ClusterCrashIT::requireKeptLog));
    }

    /** Leaves node2 running as the first member, and node1 stopped with a guest. */
    private static void createCluster(CrashMachine machine) throws Exception {
        NodeSteps.createNode(machine);
        machine.run(
                "cluster",
                "create",
                "home",
                ADDRESS,
                NODE2.portOption(),
                "--node=node2",
                NODE2.dataDirOption());
        machine.start(NODE2);
        machine.save(NODE2, "cluster.cfg");
    }

    private static void invite(CrashMachine machine) throws Exception {
        createCluster(machine);
        tryInvite(machine, NODE1).requireSuccess();
    }

    private static CommandRun tryInvite(CrashMachine machine, TestNode node) throws Exception {
        return machine.tryRun(
                "cluster",
                "invite",
                node.nodeName(),
                "--out=" + machine.file("/var/lib/token"),
                "--mount=" + NODE2.mountPoint());
    }

    private static CommandRun tryJoin(CrashMachine machine, TestNode node) throws Exception {
        return machine.tryRun(
                "cluster",
                "join",
                "--token-file=" + machine.file("/var/lib/token"),
                ADDRESS,
                node.portOption(),
                "--yes",
                "--node=" + node.nodeName(),
                node.dataDirOption());
    }

    private static void join(CrashMachine machine) throws Exception {
        tryJoin(machine, NODE1).requireSuccess();
        machine.start();
        awaitFile(machine, NodeSteps.GUEST);
    }

    private static void finishJoin(CrashMachine machine) throws Exception {
        if (NodeState.isMember(machine.data())) {
            machine.startTogether(NODE1, NODE2);
        } else {
            machine.start(NODE2);
            NodeSteps.expireLocks(machine, NODE2);
            joinAgain(machine);
            machine.start();
        }
        awaitFile(machine, NodeSteps.GUEST);
    }

    /** Follows the remedies of the refusals, if the cluster has admitted node1 before the crash. */
    private static void joinAgain(CrashMachine machine) throws Exception {
        CommandRun join = tryJoin(machine, NODE1);
        if (join.status() == 0) {
            return;
        }
        assertTrue(join.err().contains("'jpmxcfs cluster invite "), join::toString);
        CommandRun invitation = tryInvite(machine, NODE1);
        if (invitation.status() != 0) {
            assertTrue(
                    invitation.err().contains("'jpmxcfs cluster remove node1'"),
                    invitation::toString);
            machine.run("cluster", "remove", "--yes", "node1", "--mount=" + NODE2.mountPoint());
            tryInvite(machine, NODE1).requireSuccess();
        }
        tryJoin(machine, NODE1).requireSuccess();
    }

    private static void joinOnly(CrashMachine machine) throws Exception {
        invite(machine);
        tryJoin(machine, NODE1).requireSuccess();
        machine.stop();
        machine.withdrawPromises();
    }

    /** node1 joins last, so that the tree that it receives names both other members. */
    private static void createThreeMembers(CrashMachine machine) throws Exception {
        createCluster(machine);
        tryInvite(machine, NODE3).requireSuccess();
        tryJoin(machine, NODE3).requireSuccess();
        machine.start(NODE3);
        awaitVoters(machine, 2);
        tryInvite(machine, NODE1).requireSuccess();
        join(machine);
        awaitVoters(machine, 3);
    }

    private static void awaitVoters(CrashMachine machine, int count) {
        Until.holds(
                count + " members vote",
                () ->
                        machine.status(NODE2).order().members().stream()
                                        .filter(OrderStatus.Member::voter)
                                        .count()
                                == count);
    }

    /** Leaves node1 so far behind that the others no longer have the entries that it lacks. */
    private static void outrunNode1(CrashMachine machine) throws Exception {
        createThreeMembers(machine);
        long lastIndex = machine.status(NODE1).journal().lastIndex();
        machine.stop();
        machine.limitHistory();
        machine.startTogether(NODE2, NODE3);
        machine.save(NODE2, "outrun.cfg");
        machine.churn(NODE2, 2 * CrashMachine.HISTORY_BYTES);
        NodeSteps.awaitDeletion(machine, NODE2, lastIndex + 1);
        NodeSteps.awaitDeletion(machine, NODE3, lastIndex + 1);
        machine.stop();
        machine.clearOptions();
        machine.startTogether(NODE2, NODE3);
        machine.save(NODE2, "missed.cfg");
    }

    private static void loseTree(CrashMachine machine) throws Exception {
        createThreeMembers(machine);
        machine.stop(NODE1);
        machine.save(NODE2, "missed.cfg");
        Files.writeString(machine.data().database(), "nothing that SQLite could read");
        Files.delete(machine.data().base());
    }

    private static void loseTreeWithLog(CrashMachine machine) throws Exception {
        loseTree(machine);
        Files.write(Path.of(machine.data().database() + "-wal"), new byte[8 << 10]);
        NodeSteps.makeLogUnknown(machine);
    }

    private static String requireKeptLog(CrashMachine machine) throws Exception {
        assertTrue(NodeSteps.hasFile(machine.data().path(), "config.db.2*-wal"));
        return "kept";
    }

    private static void startAll(CrashMachine machine) throws Exception {
        machine.startTogether(NODE1, NODE2, NODE3);
    }

    private static void catchUp(CrashMachine machine) throws Exception {
        machine.start();
        awaitFile(machine, "missed.cfg");
    }

    private static void awaitFile(CrashMachine machine, String path) {
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> "node1 has " + path,
                () -> Files.exists(machine.served(NODE1, path)));
    }
}
