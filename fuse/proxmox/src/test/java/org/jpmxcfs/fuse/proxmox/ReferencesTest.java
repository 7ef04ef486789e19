package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferencesTest {
    private static final Map<String, String> FILES =
            Map.of(
                    "storage.cfg",
                    """
                    dir: local
                    \tpath /var/lib/vz

                    zfspool: tank
                    \tnodes a,b
                    \tpool tank

                    lvm: only-b
                    \tnodes b
                    """,
                    "jobs.cfg",
                    """
                    vzdump: of-b
                    \tnode b
                    \tall 1

                    vzdump: some
                    \tvmid 100,101

                    vzdump: others
                    \tall 1
                    \texclude 100,101

                    vzdump: rest
                    \tall 1
                    \texclude 101
                    """,
                    "replication.cfg",
                    """
                    local: 100-0
                    \ttarget b
                    local: 101-0
                    \ttarget a
                    local: 102-0
                    \ttarget a
                    \tsource b
                    """,
                    "ha/rules.cfg",
                    """
                    node-affinity: prefer
                    \tnodes a:2,b:1
                    \tresources vm:100,ct:101
                    """,
                    "ha/resources.cfg",
                    """
                    vm: 100
                    \tstate started

                    ct: 101
                    """,
                    "mapping/pci.cfg",
                    """
                    gpu
                    \tmap id=10de:1,node=a,path=0000:01:00.0
                    \tmap id=10de:1,node=b,path=0000:02:00.0
                    """,
                    "sdn/fabrics.cfg",
                    """
                    openfabric_fabric: b
                    \tip_prefix 10.1.0.0/24

                    openfabric_node: b_b
                    \tip 10.1.0.2

                    openfabric_node: b_a
                    \tip 10.1.0.1
                    """,
                    "priv/authorized_keys",
                    "ssh-rsa AAAA root@a\nssh-rsa BBBB root@b\nssh-ed25519 CCCC me@b\n",
                    "priv/known_hosts",
                    "a ssh-rsa KA\n10.0.0.1 ssh-rsa KA\nb ssh-rsa KB\n10.0.0.2 ssh-rsa KB\n",
                    "user.cfg",
                    "user:root@pam:1:\n"
                            + "acl:1:/nodes/b:me@pam:PVEAdmin:\n"
                            + "acl:1:/nodes/bb:me@pam:PVEAdmin:\n"
                            + "acl:1:/vms/101:me@pam:PVEVMUser:\n"
                            + "pool:web::100,101:local:\n");

    @TempDir Path tree;

    private MountedFiles files;

    @BeforeEach
    void write() throws IOException {
        files = new MountedFiles(tree);
        for (Map.Entry<String, String> file : FILES.entrySet()) {
            Files.createDirectories(tree.resolve(file.getKey()).getParent());
            Files.writeString(tree.resolve(file.getKey()), file.getValue());
        }
    }

    @Test
    void shouldForgetWhatNamesAStorageThatGoesWithItsNode() throws IOException {
        // given
        Files.writeString(tree.resolve("user.cfg"), "pool:web:::only-b,tank:\n");
        for (String guest : List.of("nodes/b/lxc/101.conf", "nodes/c/lxc/102.conf")) {
            Files.createDirectories(tree.resolve(guest).getParent());
            Files.writeString(tree.resolve(guest), "memory: 512\n");
        }

        // when
        List<FileEdit> edits = References.without(files, List.of("b", "c"));

        // then
        assertEquals("pool:web:::tank:\n", after(edits).get("user.cfg"));
        List<String> shown = edits.stream().flatMap(FileEdit::text).toList();
        assertTrue(shown.contains("nodes/b: removed, with the guests 101"), shown::toString);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    keyboard: de;               ;
                    next-id: lower=100,unique=0;;
                    next-id: lower=100,unique=1;; 101|140|
                    keyboard: de;       100-104|; 100-104|140|
                    keyboard: de;    140|102|100; 140|102|100|101|
                    keyboard: de;   100-200|120|;
                    """)
    void shouldRecordTheIdsOfRemovedGuestsIfTheClusterKeepsThem(
            String options, String list, String expected) throws IOException {
        files.replace("datacenter.cfg", Names.toBytes(options + "\n"));
        Map<String, String> more = new TreeMap<>();
        more.put("nodes/b/lxc/101.conf", "memory: 512|");
        more.put("nodes/b/qemu-server/140.conf", "memory: 512|");
        Optional.ofNullable(list).ifPresent(text -> more.put(UsedGuestIds.PATH, text));
        for (Map.Entry<String, String> file : more.entrySet()) {
            files.makeDirectoriesAbove(file.getKey());
            files.replace(file.getKey(), Names.toBytes(file.getValue().replace('|', '\n')));
        }

        String after = after(References.without(files, List.of("b"))).get(UsedGuestIds.PATH);

        assertEquals(expected, after == null ? null : after.replace('\n', '|'));
    }

    @Test
    void shouldRemoveANegativeRuleThatWouldAvoidAllRemainingNodes() throws IOException {
        String valid = "node-affinity: one\n\taffinity negative\n\tnodes a\n\n";
        String invalid = "node-affinity: two\n\taffinity negative\n\tnodes a,c\n";
        Files.writeString(tree.resolve("ha/rules.cfg"), valid + invalid);
        for (String node : List.of("a", "b", "c")) {
            Files.createDirectories(tree.resolve("nodes/" + node));
        }

        assertEquals(valid, after(References.without(files, List.of("b"))).get("ha/rules.cfg"));
    }

    @Test
    void shouldRenameAndForgetTheNodesOfAnEvpnController() throws IOException {
        // given
        String path = "sdn/controllers.cfg";
        Files.writeString(tree.resolve(path), "evpn: one\n\tnodes a,b\n\nevpn: two\n\tnodes b\n");
        String zone = "evpn: z\n\tcontroller one\n";
        Files.writeString(tree.resolve("sdn/zones.cfg"), zone + "\tsecondary-controllers two\n");

        // when
        Map<String, String> renamed = after(References.renamed(files, "b", "c"));
        Map<String, String> removed = after(References.without(files, List.of("b")));

        // then
        assertEquals("evpn: one\n\tnodes a,c\n\nevpn: two\n\tnodes c\n", renamed.get(path));
        assertEquals("evpn: one\n\tnodes a\n\n", removed.get(path));
        assertEquals(zone, removed.get("sdn/zones.cfg"));
    }

    @Test
    void shouldForgetANodeAndItsGuests() throws IOException {
        // when
        Path guest = Files.createDirectories(tree.resolve("nodes/b/lxc")).resolve("101.conf");
        Files.writeString(guest, "memory: 512\n");
        Map<String, String> after = after(References.without(files, List.of("b")));

        // then
        assertEquals(
                Map.of(
                        "storage.cfg",
                        "dir: local\n"
                                + "\tpath /var/lib/vz\n\n"
                                + "zfspool: tank\n"
                                + "\tnodes a\n"
                                + "\tpool tank\n\n",
                        "jobs.cfg",
                        "vzdump: some\n\tvmid 100\n\nvzdump: others\n\tall 1\n\texclude 100\n\n"
                                + "vzdump: rest\n\tall 1\n",
                        "replication.cfg",
                        "local: 102-0\n\ttarget a\n",
                        "ha/rules.cfg",
                        "node-affinity: prefer\n\tnodes a:2\n\tresources vm:100\n",
                        "ha/resources.cfg",
                        "vm: 100\n\tstate started\n\n",
                        "mapping/pci.cfg",
                        "gpu\n\tmap id=10de:1,node=a,path=0000:01:00.0\n",
                        "sdn/fabrics.cfg",
                        "openfabric_fabric: b\n"
                                + "\tip_prefix 10.1.0.0/24\n\n"
                                + "openfabric_node: b_a\n"
                                + "\tip 10.1.0.1\n",
                        "priv/authorized_keys",
                        "ssh-rsa AAAA root@a\nssh-ed25519 CCCC me@b\n",
                        "priv/known_hosts",
                        "a ssh-rsa KA\n10.0.0.1 ssh-rsa KA\n",
                        "user.cfg",
                        "user:root@pam:1:\n"
                                + "acl:1:/nodes/bb:me@pam:PVEAdmin:\npool:web::100:local:\n"),
                after);
    }

    @Test
    void shouldRenameANodeWhereverItIsNamed() throws IOException {
        // when
        Map<String, String> after = after(References.renamed(files, "b", "c"));

        // then
        assertEquals(
                Set.of(
                        "storage.cfg",
                        "jobs.cfg",
                        "replication.cfg",
                        "ha/rules.cfg",
                        "mapping/pci.cfg",
                        "sdn/fabrics.cfg",
                        "priv/authorized_keys",
                        "priv/known_hosts",
                        "user.cfg"),
                after.keySet());
        assertEquals(
                FILES.get("storage.cfg").replace("a,b", "a,c").replace("nodes b", "nodes c"),
                after.get("storage.cfg"));
        assertEquals(FILES.get("ha/rules.cfg").replace("b:1", "c:1"), after.get("ha/rules.cfg"));
        assertEquals(
                FILES.get("replication.cfg").replace("get b", "get c").replace("ce b", "ce c"),
                after.get("replication.cfg"));
        assertEquals(
                FILES.get("user.cfg").replace("/nodes/b:", "/nodes/c:"), after.get("user.cfg"));
        assertEquals(
                FILES.get("sdn/fabrics.cfg").replace("b_b", "b_c"), after.get("sdn/fabrics.cfg"));
        assertEquals(
                FILES.get("mapping/pci.cfg").replace("node=b", "node=c"),
                after.get("mapping/pci.cfg"));
    }

    @Test
    void shouldStopBeforeAnyChangeIfAFileCannotBeRead() throws IOException {
        // given what editors write
        String marked = "\ufeff" + FILES.get("storage.cfg").replace("\n", "\r\n");
        Files.writeString(tree.resolve("storage.cfg"), marked);
        Map<String, String> readable = after(References.renamed(files, "b", "c"));

        // when
        Files.writeString(tree.resolve("storage.cfg"), marked, StandardCharsets.UTF_16LE);
        UserException wide = assertThrows(UserException.class, this::rename);
        Files.writeString(tree.resolve("storage.cfg"), "dir: a\n<<<<<<< HEAD\n");
        UserException damaged = assertThrows(UserException.class, this::rename);

        // then
        assertEquals(
                marked.replace("a,b", "a,c").replace("nodes b", "nodes c"),
                readable.get("storage.cfg"));
        assertTrue(wide.getMessage().startsWith("storage.cfg, line 1, is not in UTF-8"));
        assertTrue(damaged.getMessage().startsWith("storage.cfg, line 2, is neither"));
    }

    @Test
    void shouldRenameANodeInAListOfHostsWithBlanks() throws IOException {
        String matcher = "matcher: m\r\n\tmatch-field exact:hostname=a, b\r\n";
        Files.writeString(tree.resolve("notifications.cfg"), matcher);

        Map<String, String> after = after(References.renamed(files, "b", "c"));

        assertEquals(matcher.replace(", b", ", c"), after.get("notifications.cfg"));
    }

    @Test
    void shouldFollowNodesInMultipathDevices() throws IOException {
        String both = "wwid: 36a\n\tnodes a,b\n\n";
        Files.writeString(tree.resolve("multipath.cfg"), both + "wwid: 36b\n\tnodes b\n");

        assertEquals(
                "wwid: 36a\n\tnodes a,c\n\nwwid: 36b\n\tnodes c\n",
                after(References.renamed(files, "b", "c")).get("multipath.cfg"));
        assertEquals(
                "wwid: 36a\n\tnodes a",
                after(References.without(files, List.of("b"))).get("multipath.cfg").strip());
    }

    /** {@code <a b>} is a test for these hosts, {@code <^b$>} one by a regular expression. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <a b>                                 | <a c>                                 | <a>
                    <b>                                   | <c>                                   | ''
                    <^b$>                                 | <^c$>                                 | ''
                    {"not":<b>}                           | {"not":<c>}                           | {"not":{"constant":false}}
                    {"all-of":[<a>,{"one-of":[<b>]}]}     | {"all-of":[<a>,{"one-of":[<c>]}]}     | ''
                    {"any-of":[<b>,{"future":"ä"},<^b>]}  | {"any-of":[<c>,{"future":"ä"},<^b>]}  | {"any-of":[{"constant":false},{"future":"ä"},<^b>]}
                    """)
    void shouldFollowNodesInTheExpressionOfAMatcher(String before, String renamed, String without)
            throws IOException {
        String others =
                matcher("job", "{\"match\": {\"field\":\"job-id\",\"values\":[\"b\"]}}")
                        + matcher("bad", "{b");
        Files.writeString(tree.resolve("notifications.cfg"), matcher("m", before) + others);

        assertEquals(
                matcher("m", renamed) + others,
                after(References.renamed(files, "b", "c")).get("notifications.cfg"));
        assertEquals(
                (without.isEmpty() ? "" : matcher("m", without)) + others,
                after(References.without(files, List.of("b"))).get("notifications.cfg"));
    }

    @Test
    void shouldFindTheNodesOfAnExpressionButNotMergeThemAsAList() {
        String text = matcher("m", "{\"not\":<a b>}");
        SectionFile.Section section =
                References.partsOf("notifications.cfg", text).sections().get(0);

        assertEquals(
                List.of("a", "b"),
                References.names("notifications.cfg", section).stream()
                        .map(References.Named::name)
                        .toList());
        assertTrue(References.membersIn("notifications.cfg", section.lines().get(1)).isEmpty());
    }

    private static String matcher(String id, String expression) {
        String test = "{\"match\":{\"type\":\"field\",\"field\":\"hostname\",%s}}";
        String json =
                expression
                        .replaceAll("<(\\^.*?)>", test.formatted("\"regex\":\"$1\""))
                        .replaceAll("<(\\w)>", test.formatted("\"values\":[\"$1\"]"))
                        .replaceAll("<(\\w) (\\w)>", test.formatted("\"values\":[\"$1\",\"$2\"]"));
        return "matcher: %s\n\texpression %s\n\ttarget mail-to-root\n\n".formatted(id, json);
    }

    @Test
    void shouldForgetTheAddressOfANodeWhateverEndsItsLine() throws IOException {
        String hosts = "a ssh-rsa KA\r\nb ssh-rsa KB\r\n10.0.0.2 ssh-rsa KB";
        Files.writeString(tree.resolve("priv/known_hosts"), hosts);

        Map<String, String> after = after(References.without(files, List.of("b")));

        assertEquals("a ssh-rsa KA\r\n", after.get("priv/known_hosts"));
    }

    @Test
    void shouldKeepAppliedSectionsWithoutAType() throws IOException {
        String applied = "{\"zones\":{\"ids\":{\"x\":{\"nodes\":{\"b\":1}},\"y\":{\"mtu\":1}}}}";
        Files.writeString(tree.resolve("sdn/.running-config"), applied);

        Map<String, String> after = after(References.renamed(files, "b", "c"));

        assertEquals(applied.replace("\"b\"", "\"c\""), after.get("sdn/.running-config"));
    }

    @Test
    void shouldRenameTheNodeOfAFabricAlsoInItsOwnField() throws IOException {
        String applied =
                "{\"fabrics\":{\"ids\":{\"f_b\":{\"id\":\"f_b\",\"type\":\"ospf_node\"}}}}";
        Files.writeString(tree.resolve("sdn/.running-config"), applied);

        Map<String, String> after = after(References.renamed(files, "b", "c"));

        assertEquals(applied.replace("f_b", "f_c"), after.get("sdn/.running-config"));
    }

    @Test
    void shouldForgetTheAddressesOfTheGuestsOfARemovedNode() throws IOException {
        Path guest = Files.createDirectories(tree.resolve("nodes/b/lxc")).resolve("101.conf");
        Files.writeString(guest, "net0: hwaddr=BC:24:11:00:00:01\n");
        String gone = ",\"10.8.0.5\":{\"vmid\":\"101\"}";
        String addresses = "{\"ips\":{\"10.8.0.2\":{\"vmid\":\"100\"}" + gone + "}}";
        Files.writeString(tree.resolve(JsonReferences.ADDRESSES), addresses);
        Files.writeString(
                tree.resolve("sdn/mac-cache.json"),
                "{\"macs\":{\"BC:24:11:00:00:01\":{},\"BC:24:11:00:00:02\":{}}}");

        Map<String, String> after = after(References.without(files, List.of("b")));

        assertEquals(addresses.replace(gone, ""), after.get(JsonReferences.ADDRESSES));
        assertEquals("{\"macs\":{\"BC:24:11:00:00:02\":{}}}", after.get("sdn/mac-cache.json"));
    }

    @Test
    void shouldRenameANodeInAnAppliedListOfPeers() throws IOException {
        String applied =
                "{\"fabrics\":{\"ids\":{\"f_a\":{\"type\":\"wireguard_node\",\"peers\":[\"node=b\",\"node=d\"]}}}}";
        Files.writeString(tree.resolve("sdn/.running-config"), applied);

        Map<String, String> after = after(References.renamed(files, "b", "c"));

        assertEquals(applied.replace("node=b", "node=c"), after.get("sdn/.running-config"));
    }

    private void rename() throws IOException {
        References.renamed(files, "b", "c");
    }

    @Test
    void shouldChangeNothingIfNotAllFilesCanBeCopiedOrChanged() throws IOException {
        // given a list whose last change is impossible, and a disk that takes no copy
        FileEdit removal = FileEdit.removal("storage.cfg");
        FileEdit impossible =
                FileEdit.of(
                        "user.cfg",
                        "",
                        present -> {
                            throw new UserException("unreadable");
                        });
        Path full = Files.writeString(tree.resolve("full"), "");
        KeptFiles none = new KeptFiles(full, Instant.EPOCH);

        // when, then
        assertThrows(
                UserException.class,
                () ->
                        FileEdit.carryOut(
                                List.of(removal, impossible), files, false, KeptFiles.none()));
        assertThrows(
                IOException.class, () -> FileEdit.carryOut(List.of(removal), files, false, none));
        assertTrue(files.read("storage.cfg").isPresent());
        FileEdit.carryOut(List.of(removal), files, false, KeptFiles.none());
        assertTrue(files.read("storage.cfg").isEmpty());
    }

    @Test
    void shouldKeepAppliedSectionsOfAnyForm() throws IOException {
        String applied = "{\"zones\":{\"ids\":{\"x\":[],\"y z\":{\"nodes\":\"b\"},\"\":null}}}";
        Files.writeString(tree.resolve("sdn/.running-config"), applied);

        Map<String, String> after = after(References.renamed(files, "b", "c"));

        assertEquals(applied.replace("\"b\"", "\"c\""), after.get("sdn/.running-config"));
    }

    @Test
    void shouldShowNoSecretAmongTheLinesThatAreRemoved() throws IOException {
        Files.writeString(tree.resolve("storage.cfg"), "nas: n\n\tnodes b\n\tpassword made-up\n");
        Files.createDirectories(tree.resolve("priv"));
        Files.writeString(tree.resolve("priv/authorized_keys"), "ssh-rsa made-up root@b\n");

        String shown =
                References.without(files, List.of("b")).stream()
                        .map(edit -> edit.path() + edit.lines())
                        .collect(Collectors.joining("\n"));

        assertTrue(shown.contains("password **********") && shown.contains("priv/auth"), shown);
        assertFalse(shown.contains("made-up"), shown);
    }

    @Test
    void shouldNameTheLineThatIsNotJson() throws IOException {
        Files.writeString(tree.resolve("sdn/.running-config"), "{\n\"zones\":\n?}");

        UserException refused = assertThrows(UserException.class, this::rename);

        assertTrue(refused.getMessage().contains("line 3, is not JSON"), refused.getMessage());
    }

    @Test
    void shouldKeepJsonWithObjectsInPlaceOfNames() throws IOException {
        byte[] json =
                Names.toBytes(
                        """
                        {"zones":{"ids":{"z":{"type":{},"nodes":[{}],"vmid":[],"match":{"field":[]}}}}}
                        """);
        References.Change none = References.Change.without(Set.of());
        String text = Names.ofBytes(json);

        assertArrayEquals(json, JsonReferences.change("sdn/.running-config", json, none));
        assertArrayEquals(json, JsonReferences.change(JsonReferences.ADDRESSES, json, none));
        assertEquals(Optional.of(text), JsonReferences.changeExpression(text, none));
    }

    @Test
    void shouldRefuseJsonThatIsNestedTooDeep() throws IOException {
        Files.writeString(tree.resolve("sdn/.running-config"), "[".repeat(2_000));

        UserException refused = assertThrows(UserException.class, this::rename);

        assertTrue(refused.getMessage().contains("is not JSON"), refused.getMessage());
    }

    private Map<String, String> after(List<FileEdit> edits) throws IOException {
        Map<String, String> after = new TreeMap<>();
        for (FileEdit edit : edits) {
            if (!edit.path().startsWith("nodes/")) { // removed as a whole
                after.put(edit.path(), new String(edit.merge().of(files.read(edit.path()))));
            }
        }
        return after;
    }
}
