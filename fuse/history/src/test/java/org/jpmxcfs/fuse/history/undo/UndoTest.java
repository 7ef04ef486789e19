package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of files other than guests' configurations that are taken back. */
class UndoTest {
    private static final String FILE = "notes.txt";
    private static final String LINES = "a\nb\nc\nd\ne\n";
    private static final String STORAGES = "storage.cfg";
    private static final String OPTIONS = "datacenter.cfg";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        bench.save(FILE, LINES);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @Test
    void shouldTakeBackOneChangeOfLinesAndKeepLaterOnes() throws IOException {
        long bad = bench.save(FILE, "a\nBAD\nc\nd\ne\n");
        bench.save(FILE, "a\nBAD\nc\nd\ne\nf\n");

        bench.undo(bad);

        assertEquals("a\nb\nc\nd\ne\nf\n", bench.text(FILE));
    }

    @Test
    void shouldTakeBackADeletionAMoveAndACreation() throws IOException {
        Map<String, String> before = bench.tree();

        bench.undo(bench.task("anna@pve", "rm", files -> files.delete(FILE)));
        assertEquals(before, bench.tree());
        bench.undo(bench.task("anna@pve", "mv", files -> files.move(FILE, "other")));
        assertEquals(before, bench.tree());
        bench.undo(bench.save("created", "x"));
        assertEquals(before, bench.tree());
    }

    @Test
    void shouldNameTheLinesThatWereChangedAgainAndTheirAuthor() throws IOException {
        long bad = bench.save(FILE, "a\nBAD\nc\nd\ne\n");
        long worse = bench.save("ben@pve", FILE, "a\nworse\nc\nd\ne\n");

        assertContains(
                "in the same lines (worse), by ben@pve in change " + bench.label(worse),
                bench.refusal(bad));
    }

    @Test
    void shouldRefuseANumberThatIsNoChangeOfTheFile() throws IOException {
        long other = bench.save("other", "x");

        assertThrows(
                RefusedException.class,
                () -> bench.plan(undo -> undo.of(other, new Subject.OfPath(FILE))));
    }

    @Test
    void shouldTakeBackAChangeOfAFileThatTheViewLeavesOut() throws IOException {
        String state = "ha/manager_status";
        long bad = bench.save(state, "bad");

        bench.carryOut(bench.plan(undo -> undo.of(bad, new Subject.OfPath(state))));

        assertFalse(bench.tree().containsKey(state));

        bench.save(state, "good");
        long deletion = bench.task("ben@pve", "rm", files -> files.delete(state));
        bench.carryOut(bench.plan(undo -> undo.of(deletion, new Subject.OfPath(state))));

        assertEquals("good", bench.text(state));
    }

    @Test
    void shouldNotReturnToAClusterThatTheNodeHasLeftUnlessItsFileIsNamed() throws IOException {
        String path = "corosync.conf";
        String conf = "nodelist {\n  node {\n    name: a\n    nodeid: 1\n  }\n}\n";
        bench.save(path, conf);
        long left = bench.task("anna@pve", "separate", files -> files.delete(path));

        assertContains("the change modified the membership of the cluster", bench.refusal(left));

        bench.carryOut(bench.plan(undo -> undo.of(left, new Subject.OfPath(path))));
        assertEquals(conf, bench.text(path));
    }

    @Test
    void shouldMergeStoragesWhoseListsProxmoxHasReordered() throws IOException {
        String form = "dir: one\n%s\tcontent %s\n\ndir: two\n\tcontent %s\n%s";
        bench.save(STORAGES, form.formatted("", "images,iso", "backup,iso", ""));
        long bad =
                bench.save(STORAGES, form.formatted("\tdisable\n", "iso,images", "iso,backup", ""));
        bench.save(
                STORAGES,
                form.formatted("\tdisable\n", "images,iso", "backup,iso", "\tshared 1\n"));

        bench.undo(bad);

        assertEquals(
                form.formatted("", "images,iso", "backup,iso", "\tshared 1\n"),
                bench.text(STORAGES));
    }

