package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.status.StatusJson;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The commands that speak of guests and settings: history, blame, query, show and diff. */
@Tag("slow")
class SettingsCommandsTest {
    private static final String DB =
            """
            #=HYPERLINK("x")
            cipassword: tiger
            memory: 4096
            name: db
            net0: virtio=BC:24:11:00:00:01,bridge=vmbr1,tag=7
            scsi0: nas:vm-103-disk-0,size=1.5G
            """;

    @TempDir static Path dir;

    @BeforeAll
    static void writeJournal() throws IOException {
        try (ClusterStory story = new ClusterStory(dir)) {
            story.by(worker("terraform@pve!production", ""))
                    .save(vm("node1", 103), DB) // 6
                    .save("storage.cfg", "nfs: nas\n\tcontent images,backup\n\tdisable\n") // 9
                    .save("user.cfg", "acl:1:/vms/103:@ops:PVEVMUser:\n") // 12
                    .later(worker("ops@pve", "update VM 103: -memory 512"))
                    .save(
                            vm("node1", 103),
                            DB.replace("4096", "512").replace("vmbr1", "vmbr2")) // 15
                    .later(worker("ops@pve", ""))
                    .save("nodes/node1/lrm_status", "{}") // 18
                    .edit(vm("node1", 103), "memory", "lock: backup\nmemory") // 21
                    .later(story.task("ops@pve", "qmigrate 103"))
                    .move(vm("node1", 103), vm("node2", 103)); // 24
        }
    }

    @Test
    void shouldListTheChangesOfAGuestWithoutLocksAndWithWholeNames() {
        assertEquals(
                """
                CHANGE  ID        TIME        BY                        OBJECT                    WHAT
                     6  jwsqgtgg  2024-11-22  terraform@pve!production  vm 103 db                 created on node1
                    12  rqcxhvdb  2024-11-22  terraform@pve!production  permission /vms/103 @ops  PVEVMUser granted
                    15  fkgzjrpn  2024-11-22  ops@pve                   vm 103 db                 memory 4096 -> 512, net0 bridge vmbr1 -> vmbr2
                    24  jjjzpxkb  2024-11-22  ops@pve                   vm 103 db                 migrated node1 -> node2
                """,
                run("history", "db").out());
        assertEquals(List.of(15, 24), numbers("history", "103", "--by=ops"));
        assertEquals(List.of(6, 15, 24), numbers("history", vm("node1", 103)));
        assertEquals(List.of(6, 15), numbers("history", "db", "--setting=memory"));
        assertEquals(List.of(6, 15), numbers("history", "--search=vmbr1"));
    }

    @Test
    void shouldMergeLocksAndStatesOfServicesInWithAll() {
        assertEquals(List.of(15, 18, 21, 24, 24, 24), numbers("history", "--all", "--since=12"));
        assertEquals(List.of(18, 21, 24, 24, 24), numbers("history", "--all", "-n", "3"));
        assertEquals(List.of(18), numbers("history", "nodes/node1/lrm_status"));
    }

    @Test
    void shouldGiveObjectsAsJsonOnlyIfAskedTo() throws IOException {
        JsonNode step = json("history", "db", "--json", "--until=15", "-n", "1");
        JsonNode change = json("history", "db", "--json", "--objects", "--until=15", "-n", "1");

        assertEquals("write", step.get("kind").asString());
        assertEquals(15, change.get("index").asInt());
        assertEquals("ops@pve", change.at("/by/user").asString());
        assertEquals(
                "{\"name\":\"memory\",\"before\":\"4096\",\"after\":\"512\"}",
                change.at("/files/0/objects/0/settings/0").toString());
    }

    @Test
    void shouldGiveALongListWholeAsJson(@TempDir Path other) throws IOException {
        String rules =
                IntStream.range(0, 5_000)
                        .mapToObj(port -> "IN DROP -p tcp -dport " + port + "\n")
                        .collect(Collectors.joining("", "[RULES]\n", ""));
        try (ClusterStory story = new ClusterStory(other)) {
            story.save("firewall/cluster.fw", rules)
                    .later(worker("ops@pve", ""))
                    .save("firewall/cluster.fw", rules + "OUT DROP\n");
        }

        CommandRun run =
                CommandRun.of("history", "--json", "--objects", "-n", "1", "--data-dir=" + other);

        JsonNode setting = StatusJson.parse(run.out()).at("/files/0/objects/0/settings/0");
        assertEquals(5_000, setting.get("before").asString().lines().count());
        assertEquals(5_001, setting.get("after").asString().lines().count());
    }

