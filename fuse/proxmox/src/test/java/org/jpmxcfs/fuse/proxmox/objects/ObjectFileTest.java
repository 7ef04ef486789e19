package org.jpmxcfs.fuse.proxmox.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.CONTAINER;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.TEXTS;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.VM;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.read;
import static org.jpmxcfs.fuse.proxmox.objects.SampleFiles.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ObjectFileTest {
    private static final ObjectKey DB = new ObjectKey(ObjectKind.VM, "103");
    private static final ObjectKey NAS = new ObjectKey(ObjectKind.STORAGE, "nas");
    private static final ObjectKey FIREWALL = new ObjectKey(ObjectKind.CLUSTER_FIREWALL, "");

    static Set<String> paths() {
        return TEXTS.keySet();
    }

    /** Each word of the sample in turn gets an umlaut, and random edits must not recode it. */
    @ParameterizedTest
    @MethodSource("paths")
    void shouldKeepTheBytesOfOtherItemsWhenItRewritesALine(String path) {
        Random random = TestSeed.random();
        int checkedCount = 0;
        for (String word : wordsOf(TEXTS.get(path))) {
            for (Charset charset : List.of(ISO_8859_1, UTF_8)) {
                byte[] content = TEXTS.get(path).replace(word, word + "\u00e5").getBytes(charset);
                ObjectFile sample = ObjectFile.read(path, Optional.of(content)).orElseThrow();
                Charset other = charset.equals(UTF_8) ? ISO_8859_1 : UTF_8;
                String recoded = Names.ofBytes((word + "\u00e5").getBytes(other));
                ObjectFile file = sample.spelledLike(sample);
                for (int i = 0; i < 8; i++) {
                    file = editIfPossible(file, sample, random);
                    String bytes = Names.ofBytes(file.content().orElseThrow());
                    assertFalse(bytes.contains(recoded), () -> charset + " became:\n" + bytes);
                    checkedCount += file.objects().equals(sample.objects()) ? 0 : 1;
                }
            }
        }
        assertTrue(checkedCount > 0);
    }

    private static List<String> wordsOf(String text) {
        return Pattern.compile("[a-z]{3,}")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /** Leaves out new objects and sections, which have no bytes to keep. */
    private static ObjectFile editIfPossible(ObjectFile file, ObjectFile sample, Random random) {
        try {
            ObjectFile next = SampleFiles.edit(file, sample, random);
            return sample.objects().keySet().containsAll(next.objects().keySet()) ? next : file;
        } catch (IllegalArgumentException refused) {
            return file;
        }
    }

    @Test
    void shouldKeepUsersWhoseNamesDifferInTheirEncoding() {
        String line = "acl:1:/:dora@pve,j\u00f6rg@pve,m\u00c3\u00bcller@pve:PVEAuditor:\n";
        ObjectFile file =
                ObjectFile.read("user.cfg", Optional.of(Names.toBytes(line))).orElseThrow();

        ObjectFile edited = file.without(new ObjectKey(ObjectKind.PERMISSION, "/ dora@pve"));

        assertEquals(line.replace("dora@pve,", ""), Names.ofBytes(edited.content().orElseThrow()));
    }

    @Test
    void shouldParseARecentVersionOnceAndTellItFromOthers() {
        ObjectFile first = guest(100, "cores: 1\n");
        ObjectFile edited = guest(100, "cores: 2\n");
        ObjectFile copy = guest(101, "cores: 1\n");

        assertSame(first, guest(100, "cores: 1\n"));
        assertEquals("cores: 2\n", text(edited));
        assertEquals("[vm 101]", copy.objects().keySet().toString());
    }

    private static ObjectFile guest(int id, String text) {
        String path = "nodes/a/qemu-server/" + id + ".conf";
        return ObjectFile.read(path, Optional.of(Names.toBytes(text))).orElseThrow();
    }

    @Test
    void shouldKeepSnapshotsAndPendingChangesApartFromTheGuest() {
        ObjectFile file = read(VM);

        assertEquals(
                "[vm 103, vm 103 pending, vm 103 special:cloudinit, vm 103 snapshot before]",
                file.objects().keySet().toString());
        assertEquals("4096", settings(file, DB).get("memory"));
        assertEquals(
                "Datenbank für den Shop:\n100% wichtig", settings(file, DB).get("description"));
        assertEquals(Map.of("cores", "4"), settings(file, DB.withSection("pending")));
        assertEquals("512", settings(file, DB.withSection("snapshot before")).get("memory"));
        assertEquals(List.of("what is this"), file.otherLines());
    }

    @Test
    void shouldJoinRepeatedLinesOfAContainerAndLetTheLastOtherLineWin() {
        ObjectKey dns = new ObjectKey(ObjectKind.CONTAINER, "200");
        Map<String, String> settings = settings(read(CONTAINER), dns);

        assertEquals(
                List.of(
                        "lxc.cgroup2.devices.allow: c 10:200 rwm",
                        "lxc.mount.entry: /dev/net dev/net none bind",
                        "lxc.cgroup2.devices.allow: c 226:0 rwm"),
                ValueForm.LINES.items(settings.get(ConfigObject.RAW_LINES)));
        assertEquals(
                Map.of("delete", "swap"), settings(read(CONTAINER), dns.withSection("pending")));
        assertEquals(Map.of("cores", "8"), settings(read(VM, "cores: 2\ncores: 8\n"), DB));
    }

    @Test
    void shouldReadTheNetworksOfAPoolAsASet() {
        ObjectKey lab = new ObjectKey(ObjectKind.POOL, "lab");
        ObjectFile old = read("user.cfg", "pool:lab::100:local:\n");
        ObjectFile granting = read("user.cfg", "pool:lab::100:local:vnet/z/b/*,vnet/z/a:\n");

        assertEquals(List.of(), old.changesTo(read("user.cfg", "pool:lab::100:local::\n")));
        ObjectChange change = old.changesTo(granting).getFirst();
        assertEquals(
                List.of("vnet/z/a", "vnet/z/b/*"), change.setting("network").orElseThrow().added());
        assertTrue(
                NameUse.in(change).stream()
                        .map(NameUse::name)
                        .toList()
                        .containsAll(List.of("a", "b")));
        assertEquals(
                "pool:lab::100:local:vnet/z/a,vnet/z/b/*:\n",
                text(granting.without(lab).with(granting.find(lab).orElseThrow())));
    }

    @ParameterizedTest
    @CsvSource({
        "group:ops:::a::b:, extra-fields, a::b",
        "pool:lab::::::x:, extra-fields, :x",
        "acl:0:/vms:@ops:NoAccess:until=5:, NoAccess, no-propagate:until=5"
    })
    void shouldShowAndBringBackTheExtraFieldsOfALine(String line, String setting, String value) {
        ObjectFile file = read("user.cfg", line + "\n");
        ConfigObject object = file.objects().values().iterator().next();

        assertEquals(Map.of(setting, value), object.settings());
        assertEquals(line + "\n", text(file.without(object.key()).with(object)));
    }

    @ParameterizedTest
    @CsvSource({"3600a0b1", "nvme.8086-a:b:1", "eui:"})
    void shouldReadMultipathDevicesWhoseIdsMayHaveColons(String id) {
        ObjectFile file = read("multipath.cfg", "wwid: " + id + "\n\tnodes b,a\n");

        assertEquals(
                Map.of("type", "wwid", "nodes", "a,b"),
                settings(file, new ObjectKey(ObjectKind.MULTIPATH, id)));
    }

    @Test
    void shouldSeeNoChangeInAListThatWasShuffled() {
        String shuffled = TEXTS.get("storage.cfg").replace("node2,node1", "node1, node2");

        assertEquals(List.of(), read("storage.cfg").changesTo(read("storage.cfg", shuffled)));
        assertEquals(
                Map.of("type", "nfs", "server", "10.0.0.9", "nodes", "node1,node2", "disable", "1"),
                settings(read("storage.cfg"), NAS));
    }

    @Test
    void shouldNameTheItemsThatCameAndWent() {
        String later = TEXTS.get("storage.cfg").replace("node2,node1", "node3,node1");

        List<ObjectChange> changes = read("storage.cfg").changesTo(read("storage.cfg", later));

        assertEquals(List.of(NAS), changes.stream().map(ObjectChange::key).toList());
        assertEquals(Effect.CHANGED, changes.getFirst().effect());
        assertEquals(List.of("node3"), changes.getFirst().setting("nodes").orElseThrow().added());
        assertEquals(List.of("node2"), changes.getFirst().setting("nodes").orElseThrow().removed());
        assertEquals(Optional.empty(), changes.getFirst().setting("server"));
    }

    @Test
    void shouldReadOnePermissionForEachPathAndUser() {
        ObjectFile file = read("user.cfg");
        ObjectKey ops = new ObjectKey(ObjectKind.PERMISSION, "/vms/103 @ops");

        assertEquals(
                Map.of("PVEAuditor", "propagate", "PVEVMUser", "propagate"), settings(file, ops));
        assertEquals(OptionalLong.of(103), ops.guest());
        assertEquals(
                Map.of("Administrator", "no-propagate"),
                settings(file, new ObjectKey(ObjectKind.PERMISSION, "/ ben@pve")));
        assertEquals(
                Map.of("enable", "1", "expire", "0", "firstname", "Ann", "lastname", "Müller"),
                settings(file, new ObjectKey(ObjectKind.USER, "ann@pve")));
        assertEquals(
                Map.of("comment", "in use", "vms", "103,200", "storage", "nas"),
                settings(file, new ObjectKey(ObjectKind.POOL, "prod")));
    }

    @Test
    void shouldReadTheRulesOfAFirewallInTheirOrder() {
        ObjectFile file = read("firewall/cluster.fw");

        assertEquals(
                Map.of(
                        "rules",
                        "IN SSH(ACCEPT) -source +admins\nIN ACCEPT -p tcp -dport 443\n|IN DROP"),
                settings(file, FIREWALL.withSection("rules")));
        assertEquals(
                Map.of("comment", "may log in", "members", "!10.0.0.6\n10.0.0.5"),
                settings(file, FIREWALL.withSection("ipset admins")));
        assertEquals(Map.of("enable", "1"), settings(file, FIREWALL.withSection("options")));
    }

    @Test
    void shouldFindEachKindByItsStoredLabel() {
        for (ObjectKind kind : ObjectKind.values()) {
            assertEquals(Optional.of(kind), ObjectKind.ofLabel(kind.label()));
        }
    }

    @Test
    void shouldTakeStoragesForAListOnlyInAPool() {
        assertEquals(ValueForm.SET, ValueForm.of(ObjectKind.POOL, "storage"));
        assertEquals(ValueForm.TEXT, ValueForm.of(ObjectKind.JOB, "storage"));
    }

    @Test
    void shouldLeaveOtherFilesAsLines() {
        byte[] twice = Names.toBytes("dir: a\n\tpath /a\n\ndir: a\n\tpath /b\n");

        assertEquals(Optional.empty(), ObjectFile.read("storage.cfg", Optional.of(twice)));
        assertEquals(Optional.empty(), ObjectFile.read("ceph.conf", Optional.of(new byte[0])));
        assertEquals(Optional.empty(), ObjectFile.read("priv/token.cfg", Optional.empty()));
        assertEquals(Optional.empty(), ObjectFile.read(VM, Optional.of(new byte[] {'a', 0})));
        assertEquals(Optional.empty(), ObjectFile.read(VM, Optional.of(RemovedContent.ofSize(9))));
    }

    @Test
    @Tag("slow")
    void shouldLeaveAFileWithTooManyObjectsOrLinesAsLines() {
        String grants = "acl:1:/:" + numbered("u%d@pve,", 100) + ":" + numbered("R%d,", 100);

        assertTrue(isReadAsObjects("user.cfg", grants));
        assertFalse(isReadAsObjects("user.cfg", grants + "OneMore"));
        assertFalse(isReadAsObjects("user.cfg", (grants + "\n").repeat(21)));
        assertTrue(isReadAsObjects("jobs.cfg", numbered("vzdump: j%d\n", FileForm.OBJECTS_MAX)));
        assertFalse(isReadAsObjects(VM, numbered("[s%d]\n", FileForm.OBJECTS_MAX)));
        assertFalse(isReadAsObjects(VM, "y\n".repeat(FileForm.SETTINGS_MAX + 1)));
    }

    @Test
    void shouldNotLetALineOfOneFileDependOnTheLinesOfAnother() {
        String grant = "acl:1:/vms:ann@pve:PVEAuditor:\n";
        String user = "user:ann@pve:1:0::::::\n";
        ObjectKey key = new ObjectKey(ObjectKind.PERMISSION, "/vms ann@pve");

        ObjectFile both = read("user.cfg", grant + "acl:0:/vms:ann@pve:PVEVMUser:\n");
        ObjectFile one = read("user.cfg", grant);

        assertEquals(
                Set.of("PVEAuditor", "PVEVMUser"), both.objects().get(key).settings().keySet());
        assertEquals(Set.of("PVEAuditor"), one.objects().get(key).settings().keySet());
        assertFalse(isReadAsObjects("user.cfg", user + user));
        assertTrue(isReadAsObjects("user.cfg", user));
    }

    private static boolean isReadAsObjects(String path, String text) {
        return ObjectFile.read(path, Optional.of(Names.toBytes(text))).isPresent();
    }

    private static String numbered(String form, int count) {
        return IntStream.range(0, count).mapToObj(form::formatted).collect(Collectors.joining());
    }

    @Test
    void shouldChangeOnlyTheLineOfTheSettingInItsSection() {
        ObjectKey snapshot = DB.withSection("snapshot before");

        assertEquals(
                TEXTS.get(VM).replace("memory:   4096", "memory: 512"),
                text(read(VM).with(DB, "memory", Optional.of("512"))));
        assertEquals(
                TEXTS.get(VM).replace("memory: 512\n", ""),
                text(read(VM).with(snapshot, "memory", Optional.empty())));
        assertEquals(
                TEXTS.get(VM).replace("parent:", "onboot: 1\nparent:"),
                text(read(VM).with(DB, "onboot", Optional.of("1"))));
        assertEquals(
                TEXTS.get(VM).replace("[PENDING]\ncores: 4\n\n", ""),
                text(read(VM).with(DB.withSection("pending"), "cores", Optional.empty())));
    }

    @Test
    void shouldAddADescriptionAtTheTopAndSettingsOfLxcAtTheEnd() {
        ObjectKey dns = new ObjectKey(ObjectKind.CONTAINER, "200");

        ObjectFile file =
                read(CONTAINER, "arch: amd64\nlxc.mount.auto: proc\n")
                        .with(dns, "lxc.environment", Optional.of("A=1"))
                        .with(dns, "swap", Optional.of("0"))
                        .with(dns, "description", Optional.of("DNS"));

        assertEquals(
                "#DNS\narch: amd64\nswap: 0\nlxc.mount.auto: proc\nlxc.environment: A=1\n",
                text(file));
    }

    @Test
    void shouldDecodeOnlyADescriptionAndDropItsCarriageReturn() {
        assertEquals(
                Map.of("description", "one\na:b", "args", "a%3Ab"),
                settings(read(VM, "#one\r\ndescription: a%3Ab\nargs: a%3Ab\n"), DB));
    }

    @Test
    void shouldLetTheLastOptionOfAFirewallWin() {
        ObjectFile file = read("firewall/cluster.fw", "[OPTIONS]\nenable: 0\nenable: 1\n");

        assertEquals(Map.of("enable", "1"), settings(file, FIREWALL.withSection("options")));
    }

    @Test
    void shouldWriteTheHeadersOfAFirewallAsProxmoxDoes() {
        ObjectFile file =
                read("firewall/cluster.fw", "")
                        .with(FIREWALL.withSection("options"), "enable", Optional.of("1"))
                        .with(new ConfigObject(FIREWALL.withSection("ipset lan"), Map.of()))
                        .with(new ConfigObject(FIREWALL.withSection("group web"), Map.of()));

        assertEquals(
                List.of("[OPTIONS]", "[IPSET lan]", "[group web]"),
                text(file).lines().filter(line -> line.startsWith("[")).toList());
    }

    @Test
    void shouldKeepTheCommentAboveTheNextSection() {
        ObjectFile file = read("storage.cfg").without(new ObjectKey(ObjectKind.STORAGE, "local"));

        assertTrue(text(file).startsWith("# by hand\n# the big one\nNFS: nas\n"), text(file));
    }

    @Test
    void shouldSplitALineOfPermissionsToRevokeOneRole() {
        ObjectKey ann = new ObjectKey(ObjectKind.PERMISSION, "/vms/103 ann@pve");

        assertEquals(
                TEXTS.get("user.cfg")
                        .replace(
                                "acl:1:/vms/103:ann@pve,@ops:PVEAuditor,PVEVMUser:\n",
                                """
                                acl:1:/vms/103:@ops:PVEAuditor,PVEVMUser:
                                acl:1:/vms/103:ann@pve:PVEAuditor:
                                """),
                text(read("user.cfg").with(ann, "PVEVMUser", Optional.empty())));
    }

    @Test
    void shouldDefineAUserAboveTheLinesThatMayNameIt() {
        ConfigObject cy =
                new ConfigObject(new ObjectKey(ObjectKind.USER, "cy@pve"), Map.of("enable", "1"));

        assertEquals(
                TEXTS.get("user.cfg").replace("\n\ngroup:", "\nuser:cy@pve:1:::::::\n\ngroup:"),
                text(read("user.cfg").with(cy)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    USER;  al@pve;    token:al@pve!ci|user:bo@pve;               user token user
                    ROLE;  Deploy;    acl:1:/:bo@pve:Deploy|user:bo@pve;         role acl user
                    TOKEN; bo@pve!ci; acl:1:/:bo@pve!ci:PVEAdmin|user:bo@pve;    user token acl
                    TOKEN; bo@pve!ci; user:bo@pve|acl:1:/:bo@pve!ci:PVEAdmin|user:cy@pve; user token acl user
                    """)
    void shouldDefineANameAboveTheLinesThatStillNeedIt(
            ObjectKind kind, String name, String lines, String types) {
        byte[] content = Names.toBytes(lines.replace('|', '\n') + "\n");
        ObjectFile file = ObjectFile.read("user.cfg", Optional.of(content)).orElseThrow();

        String edited = text(file.with(new ConfigObject(new ObjectKey(kind, name), Map.of())));

        assertEquals(types, edited.replaceAll(":.*\n", " ").strip());
    }

    @Test
    void shouldRefuseAValueThatWouldBeReadAsSomethingElse() {
        ObjectKey ann = new ObjectKey(ObjectKind.USER, "ann@pve");

        assertThrows(
                IllegalArgumentException.class,
                () -> read(VM).with(DB, "name", Optional.of("db\nargs: -x")));
        assertThrows(
                IllegalArgumentException.class,
                () -> read("user.cfg").with(ann, "email", Optional.of("a:b")));
    }

    @Test
    void shouldHaveNoFileWithoutItsGuest() {
        assertEquals(Optional.empty(), read(VM).without(DB).content());
    }

    @ParameterizedTest
    @MethodSource("paths")
    void shouldBuildEachFileFromNothing(String path) {
        ObjectFile built = ObjectFile.read(path, Optional.empty()).orElseThrow();

        for (ConfigObject object : read(path).objects().values()) {
            built = built.with(object);
        }

        assertEquals(read(path).objects(), read(path, text(built)).objects());
    }

    @ParameterizedTest
    @MethodSource("paths")
    @Tag("slow")
    void shouldUndoRandomEditsByTheirDifferenceAndKeepAllOtherLines(String path) {
        Random random = TestSeed.random();
        ObjectFile sample = read(path);
        ObjectFile file = sample;
        int edits = 0;
        for (int i = 0; i < 200; i++) {
            ObjectFile before = i % 20 == 0 ? sample : file;
            file = SampleFiles.edit(before, sample, random);
            List<ObjectChange> changes = before.changesTo(read(path, text(file)));
            assertTrue(changes.size() <= 1, changes::toString);
            for (ObjectChange change : changes) {
                edits++;
                assertEquals(
                        before.objects(), read(path, text(undo(file, before, change))).objects());
                assertLostOnly(change, before, file);
            }
        }
        assertTrue(edits > 50, "edits: " + edits);
    }

    /** A list of blocked addresses may fill most of the largest file. */
    @Test
    @Tag("slow")
    void shouldEditAnIpSetWithTensOfThousandsOfMembers() {
        String members =
                IntStream.range(0, 50_000)
                        .mapToObj(i -> "10.0." + (i >> 8) + "." + (i & 255))
                        .collect(Collectors.joining("\n"));
        ObjectFile file = read("firewall/cluster.fw", "[IPSET blacklist]\n" + members + "\n");

        ObjectFile edited =
                file.with(
                        FIREWALL.withSection("ipset blacklist"),
                        "members",
                        Optional.of("10.1.0.0\n" + members));

        assertEquals("[IPSET blacklist]\n" + members + "\n10.1.0.0\n", text(edited));
    }

    @Test
    void shouldRefuseAnObjectWhoseNameWouldBeReadAsAnother() {
        ConfigObject user =
                new ConfigObject(new ObjectKey(ObjectKind.USER, "a:b"), Map.of("enable", "1"));
        ConfigObject group =
                new ConfigObject(FIREWALL.withSection("group a b"), Map.of("rules", "IN DROP"));

        assertThrows(IllegalArgumentException.class, () -> read("user.cfg").with(user));
        assertThrows(IllegalArgumentException.class, () -> read("firewall/cluster.fw").with(group));
    }

    @Test
    void shouldRemoveASectionThatIsThereTwiceAtTheEnd() {
        ObjectFile file = read(VM, "name: db\n\n[PENDING]\ncores: 4\n\n[PENDING]\n");

        assertEquals("name: db\n", text(file.without(DB.withSection("pending"))));
    }

    @ParameterizedTest
    @CsvSource({
        "firewall/100.fw, [OPTIONS]|enable: 1, GUEST_FIREWALL",
        "nodes/a/host.fw, [OPTIONS]|enable: 1, NODE_FIREWALL",
        "nodes/a/config, wakeonlan: x, NODE",
    })
    void shouldKnowTheKindOfAFileByItsPath(String path, String text, ObjectKind kind) {
        ObjectFile file =
                ObjectFile.read(path, Optional.of(Names.toBytes(text.replace('|', '\n'))))
                        .orElseThrow();

        assertEquals(List.of(kind), file.objects().keySet().stream().map(ObjectKey::kind).toList());
        assertTrue(ObjectFile.hasObjects(path));
        assertFalse(ObjectFile.hasObjects(path + ".old"));
        assertEquals(Optional.empty(), ObjectFile.read(path, Optional.of(new byte[1])));
    }

    private static ObjectFile undo(ObjectFile file, ObjectFile before, ObjectChange change) {
        if (change.effect() == Effect.ADDED) {
            return file.without(change.key());
        }
        if (change.effect() == Effect.REMOVED) {
            return file.with(before.objects().get(change.key()));
        }
        ObjectFile undone = file;
        for (SettingChange setting : change.settings()) {
            undone = undone.with(change.key(), setting.name(), setting.before());
        }
        return undone;
    }

    /** An edit takes away no more lines than its settings had, and a header. */
    private static void assertLostOnly(ObjectChange change, ObjectFile before, ObjectFile after) {
        List<String> lost = new ArrayList<>(List.of(text(before).split("\n")));
        List.of(text(after).split("\n")).forEach(lost::remove);
        lost.removeIf(String::isBlank);
        long own =
                change.settings().stream()
                        .flatMap(setting -> setting.before().stream())
                        .mapToLong(value -> value.split("\n").length)
                        .sum();
        boolean isGone = after.find(change.key()).isEmpty();
        // A setting that is added may share its line: a field of user.cfg, or a part of a header.
        long limit = Math.max(own, 1) + (isGone ? 1 : 0);
        assertTrue(lost.size() <= limit, change + " lost " + lost);
        assertEquals(before.otherLines(), after.otherLines());
    }

    private static Map<String, String> settings(ObjectFile file, ObjectKey key) {
        return file.find(key).orElseThrow().settings();
    }
}