    @Test
    void shouldNotDefineAStorageTwice() throws IOException {
        bench.save(STORAGES, "dir: data\n\tpath /old\n\ndir: other\n\tpath /o\n");
        long deletion = bench.save(STORAGES, "dir: other\n\tpath /o\n");
        bench.save(STORAGES, "dir: other\n\tpath /o\n\ndir: data\n\tpath /new\n");

        assertContains("storage data was created again", bench.refusal(deletion));
    }

    @Test
    void shouldNotChangeAStorageThatWasRemovedAndDefinedAgain() throws IOException {
        bench.save(STORAGES, "dir: a\n\tcontent images,iso\n");
        long narrowed = bench.save(STORAGES, "dir: a\n\tcontent images\n");
        bench.save(STORAGES, "");
        long again = bench.save("ben@pve", STORAGES, "dir: a\n\tcontent images\n");

        assertContains("by ben@pve in change " + bench.label(again), bench.refusal(narrowed));
    }

    @Test
    void shouldNotOpenAStorageToAllNodesByEmptyingItsList() throws IOException {
        bench.save(STORAGES, "dir: data\n\tnodes a\n");
        long added = bench.save(STORAGES, "dir: data\n\tnodes a,b\n");
        bench.save(STORAGES, "dir: data\n\tnodes b\n");

        assertContains("nodes of storage data was changed again", bench.refusal(added));
    }

    @Test
    void shouldRemoveOneRuleOfAFirewallBelowANewerOne() throws IOException {
        String path = "firewall/cluster.fw";
        bench.save(path, "[RULES]\nIN ACCEPT -dport 22\n");
        long bad = bench.save(path, "[RULES]\nIN DROP\nIN ACCEPT -dport 22\n");
        bench.save(path, "[RULES]\nIN ACCEPT -dport 80\nIN DROP\nIN ACCEPT -dport 22\n");

        bench.undo(bad);

        assertEquals("[RULES]\nIN ACCEPT -dport 80\nIN ACCEPT -dport 22\n", bench.text(path));
    }

    @Test
    void shouldKeepAValueThatSomebodyHasChosenAgain() throws IOException {
        bench.save(OPTIONS, "keyboard: de\n");
        long first = bench.save(OPTIONS, "keyboard: fr\n");
        bench.save(OPTIONS, "keyboard: it\n");
        bench.save(OPTIONS, "keyboard: es\n");
        long again = bench.save("ben@pve", OPTIONS, "keyboard: fr\n");

        assertContains(
                "was set again, by ben@pve in change " + bench.label(again), bench.refusal(first));
    }

    @Test
    void shouldUndoOneChangeAfterAnotherAndAnUndo() throws IOException {
        bench.save(OPTIONS, "keyboard: de\n");
        long first = bench.save(OPTIONS, "keyboard: fr\n");
        long second = bench.save(OPTIONS, "keyboard: it\n");

        bench.undo(second);
        long undo = bench.undo(first);

        assertEquals("keyboard: de\n", bench.text(OPTIONS));
        assertEquals(
                List.of("datacenter: undo of " + bench.label(first) + ": keyboard fr -> de"),
                bench.newestWords());
        assertTrue(bench.plan(planner -> planner.of(first)).isEmpty());
        bench.undo(undo);
        assertEquals("keyboard: fr\n", bench.text(OPTIONS));
    }

    @Test
    void shouldUndoAllOfOneUserAndListWhatItCannot() throws IOException {
        String agent = "ci@pve!agent";
        long start = bench.save(OPTIONS, "keyboard: de\nlanguage: de\n");
        bench.save(agent, OPTIONS, "keyboard: fr\nlanguage: de\n");
        bench.save(agent, OPTIONS, "keyboard: it\nlanguage: de\n");
        long overtaken = bench.save(agent, OPTIONS, "keyboard: it\nlanguage: fr\n");
        bench.save("ben@pve", OPTIONS, "keyboard: it\nlanguage: en\n");
        bench.save(agent, STORAGES, "dir: junk\n\tpath /junk\n");
        bench.saveWithoutAuthor("of-nobody");
        ChangeFilter filter =
                new ChangeFilter(
                        Optional.of(Moment.after(start)),
                        Optional.empty(),
                        Optional.of(agent),
                        path -> true);

        UndoReport report =
                bench.carryOut(
                        bench.plan(undo ->
                                undo.ofAll(wholeChanges(filter), SelectionPlan.Retry.NONE).plan()));

        assertEquals("keyboard: de\nlanguage: en\n", bench.text(OPTIONS));
        assertFalse(bench.tree().containsKey(STORAGES));
        assertContains("user is unknown are not selected", report.preview().notes().toString());
        assertEquals(
                List.of(overtaken),
                report.skipped().stream().map(UndoReport.Listed::number).toList());
        UndoPlan again =
                bench.plan(
                        undo -> undo.ofAll(wholeChanges(filter), SelectionPlan.Retry.NONE).plan());
        assertTrue(again.isEmpty());
        assertEquals(
                List.of(overtaken),
                again.skipped().stream().map(one -> one.change().number()).toList());
    }

