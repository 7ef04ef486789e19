package org.jpmxcfs.fuse.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.health.HealthReport.Finding;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthReportTest {
    private static final long NOW = 1_800_000_000L;
    private static final long DAY = 86_400L;

    private final HealthReport report = new HealthReport();

    @Test
    void shouldFindNothingWrongWithANodeThatServes() throws Exception {
        add("{'quorate':true,'trouble':'','database':{'lagMillis':60000,'lastError':''}}");
        report.addRoom(10L << 30);

        assertEquals(Level.OK, report.level());
        assertEquals(List.of(), report.findings());
    }

    @Test
    void shouldReportAnObserverThatRecordsNothingWhilePmxcfsServes() throws Exception {
        add("{'quorate':true,'trouble':'the disk is full'}");

        assertEquals(List.of(new Finding(Level.CRITICAL, "the disk is full")), report.findings());
    }

    @Test
    void shouldSayOnlyWhyAnObserverWithoutQuorumDoesNotRecord() throws Exception {
        add(
                "{'mode':'observer','quorate':false,'trouble':'pmxcfs has no quorum',"
                        + "'authors':{'trouble':'','nodes':[{'node':'a','state':'none'}]}}");

        assertEquals(
                List.of(new Finding(Level.CRITICAL, "pmxcfs has no quorum")), report.findings());
    }

    @Test
    void shouldNameAFailureOfTheJournalOnce() throws Exception {
        add("{'quorate':false,'trouble':'it failed: EIO','journal':{'lastError':'EIO'}}");

        assertEquals(
                List.of(new Finding(Level.CRITICAL, "changes are refused: it failed: EIO")),
                report.findings());
    }

    @Test
    void shouldAdviseAMemberThatNoOtherMemberAnswers() throws Exception {
        add("{'quorate':false,'cluster':{'quorate':false,'trouble':''},'members':[]}");

        String text = report.findings().toString();
        assertTrue(text.contains("docs/nodes.md#let-a-member-join-again"), text);
    }

    @Test
    void shouldRaiseNoAlarmForADirectoryThatIsComparedAndCannotBeRead() throws Exception {
        add("{'quorate':true,'baseline':{'directory':'/x','trouble':'/x does not exist'}}");

        assertEquals(Level.OK, report.level());
    }

    @Test
    void shouldRemarkOnNodesThatReportNoUsers() throws Exception {
        add(
                "{'quorate':true,'authors':{'trouble':'','nodes':[{'node':'a','state':'stopped'},"
                        + "{'node':'b','state':'reporting'},{'node':'c','state':'stopped'}]}}");

        String remark = "the observer is stopped on a, c, so most changes made there have no user";
        assertEquals(List.of(new Finding(Level.OK, remark)), report.findings());
    }

    @Test
    void shouldWarnIfThisNodeCannotExchangeUsers() throws Exception {
        add(
                "{'quorate':true,'authors':{'trouble':'no library','nodes':[{'node':'a','state':'none'}]}}");

        String warning = "users are not exchanged with the other nodes: no library";
        assertEquals(List.of(new Finding(Level.WARNING, warning)), report.findings());
    }

    @Test
    void shouldWarnOfAnUnknownChecksumInARaftCluster() throws Exception {
        add(
                "{'quorate':true,'tree':{'checksum':'ffffffffffffffff'},'cluster':{'quorate':true,'trouble':''}}");

        String text =
                "the checksum of the tree is unknown, so only 'jpmxcfs cluster status --verify' detects divergence; it restarts within seconds while this node has quorum";
        assertEquals(List.of(new Finding(Level.WARNING, text)), report.findings());
    }

    @Test
    void shouldRemarkOnAnUnknownChecksumThatNobodyCompares() throws Exception {
        add("{'quorate':true,'mode':'past','tree':{'checksum':'ffffffffffffffff'}}");
        assertEquals(List.of(), report.findings());

        add("{'quorate':true,'mode':'local','tree':{'checksum':'ffffffffffffffff'}}");

        String text =
                "the checksum of the tree is unknown; it restarts within seconds while this node takes changes";
        assertEquals(List.of(new Finding(Level.OK, text)), report.findings());
    }

    @Test
    void shouldNameRunningGuestsWithoutConfiguration() {
        report.addUnknownGuests(List.of(100L, 205L));

        assertEquals(
                List.of(
                        new Finding(
                                Level.CRITICAL,
                                "guests run here and have no configuration in the cluster: 100, 205; see"
                                        + " 'jpmxcfs node adopt --dry-run'")),
                report.findings());
    }

    @Test
    void shouldWarnWhileIpcClientsCannotConnect() throws Exception {
        add("{'quorate':true,'ipc':{'service':'pve2','trouble':'IPC: no room'}}");

        assertEquals(List.of(new Finding(Level.WARNING, "IPC: no room")), report.findings());
    }

    @Test
    void shouldWarnWhenTheLogServerTakesNoMessages() throws Exception {
        add(
                "{'quorate':true,'audit':{'socket':'/dev/log','index':5,"
                        + "'trouble':'/dev/log takes no messages'}}");

        assertEquals(
                List.of(new Finding(Level.WARNING, "/dev/log takes no messages")),
                report.findings());
    }

    @Test
    void shouldWarnOfServersThatCannotStart() throws Exception {
        add(
                "{'quorate':true,'web':{'url':'http://127.0.0.1:5411','trouble':''},"
                        + "'metrics':{'url':'http://127.0.0.1:1/metrics','trouble':'port 1 is taken'}}");

        assertEquals(List.of(new Finding(Level.WARNING, "port 1 is taken")), report.findings());
    }

    @Test
    void shouldWarnWhenTheAuditTrailDoesNotContinue() throws Exception {
        add("{'quorate':true,'journal':{'auditTrouble':'no space left'}}");

        assertEquals(
                List.of(new Finding(Level.WARNING, "the audit trail has failed: no space left")),
                report.findings());
    }

    @Test
    void shouldWarnOfAViewThatIsNotKept() throws Exception {
        add("{'quorate':true,'journal':{'viewTrouble':'the disk is full'}}");

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "the view of the history is not up to date: the disk is full")),
                report.findings());
    }

    @Test
    void shouldWarnOfAListenerOfTheTreeThatHasFailed() throws Exception {
        add("{'quorate':true,'tree':{'listenerTrouble':'TrialWatch: no such file'}}");

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "a part of the daemon misses all changes since it failed (restart"
                                        + " the daemon): TrialWatch: no such file")),
                report.findings());
    }

    @Test
    void shouldWarnOfAReaderThatKeepsOldEntries() throws Exception {
        add(
                "{'quorate':true,'journal':{'retentionTrouble':'process 7 is still reading the old journal entries'}}");

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "old entries cannot be deleted: process 7 is still reading the old journal entries")),
                report.findings());
    }

    /** The node is "a", and its lease has not ended. "d" is no voter. */
    @ParameterizedTest
    @CsvSource({
        "a, '', false",
        "b, '', false",
        "'', '', false",
        "a, d, false",
        "'', b, true",
        "a, c, true"
    })
    void shouldReportALostMajorityBeforeTheLeaseEnds(
            String leader, String online, boolean hasQuorum) throws Exception {
        add(raftStatus(leader, "abc", online));

        assertEquals(
                !hasQuorum,
                report.findings()
                        .contains(new Finding(Level.CRITICAL, "changes are refused: no quorum")));
    }

    @Test
    void shouldTrustALeaderThatReachesTheMajorityForThisNode() throws Exception {
        add(raftStatus("b", "abcde", "b"));

        assertEquals(Level.WARNING, report.level());
    }

    private static String raftStatus(String leader, String voters, String online) {
        List<String> members =
                Stream.of("a", "b", "c", "d", "e")
                        .map(name ->
                                "{'name':'%s','self':%b,'voter':%b,'online':%b}"
                                        .formatted(
                                                name,
                                                name.equals("a"),
                                                voters.contains(name),
                                                ("a" + online).contains(name)))
                        .toList();
        return "{'quorate':true,'cluster':{'quorate':true,'leader':'%s'},'members':%s}"
                .formatted(leader, members);
    }

    @Test
    void shouldSayTheWorstFirst() throws Exception {
        report.addRoom(100L << 20);
        add("{'quorate':false,'journal':{'lastError':'I/O error'}}");

        assertEquals(Level.CRITICAL, report.level());
        assertEquals(
                List.of(
                        new Finding(Level.CRITICAL, "changes are refused: no quorum"),
                        new Finding(Level.CRITICAL, "journal: I/O error"),
                        new Finding(Level.WARNING, "100 MiB left on the disk")),
                report.findings());
    }

    @Test
    void shouldWarnOfMembersThatAreAwayOrWhoseCertificatesEnd() throws Exception {
        add(
                "{'quorate':true,'members':[{'name':'node2','online':false},"
                        + ("{'name':'node3','online':true,'lag':20000,'certificateEndTime':"
                                + (NOW + 20 * DAY)
                                + "}]}"));

        assertEquals(
                List.of(
                        new Finding(Level.WARNING, "node2 is offline"),
                        new Finding(Level.WARNING, "node3 lags by 20000 entries"),
                        new Finding(
                                Level.WARNING,
                                "the certificate of node3 ends in 20 days; restart jpmxcfs there, which renews it")),
                report.findings());
    }

    @Test
    void shouldSayThatACertificateHasExpired() throws Exception {
        add(
                "{'quorate':true,'members':[{'name':'node3','online':true,'certificateEndTime':%d}]}"
                        .formatted(NOW - 1));

        assertEquals(
                List.of(
                        new Finding(
                                Level.CRITICAL,
                                "the certificate of node3 has expired; restart jpmxcfs there, which renews it")),
                report.findings());
    }

    @Test
    void shouldWarnWhenTheLastGoodBackupIsTooOld() {
        report.addBackup(backup(NOW - 30 * DAY, NOW - 2 * DAY, null), NOW);
        assertEquals(List.of(), report.findings());

        report.addBackup(backup(NOW - 30 * DAY, NOW - 3 * DAY, null), NOW);
        report.addBackup(backup(NOW - 5 * DAY, null, null), NOW);
        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING, "the last good backup of this node is 72 hours old"),
                        new Finding(
                                Level.WARNING,
                                "no backup of this node has succeeded for 120 hours")),
                report.findings());
    }

    /** Otherwise nothing would be said for years if the later ones fail. */
    @Test
    void shouldWarnOfABackupThatWasMadeWithAClockInTheFuture() {
        report.addBackup(backup(NOW - 5 * DAY, NOW + DAY, null), NOW);
        assertEquals(List.of(), report.findings());

        report.addBackup(backup(NOW - 5 * DAY, NOW + 3000 * DAY, null), NOW);

        assertEquals(Level.WARNING, report.level());
        String text = report.findings().get(0).text();
        assertTrue(text.contains("is dated in the future"), text);
    }

    @Test
    void shouldWarnOfAnotherMachineThatKeepsBackupsUnderTheSameName() {
        report.addBackup(backup(NOW, NOW, "/mnt/nas"), NOW);

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "another machine keeps backups in /mnt/nas under this node's name:"
                                        + " give each machine a directory of its own")),
                report.findings());
    }

    private static BackupRecord backup(long since, Long good, String shared) {
        return new BackupRecord(since, good, 2 * DAY, "0a0a0a0a", shared);
    }

    @Test
    void shouldWarnOfClocksThatDifferAndOfADiskThatIsSlow() throws Exception {
        add(
                "{'quorate':true,'journal':{'oldestUnsyncedMillis':90000},'members':["
                        + "{'name':'node2','online':true,'clockAheadMillis':-7100},"
                        + "{'name':'node3','online':true,'clockAheadMillis':900}]}");

        assertEquals(
                List.of(
                        new Finding(Level.WARNING, "changes have waited for the disk for 90 s"),
                        new Finding(Level.WARNING, "the clock of node2 is 7 s behind")),
                report.findings());
    }

    @Test
    void shouldNameTheDiskSoonIfASyncDoesNotEnd() throws Exception {
        add("{'quorate':true,'journal':{'oldestUnsyncedMillis':9000,'runningSyncMillis':9000}}");

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "a sync of the journal has taken 9 s so far: most likely the disk of the data directory hangs; see 'dmesg'")),
                report.findings());
    }

    @Test
    void shouldSayWhyAMemberIsNotReached() throws Exception {
        String why = "the other node refuses this node: the clocks differ by at least 3h";
        add("{'members':[{'name':'node2','online':false,'linkTrouble':'" + why + "'}]}");

        assertEquals(
                List.of(new Finding(Level.WARNING, "node2 is offline: " + why)), report.findings());
    }

    @Test
    void shouldWarnOfALinkThatIsDown() throws Exception {
        add(
                "{'members':[{'name':'node2','online':true,'links':[{'link':0,'address':'a','up':true},"
                        + "{'link':1,'address':'b','up':false,'trouble':'no answer'}]}]}");

        assertEquals(
                List.of(new Finding(Level.WARNING, "link 1 to node2 (b) is down: no answer")),
                report.findings());
    }

    @Test
    void shouldBeCriticalWhenNothingIsMountedOrTheDiskIsFull() {
        report.add(Level.CRITICAL, "/etc/pve: jpmxcfs is not mounted here");
        report.addRoom(1L << 20);

        assertEquals(Level.CRITICAL, report.level());
        assertEquals(2, report.findings().size());
    }

    @Test
    void shouldBeUnknownUnlessSomethingIsKnownToBeCritical() {
        report.add(Level.UNKNOWN, "/etc/pve: only root may read the status of this mount");
        report.addRoom(100L << 20);
        assertEquals(Level.UNKNOWN, report.level());
        assertEquals(3, report.level().exitStatus());

        report.addRoom(1L << 20);
        assertEquals(Level.CRITICAL, report.level());
        assertEquals(2, report.level().exitStatus());
    }

    @Test
    void shouldWarnOfChangesThatAMergeHasRemoved() throws Exception {
        add(
                "{'quorate':true,'cluster':{'engine':'corosync','quorate':true,"
                        + "'overwrittenChanges':{'node3':5}}}");

        assertEquals(
                List.of(
                        new Finding(
                                Level.WARNING,
                                "a merge has removed 5 changes of node3: see 'jpmxcfs history"
                                        + " --superseded' there")),
                report.findings());
    }

    @Test
    void shouldNotAdviseTheHistoryOfANodeThatHasNone() throws Exception {
        add(
                "{'quorate':true,'cluster':{'engine':'corosync','quorate':true,"
                        + "'overwrittenChanges':{'node3':5}},"
                        + "'authors':{'nodes':[{'node':'node3','state':'none'}],'trouble':''}}");

        assertEquals(
                "a merge has removed 5 changes of node3: no observer is known there, so they may"
                        + " have to be made again",
                report.findings().get(0).text());
    }

    @Test
    void shouldWarnOfAWitnessThatAnswersAndTakesNoChanges() throws Exception {
        add(
                "{'quorate':true,'members':[{'name':'node3','kind':'witness','online':false,"
                        + "'quorate':false,'trouble':'the disk is full'}]}");

        String text =
                "node3, the witness, is offline, so the loss of a node would stop the cluster: the disk is full";
        assertEquals(List.of(new Finding(Level.WARNING, text)), report.findings());
    }

    @Test
    void shouldNameTheMtuOfALinkThatDropsLargePackets() throws Exception {
        add(
                "{'quorate':true,'members':[{'name':'node2','online':true,'links':"
                        + "[{'link':1,'address':'10.0.0.2','up':true,'dropsLargePackets':true}]}]}");

        String text =
                "link 1 to node2 (10.0.0.2) drops large packets, which Raft avoids and other programs do not: give all interfaces and switches of that network the same MTU";
        assertEquals(List.of(new Finding(Level.WARNING, text)), report.findings());
    }

    @Test
    void shouldRemarkOnTheElectionsAndLossesOfQuorumOfTheLastDay() throws Exception {
        add(
                "{'quorate':true,'cluster':{'quorate':true,'trouble':'','quorumLossesLastDay':1,'electionsLastDay':3}}");

        String text = "3 elections and 1 quorum outage in the last day";
        assertEquals(List.of(new Finding(Level.OK, text)), report.findings());
    }

    @Test
    void shouldWarnOfALossThatMayRebootAllNodes() throws Exception {
        add(
                "{'quorate':true,'cluster':{'engine':'corosync','quorate':true,"
                        + "'nodeLossMillis':49500,'fencingRisk':'blocked for 49.5 s'}}");

        assertEquals(List.of(new Finding(Level.WARNING, "blocked for 49.5 s")), report.findings());
    }

    private void add(String json) throws Exception {
        byte[] bytes = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        report.addStatus(StatusJson.read(bytes, NodeStatus.class), NOW);
    }
}