    @Test
    void shouldShowPatchesWithoutSecrets() {
        String patches = run("history", "db", "-p", "--until=15").out();

        assertTrue(patches.contains("ops@pve on 0  vm 103 db: memory 4096 -> 512"), patches);
        assertTrue(patches.contains("\n-memory: 4096\n+memory: 512\n"), patches);
        assertFalse(patches.contains("tiger"), patches);
    }

    @Test
    void shouldTakeTheNameOfAChangeWhereverItsNumberIsTaken() throws IOException {
        for (String command :
                List.of(
                        "history --since=%s",
                        "history db --until=%s",
                        "history --json --since=%s",
                        "blame db --at=%s",
                        "show db --at=%s",
                        "diff db --from=6 --to=%s",
                        "diff --from=%s")) {
            String byNumber = run(command.formatted(15).split(" ")).out();
            assertFalse(byNumber.isEmpty(), command);
            assertEquals(byNumber, run(command.formatted("fkgzjrpn").split(" ")).out(), command);
        }
        assertEquals(
                "jwsqgtgg",
                json("history", "db", "--json", "--objects").path("changeName").asString());
        assertEquals(
                "fkgzjrpn",
                json("query", "SELECT name FROM change_names WHERE change = 15", "--json")
                        .path("name")
                        .asString());
        CommandRun unknown = run("show", "db", "--at=bbbbbbbb");
        assertEquals(1, unknown.status());
        assertTrue(unknown.err().contains("history has no change bbbbbbbb"), unknown::err);
    }

    @Test
    void shouldBlameEachSetting() throws IOException {
        assertEquals(
                """
                CHANGE  ID        TIME        BY                        SETTING                    VALUE
                     6  jwsqgtgg  2024-11-22  terraform@pve!production  cipassword                 **********
                     6  jwsqgtgg  2024-11-22  terraform@pve!production  description                =HYPERLINK("x")
                    21  ftbnrjjm  2024-11-22  ops@pve                   lock                       backup
                    15  fkgzjrpn  2024-11-22  ops@pve                   memory                     512
                     6  jwsqgtgg  2024-11-22  terraform@pve!production  name                       db
                    15  fkgzjrpn  2024-11-22  ops@pve                   net0                       virtio=BC:24:11:00:00:01,bridge=vmbr2,tag=7
                     6  jwsqgtgg  2024-11-22  terraform@pve!production  scsi0                      nas:vm-103-disk-0,size=1.5G
                    24  jjjzpxkb  2024-11-22  ops@pve                   node                       node2
                    12  rqcxhvdb  2024-11-22  terraform@pve!production  permission @ops PVEVMUser  propagate
                """,
                run("blame", "103").out());
        assertTrue(run("blame", "db", "--at=14").out().contains("memory                     4096"));
        assertEquals(9, json("blame", "storage.cfg", "--json").at("/change/index").asInt());
        assertEquals(1, run("blame", "nobody").status());
    }

    @Test
    void shouldShowAndCompareAGuestOnWhicheverNodeItWas() {
        assertEquals(new CommandRun(0, DB, ""), run("show", "db", "--at=6"));
        assertTrue(
                run("show", "103", "--at=2")
                        .err()
                        .contains("vm 103 db did not exist after entry 2"));
        assertTrue(run("diff", "103", "--to=15").out().contains("\n-memory: 4096\n+memory: 512\n"));
        assertTrue(run("diff", "db", "--from=15").out().contains("+++ b/" + vm("node2", 103)));
    }