    @Test
    void shouldMoveAFileBackWithItsLaterEdits() throws IOException {
        long move = bench.task("anna@pve", "mv", files -> files.move(FILE, "other"));
        bench.save("other", "later\n");

        bench.undo(move);

        assertEquals(Map.of(FILE, "later\n"), bench.tree());
        assertTrue(bench.plan(undo -> undo.of(move)).isEmpty());
    }

    @Test
    void shouldNotMoveAFileBackOverANewOneNorWhenItIsGone() throws IOException {
        long move = bench.task("anna@pve", "mv", files -> files.move(FILE, "other"));
        bench.save(FILE, "new\n");
        assertContains(FILE + " exists again; 'jpmxcfs show " + FILE, bench.refusal(move));

        bench.task("anna@pve", "rm", files -> files.delete(FILE));
        long deletion = bench.task("ben@pve", "rm", files -> files.delete("other"));
        assertContains(
                "other was removed by ben@pve in change " + bench.label(deletion),
                bench.refusal(move));
    }

    @Test
    void shouldTakeBackAnEditUnderThePresentNameOfTheFile() throws IOException {
        long bad = bench.save(FILE, "bad\n");
        bench.task("anna@pve", "mv", files -> files.move(FILE, "other"));

        bench.carryOut(bench.plan(undo -> undo.of(bad, new Subject.OfPath("other"))));

        assertEquals(Map.of("other", LINES), bench.tree());
    }

    @Test
    void shouldTakeBackADirectoryThatWasMadeOrRemoved() throws IOException {
        long made = bench.task("anna@pve", "mkdir", files -> files.makeDirectory("new"));
        assertEquals(List.of("directory new: is removed"), bench.preview(made));

        long removed = bench.task("ben@pve", "rmdir", files -> files.delete("new"));
        assertEquals(List.of(), bench.preview(made));
        assertEquals(List.of("directory new: comes back"), bench.preview(removed));
    }

    @Test
    void shouldNeverWriteWhatStandsForARemovedContent() throws IOException {
        long toRemoved = bench.save(FILE, Names.ofBytes(RemovedContent.ofSize(100)));
        long fromRemoved = bench.save(FILE, LINES);

        for (long number : List.of(toRemoved, fromRemoved)) {
            assertContains("was removed from the history", bench.refusal(number));
        }
    }

    @Test
    void shouldTakeBackAnOptionOfTheClusterButNoNewMember() throws IOException {
        String path = "corosync.conf";
        String conf = "totem {\n  token: %d\n  cluster_name: c\n}\nnodelist {\n%s}\n";
        String node =
                "  node {\n    name: n%d\n    nodeid: %1$d\n    ring0_addr: 10.0.0.%1$d\n  }\n";
        bench.save(path, conf.formatted(1000, node.formatted(1)));
        long option = bench.save(path, conf.formatted(9000, node.formatted(1)));
        long joined = bench.save(path, conf.formatted(9000, node.formatted(1) + node.formatted(2)));

        assertContains("the change modified the membership of the cluster", bench.refusal(joined));
        assertEquals(List.of("file corosync.conf: changes"), bench.preview(option));
    }

