package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RequestUsersTest {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss Z").withZone(ZoneOffset.ofHours(2));

    private ApiNode node;
    private int saveCount;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        node = new ApiNode(directory, 1_790_000_000_000L);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    /** A number is a save by that worker, a name the end of a request, a dot one second. */
    @ParameterizedTest
    @CsvSource({
        "1 ann, ann",
        "1 ann 1 bob 2 ann, ann bob ann",
        "1 1 ann 2 bob, ann ann bob", // one request saves twice
        "1 2 ann ann, ann ann",
        "1 . . . ann, ann",
        "bob . 1 ann, ann", // a request that has changed nothing
        "1 bob:401 bob:storage bob:GET ann, ann",
        "1 ann:500, ann",
        "1 ann bob:failed, ann", // the web interface logs a refusal as 200
        "bob:failed 1 ann 2 bob, ann bob",
        "1 ann:failed, ann",
        "1 ann:failed . . . bob, API",
        "1 2 bob:failed ann, API API",
        "1 2 ann bob, API API",
        "1 1 ann bob, API API",
        "1 2 ann, API API",
        "1 bob ann, API",
        "1 bob . ann, API",
        "bob 1 ann 2 bob, ann bob",
        "1 bob:500 1 ann, API ann", // bob may have failed before or after a save
        "1 ann:400 1 bob, API bob",
        "1 . . . 1 ann, API ann",
        "1 bob 2 2 ann cyd, API API API",
        "1 1 ann 1 bob, API API bob", // ann's line may be late
        "1 1 ann . 1 bob, ann ann bob",
        "ann:gone . . . 1 . . bob:500, API",
        "ann:gone . . . 1 . . bob, API",
        "ann:gone . . . 1 . . . 1 bob, API API",
        "ann:gone . . . 1, ann",
        "1 ann:596, ann",
        "ann:gone 1 . . . . . . . . . . . . 2 bob, ann bob",
        "1 . 2 ann . . . . . . . . . . . 2 bob . 1 ann, API API bob ann",
        "1 2 ann bob . . . 1 ann, API API ann",
        "1 -, API",
        "1, API",
        "1 . . . . . . . . . . . ann, API"
    })
    void shouldNameAUserOnlyIfNoOtherFits(String events, String expected) throws IOException {
        // when
        for (String event : events.split(" ", -1)) {
            if (event.equals(".")) {
                node.pass(1_000);
            } else if (Character.isDigit(event.charAt(0))) {
                save(Integer.parseInt(event));
            } else {
                node.log(line(event));
            }
        }
        node.pass(20_000);

        // then
        assertEquals(expected, users());
    }

    /** Each request is "USER PATH FILE...", and saves these files. One worker serves all. */
    @ParameterizedTest
    @CsvSource({
        "ann cluster/sdn/zones sdn/zones.cfg; bob cluster/sdn/vnets sdn/vnets.cfg, ann bob",
        "ann cluster/ha/resources ha/resources.cfg; bob cluster/ha/rules ha/rules.cfg, ann bob",
        "ann cluster/mapping/pci mapping/pci.cfg; bob cluster/mapping/usb mapping/usb.cfg, ann bob",
        "ann access/password priv/shadow.cfg; bob access/users user.cfg, ann bob",
        "ann access/acl user.cfg; bob access/domains domains.cfg, ann bob",
        "ann cluster/mapping/pci mapping/pci.cfg; bob:failed cluster/mapping/usb, ann",
        "ann storage storage.cfg; bob storage priv/storage/a.pw storage.cfg, ann bob",
        "ann cluster/multipath multipath.cfg; bob cluster/multipath multipath-overrides.conf, ann bob",
        "ann:POST nodes/node1/qemu virtual-guest/used-guest-ids, ann",
        "ann:POST nodes/node1/lxc/100/clone virtual-guest/used-guest-ids, ann",
        "ann cluster/sdn/vnets/v1 user.cfg, ann",
        "ann access/acl user.cfg; ann access/acl user.cfg, ann ann",
        "ann nodes/node1/qemu/100/config sdn/mac-cache.json; bob cluster/sdn/zones, API"
    })
    void shouldTellRequestsForRelatedFilesApart(String requests, String expected)
            throws IOException {
        // given
        for (String directory :
                List.of("priv", "priv/storage", "sdn", "ha", "mapping", "virtual-guest")) {
            node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(directory)));
        }
        long before = node.lastIndex();

        // when
        for (String request : requests.split("; ", -1)) {
            List<String> words = List.of(request.split(" ", -1));
            for (String file : words.subList(2, words.size())) {
                Author worker = new Author(0, Author.NO_LOGIN, 1, "pvedaemon worke");
                node.save(1, worker, file, "user:u" + saveCount++ + "@pve:1:0::::::\n");
            }
            node.log(line(words.get(0)).replace("/access/acl", words.get(1)));
            node.pass(200);
        }
        node.pass(20_000);

        // then
        assertEquals(expected, users("--json", "--objects", "--all", "--since=" + before));
    }

    /** A dot is a moment at which the observer has caught up; a number is a save that it finds. */
    @ParameterizedTest
    @CsvSource({
        "ann 1 . bob 2 . ann 3, ann bob ann",
        "ann bob 1 2 . ann 3, API API ann",
        "1 . ann 1 1 bob, API API API",
        "1 1 . ann . 1 . bob 1, API API bob bob" // the last save is not placed before ann's line
    })
    void shouldNameNoWrongUserIfAnObserverFindsSavesAfterTheirRequests(
            String events, String expected) throws IOException {
        // given
        node.isObserver = true;

        // when
        for (String event : events.split(" ", -1)) {
            if (event.equals(".")) {
                node.pass(100);
            } else if (Character.isDigit(event.charAt(0))) {
                save(Integer.parseInt(event));
            } else {
                node.log(line(event));
            }
        }
        node.pass(20_000);

        // then
        assertEquals(expected, users());
    }

    /** Each request is "PATH FILE...", and saves these files under one lock. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pools user.cfg; pools/prod user.cfg; access/groups user.cfg",
                "access/users/ann@pve/token/ci priv/token.cfg user.cfg; access/acl user.cfg"
            })
    void shouldListOneChangeForEachRequestOfAScriptThatIsFasterThanTheObserver(String script)
            throws IOException {
        // given
        Author worker = new Author(0, Author.NO_LOGIN, 1, "pvedaemon worke");
        Location lock = Location.of("priv/lock/file-user_cfg");
        for (String directory : List.of("priv", "priv/lock")) {
            node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(directory)));
        }
        long before = node.lastIndex();
        node.isObserver = true;

        // when
        List<String> expected = new ArrayList<>();
        for (String request : script.split("; ", -1)) {
            List<String> words = List.of(request.split(" ", -1));
            node.log(line("ann").replace("/access/acl", words.getFirst()));
            node.change(1, worker, new Mutation.MakeDirectory(lock));
            for (String file : words.subList(1, words.size())) {
                node.saveAs(worker.pid(), 1, worker, file, "group:g" + saveCount++ + ":::\n");
            }
            expected.add("ann " + node.lastIndex());
            node.change(1, worker, new Mutation.Delete(lock));
        }
        node.pass(20_000);

        // then
        assertEquals(
                expected,
                node.changesAfter(before).stream()
                        .map(change -> change.head().author() + " " + change.head().number())
                        .toList());
    }

    /** Bob's second save is found a second later than his line. */
    @Test
    void shouldNotGiveALateSaveToTheUserBefore() throws IOException {
        // given
        node.isObserver = true;
        save(1);
        node.log(line("ann"));
        node.pass(500);
        save(1);
        node.log(line("bob"));

        // when
        node.noticeLagMillis = 700;
        node.pass(700);
        save(1);
        node.noticeLagMillis = 0;
        node.pass(20_000);

        // then
        assertEquals("ann bob bob", users());
    }

    @Test
    void shouldReadTheOldAndTheNewLogAfterARotation() throws IOException {
        // given
        node.log(line("bob:GET"));
        save(1);
        Path rotated = Files.move(node.accessLog, node.accessLog.resolveSibling("access.log.1"));
        Files.createFile(node.accessLog);

        // when
        Files.writeString(rotated, line("ann") + '\n', StandardOpenOption.APPEND);
        save(2);
        node.log(line("bob"));
        node.pass(2_000);

        // then
        assertEquals("ann bob", users());
    }

    @Test
    void shouldShowATokenWholeAndNeverRootForTheServicesOfProxmox() throws IOException {
        // when
        save(1);
        node.log(line("terraform@pve!production"));
        node.pass(5_000);
        save(1);
        node.pass(5_000);
        Author task = new Author(0, Author.NO_LOGIN, 9, "pve-ha-lrm", "root@pam", "qmstart 100");
        node.save(1, task, "user.cfg", "");

        // then
        String shown = String.join("\n", node.history());
        assertTrue(shown.matches("(?s).* terraform@pve!production .* API .* HA .*"), shown);
        assertEquals(List.of(), node.history("--json", "--by=root"));
        assertEquals(1, node.history("--json", "--by=terraform@pve").size());
        assertTrue(node.history("--json").getFirst().contains("\"PUT /access/acl\""));
    }

    @Test
    void shouldNameTheUserOfAllStepsThatCreateAGuest() throws IOException {
        // given
        for (String directory : List.of("nodes", "nodes/a", "nodes/a/lxc")) {
            node.change(1, Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(directory)));
        }
        Author worker = new Author(0, Author.NO_LOGIN, 9, "pvedaemon worke");

        // when
        node.save(1, worker, "nodes/a/lxc/100.conf", "lock: create\n");
        node.log(line("ann").replace("PUT", "POST").replace("/access/acl", "nodes/a/lxc"));
        node.pass(20_000);

        // then
        assertTrue(users().endsWith(" ann"), users());
    }

    @Test
    void shouldShowTheAddressOnlyIfItIsCertain() throws IOException {
        // when
        save(1);
        node.log(line("ann"));
        node.pass(5_000);
        Author announced =
                new Author(0, Author.NO_LOGIN, 1, "pvedaemon worke", "bob", "update VM 1");
        node.save(1, announced, "user.cfg", "user:bob@pve:1:0::::::\n");
        node.log(line("bob").replace("::ffff:10.0.0.9", "fd00::7"));
        node.pass(5_000);
        save(1);
        node.log(line("ann"));
        node.log(line("ann").replace("10.0.0.9", "10.0.0.8"));
        node.pass(5_000);

        // then
        assertEquals(List.of("10.0.0.9", "fd00::7", ""), clients("--objects"));
        assertEquals("ann bob ann", users());
        assertTrue(node.history("--json").get(1).contains("\"update VM 1\""));
    }

    @Test
    void shouldNotTakeAForwardingNodeForTheClient() throws IOException {
        // when
        for (String address : List.of("10.0.0.2", "10.0.0.1", "10.0.0.21")) {
            save(1);
            node.log(line("ann").replace("10.0.0.9", address));
            node.pass(5_000);
        }

        // then
        assertEquals(List.of("via node2", "10.0.0.1", "10.0.0.21"), clients("--objects"));
        assertEquals(List.of("via node2"), clients("--search=via node2"));
        assertEquals(List.of("10.0.0.1", "10.0.0.21"), clients("--search=10.0.0."));
        assertEquals(List.of(), clients("--search=10.0.0.2"));
        assertTrue(node.history("-p").getFirst().contains(" via node2  "));
    }

    private List<String> clients(String option) throws IOException {
        List<String> clients = new ArrayList<>();
        for (String line : node.history("--json", option)) {
            clients.add(StatusJson.parse(line).path("client").asString());
        }
        return clients;
    }

    private void save(int worker) {
        Author by = new Author(0, Author.NO_LOGIN, worker, "pvedaemon worke");
        node.save(1, by, "user.cfg", "user:u" + saveCount++ + "@pve:1:0::::::\n");
    }

    private String line(String event) {
        return "::ffff:10.0.0.9 - %s [%s] \"%s /api2/extjs/%s?password=secret HTTP/1.1\" %s"
                .formatted(
                        event.replaceAll(":.*", ""),
                        TIME.format(Instant.ofEpochMilli(node.nowMillis())),
                        event.matches(".*:(GET|POST)") ? event.replaceAll(".*:", "") : "PUT",
                        event.endsWith(":storage") ? "storage/nas" : "/access/acl",
                        answer(event));
    }

    private static String answer(String event) {
        String suffix = event.replaceAll(".*:", "");
        return switch (suffix) {
            case "gone" -> "500 -";
            case "failed" -> "200 110";
            default -> (suffix.matches("[0-9]+") ? suffix : "200") + " 25";
        };
    }

    private String users() throws IOException {
        return users("--json");
    }

    private String users(String... options) throws IOException {
        List<String> users = new ArrayList<>();
        for (String line : node.history(options)) {
            users.add(StatusJson.parse(line).at("/by/user").asString());
        }
        return String.join(" ", users);
    }
}
