package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.NodeSteps.ADDRESS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.it.crash.CallFailure;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;
import org.jpmxcfs.fuse.it.crash.TestNode;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/** A crash at any moment of what the only member of a cluster and its administrator do. */
final class MemberCrashIT extends CrashTests {
    private static final String FOREIGN_CONF =
            new String(StartedNode.conf("other1", "other2"), StandardCharsets.UTF_8)
                    .replace("home", "other");

    @Override
    protected List<Procedure> procedures() {
        Step start = CrashMachine::start;
        Step member = MemberCrashIT::createMember;
        Step create = MemberCrashIT::create;
        Step leave = NodeSteps::leaveCluster;
        Step recover = MemberCrashIT::recover;
        Step besideCorosync = member.then(MemberCrashIT::startCorosync);
        Step toCorosync = machine -> switchTo(machine, "corosync");
        Step toRaft = machine -> switchTo(machine, "raft");
        return List.of(
                Procedure.of("cluster create", NodeSteps::createNode, create.then(start))
                        .recoveredBy(create.then(start))
                        .durable(),
                Procedure.of("cluster leave", member, leave)
                        .recoveredBy(leave.then(start))
                        .durable(),
                Procedure.of("cluster recover", member, recover)
                        .recoveredBy(recover.then(start))
                        .durable(),
                Procedure.of("a member's restart and stop", member, MemberCrashIT::restartAndStop),
                Procedure.of(
                        "a member's full disk",
                        member.then(MemberCrashIT::fillDisk),
                        machine -> NodeSteps.runOnce(machine, "full.cfg")),
                Procedure.of(
                                "the switch to Raft",
                                besideCorosync.then(toCorosync).then(CrashMachine::stop),
                                toRaft)
                        .recoveredBy(toRaft));
    }

    @Override
    protected List<Procedure> rareProcedures() {
        Step start = CrashMachine::start;
        Step member = MemberCrashIT::createMember;
        Step besideCorosync = member.then(MemberCrashIT::startCorosync);
        Step toCorosync = machine -> switchTo(machine, "corosync");
        Step clear = CrashMachine::clearOptions;
        Step alone = CrashMachine::serveAlone;
        Step restore = machine -> NodeSteps.restore(machine, "--new-cluster=other");
        return List.of(
                Procedure.of("a member's hand edit", member.then(MemberCrashIT::edit), start)
                        .saying("was changed by another program", "rebuilt from the journal"),
                Procedure.of("a member's deleted file", member, MemberCrashIT::deleteAuthority)
                        .recoveredBy(MemberCrashIT::restoreAuthority),
                Procedure.of("the switch to Corosync", besideCorosync, toCorosync)
                        .recoveredBy(toCorosync),
                Procedure.of(
                                "the renewal of a certificate",
                                member.then(MemberCrashIT::shortenCertificate),
                                start)
                        .comparing(MemberCrashIT::requireRenewed),
                Procedure.of(
                        "a full disk with a backup by hard links",
                        member.then(MemberCrashIT::linkMark).then(MemberCrashIT::fillDisk),
                        machine -> NodeSteps.runOnce(machine, "full.cfg")),
                Procedure.of("a member that serves alone", member, alone.then(start))
                        .recoveredBy(clear.then(NodeSteps::leaveCluster).then(start)),
                Procedure.of(
                                "a member beside another cluster's file",
                                member.then(MemberCrashIT::writeForeignConf),
                                start)
                        .saying("may belong to another cluster")
                        .comparing(machine ->
                                NodeSteps.requireCopy(machine, "/etc/corosync", FOREIGN_CONF)),
                Procedure.of(
                                "a member's restore as a new cluster",
                                member.then(NodeSteps::backUp),
                                restore)
                        .recoveredBy(restore.then(start))
                        .durable());
    }