    @Test
    void shouldAdviseToNameCorosyncConfOnlyIfItsMembersStay() throws IOException {
        String path = "corosync.conf";
        String conf = "totem {\n  cluster_name: c\n}\nnodelist {\n%s}\n";
        String node =
                "  node {\n    name: n%1$d\n    nodeid: %1$d\n    ring0_addr: 10.0.0.%2$d\n  }\n";
        String one = conf.formatted(node.formatted(1, 1));
        String bare = "the change modified the membership of the cluster";
        String named = " corosync.conf' undoes the change anyway";

        assertTrue(bench.refusal(bench.save(path, one)).endsWith(bare));
        bench.save(path, "");
        assertTrue(bench.refusal(bench.save(path, one)).endsWith(bare));
        bench.save("copy", conf.formatted(node.formatted(1, 9)));
        assertContains(named, bench.refusal(bench.byHand(files -> files.move("copy", path))));
        String two = conf.formatted(node.formatted(1, 9) + node.formatted(2, 2));
        assertTrue(bench.refusal(bench.save(path, two)).endsWith(bare));
        String separated = two.replace("name: n2", "name: n2\n    jpmxcfs_separated: 1");
        assertTrue(bench.refusal(bench.save(path, separated)).endsWith(bare));
    }

    @Test
    void shouldCancelALaterChangeByAnEditThatReversesItExactly() throws IOException {
        bench.save(OPTIONS, "keyboard: de\n");
        long first = bench.save(OPTIONS, "keyboard: fr\n");
        bench.save(OPTIONS, "keyboard: it\n");
        bench.save(OPTIONS, "keyboard: es\n");
        bench.save("ben@pve", OPTIONS, "keyboard: it\n");
        bench.save("carl@pve", OPTIONS, "keyboard: fr\n");

        bench.undo(first);

        assertEquals("keyboard: de\n", bench.text(OPTIONS));
    }

    @Test
    void shouldNotTakeAnotherItemForADecisionOnThisOne() throws IOException {
        String form = "dir: data\n\tcontent %s\n";
        bench.save(STORAGES, form.formatted("backup,iso"));
        long removed = bench.save(STORAGES, form.formatted("iso"));
        bench.save(STORAGES, form.formatted("images,iso"));

        bench.undo(removed);

        assertEquals(form.formatted("backup,images,iso"), bench.text(STORAGES));
    }

    @Test
    void shouldNotCallADirectoryUndoneThatHasFiles() throws IOException {
        long made = bench.task("anna@pve", "mkdir", files -> files.makeDirectory("new"));
        bench.save("new/file", "x");

        assertContains("the directory new is not empty", bench.refusal(made));
    }

    @Test
    void shouldBlameTheChangeOfTheSameObjectOrSetting() throws IOException {
        String form = "dir: a\n\tpath %s\n\tshared %d\n\ndir: b\n\tpath %s\n";
        long created = bench.save(STORAGES, form.formatted("/1", 0, "/1"));
        long edit = bench.save(STORAGES, form.formatted("/2", 0, "/1"));
        long sameSetting = bench.save(STORAGES, form.formatted("/3", 0, "/1"));
        long sameObject = bench.save(STORAGES, form.formatted("/3", 1, "/1"));
        bench.save(STORAGES, form.formatted("/3", 1, "/2"));

        assertContains(
                "in change "
                        + bench.label(sameSetting)
                        + "; 'jpmxcfs undo "
                        + bench.label(edit)
                        + " --cascade' undoes both",
                bench.refusal(edit));
        assertContains(
                "in change " + bench.label(sameObject) + "; 'jpmxcfs undo ",
                bench.refusal(created));
    }

    @Test
    void shouldFindEachChangeOfAnUndoOfSeveralUndone() throws IOException {
        String agent = "ci@pve!agent";
        bench.save(OPTIONS, "keyboard: de\n");
        long earlier = bench.save(OPTIONS, "keyboard: es\n");
        long first = bench.save(agent, OPTIONS, "keyboard: fr\n");
        long last = bench.save(agent, OPTIONS, "keyboard: it\n");
        ChangeFilter filter =
                new ChangeFilter(
                        Optional.empty(), Optional.empty(), Optional.of(agent), path -> true);

        UndoReport report =
                bench.carryOut(
                        bench.plan(undo ->
                                undo.ofAll(wholeChanges(filter), SelectionPlan.Retry.NONE).plan()));

        assertEquals(
                List.of(last + " " + agent, first + " " + agent),
                report.changes().stream().map(one -> one.number() + " " + one.user()).toList());
        assertEquals(List.of(), report.preview().notes());
        assertEquals(List.of(), bench.preview(first));
        assertEquals(List.of(), bench.preview(last));
        assertEquals(
                List.of(),
                bench.plan(undo ->
                                undo.ofAll(wholeChanges(filter), SelectionPlan.Retry.NONE).plan())
                        .changes());
        assertEquals(List.of("datacenter: keyboard es -> de"), bench.preview(earlier));
    }