    @Test
    void shouldAnswerAQueryAtAPastMoment() {
        String sql = "SELECT id, name FROM nics JOIN guests USING (id) WHERE bridge = 'vmbr1';";

        assertEquals(new CommandRun(0, " id  name\n103  db\n", ""), run("query", sql, "--at=14"));
        assertEquals(new CommandRun(0, "id  name\n", ""), run("query", sql));
    }

    @Test
    void shouldHaveTheDocumentedColumnsInEachView() {
        assertEquals(
                """
                {"id":103,"type":"vm","name":"db","node":"node2","cores":null,"memory":512,"template":0,"onboot":0,"tags":null}
                {"id":103,"disk":"scsi0","storage":"nas","volume":"nas:vm-103-disk-0","size":1610612736,"cdrom":0,"value":"nas:vm-103-disk-0,size=1.5G"}
                {"id":103,"nic":"net0","mac":"BC:24:11:00:00:01","bridge":"vmbr2","vlan":7,"firewall":0,"value":"virtio=BC:24:11:00:00:01,bridge=vmbr2,tag=7"}
                {"storage":"nas","type":"nfs","content":"backup,images","nodes":null,"disabled":1}
                {"path":"/vms/103","user":"@ops","role":"PVEVMUser","propagate":1}
                {"kind":"vm","object":"103","id":103,"section":"","setting":"memory","value":"512","change":15,"time":"T","user":"ops@pve"}
                {"change":24,"time":"T","user":"ops@pve","program":"task UPID:node1","node":"0","task":"qmigrate 103","kind":"vm","object":"103","id":103,"section":"location","setting":"node","effect":"changed","old":"node1","new":"node2"}
                """,
                Stream.of(
                                "guests",
                                "disks",
                                "nics",
                                "storages",
                                "permissions",
                                "settings WHERE setting = 'memory'",
                                "changes WHERE change = 24")
                        .map(view -> run("query", "SELECT * FROM " + view, "--json"))
                        .map(run ->
                                run.out().replaceAll("2024-11-2\\d \\d\\d:\\d\\d:\\d\\d", "T")
                                        + run.err())
                        .reduce("", String::concat));
    }

    @Test
    void shouldEscapeControlCharactersInCsvButKeepLinesAndTabs() {
        assertEquals(
                "\"text\"\n\"a\\u202e\\x1b\n\tb\"\n",
                run("query", "--csv", "SELECT char(97, 8238, 27, 10, 9, 98) AS text").out());
    }

    @Test
    void shouldKeepTextAsTextInASpreadsheet() {
        assertEquals(
                "\"value\",\"n\",\"absent\"\n\"'=HYPERLINK(\"\"x\"\")\",-1,\n",
                run(
                                "query",
                                "--csv",
                                "SELECT value, -1 AS n, NULL AS absent FROM settings WHERE setting = 'description'")
                        .out());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM facts",
                "PRAGMA query_only=OFF",
                "ATTACH 'DIR/other.db' AS other",
                "VACUUM INTO 'DIR/other.db'",
                "SELECT 1; DELETE FROM facts",
                "SELECT 1); DELETE FROM facts",
                "SELECT 1)); DELETE FROM facts",
                "SELECT 1) /* the rest",
                "SELECT colour FROM guests"
            })
    void shouldRefuseAllButOneSelect(String sql) {
        CommandRun run = run("query", sql.replace("DIR", dir.toString()));

        assertEquals(1, run.status());
        assertTrue(run.err().endsWith("'jpmxcfs query --help' lists\n"), run.err());
        assertFalse(Files.exists(dir.resolve("other.db")));
        assertEquals(0, run("blame", "103").status());
    }

    @Test
    void shouldTakeASemicolonInATextOrAtTheEnd() {
        assertEquals("{\"a\":\");\"}\n", run("query", "--json", "SELECT ');' AS a; ").out());
    }

    private static List<Integer> numbers(String... words) {
        return run(words)
                .out()
                .lines()
                .skip(1)
                .map(line -> Integer.valueOf(line.strip().split(" ", 2)[0]))
                .toList();
    }

    private static JsonNode json(String... words) throws IOException {
        return StatusJson.parse(run(words).out());
    }

    private static CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + dir))
                        .toArray(String[]::new));
    }
}