    private static void shortenCertificate(CrashMachine machine) throws Exception {
        LinkIdentity link = ClusterFiles.in(machine.data()).load().link();
        machine.start();
        String key = Files.readString(machine.served(TestNode.NODE1, ClusterAuthority.KEY_PATH));
        machine.stop();
        X509Certificate ending =
                Authority.of(Pem.privateKey("the tree", key), link.authority(), new SecureRandom())
                        .issue(
                                "node1",
                                link.certificate().getPublicKey(),
                                30,
                                InstantSource.system());
        Files.writeString(machine.data().cluster().resolve("node.crt"), Pem.of(ending));
    }

    private static String requireRenewed(CrashMachine machine) throws Exception {
        LinkIdentity link = ClusterFiles.in(machine.data()).load().link();
        assertFalse(Certificates.isRenewalDue(link.certificate(), InstantSource.system()));
        return "renewed";
    }

    private static void writeForeignConf(CrashMachine machine) throws Exception {
        Files.writeString(machine.file("/etc/corosync/corosync.conf"), FOREIGN_CONF);
    }

    private static void linkMark(CrashMachine machine) throws Exception {
        Files.createLink(machine.file("/var/lib/mark-in-backup"), machine.data().mark());
    }

    /** A crash has interrupted an earlier exchange of the mark with a spare file. */
    private static void fillDisk(CrashMachine machine) throws Exception {
        Path mark = machine.data().mark();
        Files.move(Path.of(mark + ".spare2"), Path.of(mark + ".replaced"));
        machine.inject(CallFailure.ofCreation(".*/mark[.]json[.]new"));
    }

    private static void createMember(CrashMachine machine) throws Exception {
        NodeSteps.createNode(machine);
        create(machine);
        NodeSteps.runOnce(machine, "member.cfg");
    }

    private static void create(CrashMachine machine) throws Exception {
        NodeSteps.repeat(
                machine, "is in cluster home already", "cluster", "create", "home", ADDRESS);
    }

    private static void restartAndStop(CrashMachine machine) throws Exception {
        NodeSteps.restart(machine);
        machine.stop();
    }

    private static void edit(CrashMachine machine) throws Exception {
        NodeSteps.editGuest(machine.data().database(), "cores: 3");
    }

    /** The member writes the files of its membership again, at the latest when it stops. */
    private static void deleteAuthority(CrashMachine machine) throws Exception {
        machine.start();
        Files.move(machine.data().cluster().resolve("ca.crt"), machine.outside("ca.crt"));
        machine.stop();
    }

    /** If the crash has come first, the start says "restore the file from a backup". */
    private static void restoreAuthority(CrashMachine machine) throws Exception {
        Path authority = machine.data().cluster().resolve("ca.crt");
        boolean isRewritten = !NodeRecord.of(machine.data()).moves().isEmpty();
        if (!isRewritten && Files.notExists(authority)) {
            Files.copy(machine.outside("ca.crt"), authority);
            machine.syncAll();
        }
        machine.start();
    }

    /** The refusal points to the manual, which names the other two commands. */
    private static void recover(CrashMachine machine) throws Exception {
        CommandRun run = machine.tryRun("cluster", "recover", "--force-new-cluster", "--yes");
        if (run.status() != 0) {
            assertTrue(run.err().contains("after an interrupted recovery, see"), run::toString);
            NodeSteps.leaveCluster(machine);
            create(machine);
        }
    }

    private static void startCorosync(CrashMachine machine) throws Exception {
        Prerequisites.requireProgram("corosync", "corosync");
        Files.createDirectories(machine.file("/var/lib/corosync"));
        machine.system("corosync-keygen");
        machine.startInBackground("corosync", "-f");
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> "Corosync has quorum",
                () -> machine.trySystem("corosync-quorumtool", "-s").status() == 0);
    }

    private static void switchTo(CrashMachine machine, String engine) throws Exception {
        machine.start();
        machine.save("before-" + engine + ".cfg");
        NodeSteps.expireLocks(machine, TestNode.NODE1);
        NodeSteps.repeat(machine, " already", "cluster", "switch-engine", "--yes", engine);
    }
}