    @Test
    void shouldShowObjectsAndWhereTheyDoNotSayAllLines() throws IOException {
        bench.save(STORAGES, "dir: old\n");
        long bad = bench.save(STORAGES, "# x\ndir: new\n");

        assertEquals(
                Set.of(
                        "storage old: comes back",
                        "storage new: is removed",
                        "file storage.cfg: changes"),
                Set.copyOf(bench.preview(bad)));
        List<PlanPreview.Item> items = PlanPreview.of(bench.plan(undo -> undo.of(bad)).files());
        assertTrue(items.get(2).difference().contains("-# x"), items::toString);
    }

    @Test
    void shouldWriteNothingOverAChangeSinceThePreview() throws IOException {
        long bad =
                bench.task(
                        "anna@pve",
                        "edit",
                        files -> {
                            files.replace("vzdump.conf", Names.toBytes("bad\n"));
                            files.replace(OPTIONS, Names.toBytes("keyboard: fr\n"));
                        });
        UndoPlan plan = bench.plan(undo -> undo.of(bad));
        bench.save("vzdump.conf", "newer\n");
        Map<String, String> before = bench.tree();

        UndoReport report = bench.carryOut(plan);

        assertContains("vzdump.conf was changed while this command was running", report.trouble());
        assertEquals(before, bench.tree());
    }

    @Test
    @Tag("slow")
    void shouldWriteNothingWhileProxmoxHoldsTheLockOfAFile() throws IOException {
        bench.save(STORAGES, "dir: data\n\tpath /old\n");
        long bad = bench.save(STORAGES, "dir: data\n\tpath /new\n");
        bench.files().makeDirectory("priv/lock/file-storage_cfg");

        UndoReport report = bench.carryOut(bench.plan(undo -> undo.of(bad)));

        assertContains("holds priv/lock/file-storage_cfg", report.trouble());
        assertEquals("dir: data\n\tpath /new\n", bench.text(STORAGES));
    }

    @Test
    void shouldShowNoSecretInAPreviewOrARefusal() throws IOException {
        String path = "priv/token.cfg";
        bench.save("domains.cfg", "openid: sso\n\tclient-key made-up-1\n");
        long key = bench.save("domains.cfg", "openid: sso\n\tclient-key made-up-2\n");
        bench.save(path, "made-up-3\n");
        long token = bench.save(path, "made-up-4\n");

        String shown =
                UndoReport.of(bench.plan(undo -> undo.of(key))).toString()
                        + UndoReport.of(bench.plan(undo -> undo.of(token)));
        bench.save(path, "made-up-5\n");

        assertContains("client-key changed", shown);
        assertFalse((shown + bench.refusal(token)).contains("made-up"), shown);
    }

    @Test
    void shouldMaskSecretsInTheLinesOfAPreview() throws IOException {
        long bad = bench.save(FILE, LINES + "password=made-up\n");

        String preview = UndoReport.of(bench.plan(undo -> undo.of(bad))).toString();

        assertTrue(preview.contains("-password=**********"), preview);
        assertFalse(preview.contains("made-up"), preview);
    }

    @Test
    void shouldSayThatTheOutcomeOfAWriteIsUnknownAfterEio() throws IOException {
        InvocationHandler failingWrites =
                (proxy, method, arguments) -> {
                    if (method.getName().equals("replace")) {
                        throw new FileSystemException(FILE, null, "Input/output error");
                    }
                    return method.invoke(bench.files(), arguments);
                };
        SharedFiles files =
                (SharedFiles)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {SharedFiles.class},
                                failingWrites);
        RestorationPlan plan =
                RestorationPlan.of(
                        new TreeMap<>(Map.of(FILE, new byte[1])),
                        RestorationTarget.of(files),
                        KeepPolicy.ofApply(Set.of()),
                        false);

        assertContains(
                "may have made the change", plan.carryOut(plan.actions().get(0)).orElseThrow());
    }

    static void assertContains(String part, String text) {
        assertTrue(text != null && text.contains(part), text);
    }
}
