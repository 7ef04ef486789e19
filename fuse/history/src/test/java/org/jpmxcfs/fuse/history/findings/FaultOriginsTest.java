package org.jpmxcfs.fuse.history.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.IncrementalCheck;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultOriginsTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String RULES = "firewall/cluster.fw";
    private static final String BROKEN = "[OPTIONS]\nenable: yes\n";

    @TempDir Path root;
    private StoredNode node;
    private int person = 50_000;

    @Test
    void shouldNameWhoBroughtAFaultLastAndNotWhoTouchedItsFileSince() throws IOException {
        try (StoredNode opened = StoredNode.open(root)) {
            // given
            node = opened;
            save("creator", GUEST, "cores: 1\n");
            save("planner", "jobs.cfg", "vzdump: daily\n\tvmid 100\n");
            save("first", RULES, "[OPTIONS]\nenable: yes\n");
            save("mender", RULES, "[OPTIONS]\nenable: 1\n");
            save("second", RULES, "[OPTIONS]\nenable: yes\n");
            by("destroyer").delete(GUEST);
            for (int i = 0; i < 20; i++) {
                save("commenter", RULES, "#\n".repeat(i + 1) + "[OPTIONS]\nenable: yes\n");
            }
            save("planner", "jobs.cfg", "vzdump: daily\n\tvmid 100\n\tschedule 2:00\n");

            // then
            assertEquals(
                    Map.of("ignored-firewall-line", "second", "dangling-reference", "destroyer"),
                    programs());
        }
    }

    @Test
    void shouldTakeEachChangeBackOnceForAllFaultsAndStopWhenToldTo() throws IOException {
        try (StoredNode opened = StoredNode.open(root)) {
            node = opened;
            save("first", RULES, "[RULES]\none\ntwo\nthree\n");
            for (int i = 0; i < 20; i++) {
                save("commenter", RULES, "#\n".repeat(i + 1) + "[RULES]\none\ntwo\nthree\n");
            }
            AtomicInteger steps = new AtomicInteger();

            FaultOrigins.Result whole = search(() -> steps.incrementAndGet() < 0);
            FaultOrigins.Result stopped = search(() -> true);

            assertEquals(21, steps.get());
            assertEquals(3, whole.origins().size());
            assertFalse(whole.isLimited());
            assertEquals(new FaultOrigins.Result(Map.of(), List.of(), true), stopped);
        }
    }

    @Test
    void shouldTakeBackOnlyTheChangesSinceTheLastSearch() throws IOException {
        try (StoredNode opened = StoredNode.open(root)) {
            node = opened;
            save("first", RULES, BROKEN);
            save("commenter", RULES, "#\n" + BROKEN);
            RememberedOrigins.Found first = remembered(() -> false);
            save("commenter", RULES, "#\n#\n" + BROKEN);
            AtomicInteger steps = new AtomicInteger();

            RememberedOrigins.Found second = remembered(() -> steps.incrementAndGet() < 0);
            RememberedOrigins.Found third = remembered(() -> steps.incrementAndGet() < 0);

            assertEquals(1, steps.get());
            for (RememberedOrigins.Found found : List.of(first, second, third)) {
                assertEquals(Map.of("ignored-firewall-line", "first"), programsOf(found.origins()));
            }
        }
    }

    @Test
    void shouldNotRepeatASearchThatHasReachedItsLimitUntilTheFaultReturns() throws IOException {
        try (StoredNode opened = StoredNode.open(root)) {
            node = opened;
            save("first", RULES, BROKEN);
            remembered(() -> true);

            RememberedOrigins.Found repeated = remembered(() -> false);
            save("mender", RULES, "[OPTIONS]\nenable: 1\n");
            save("second", RULES, BROKEN);
            RememberedOrigins.Found returned = remembered(() -> false);

            assertEquals(new RememberedOrigins.Found(Map.of(), true), repeated);
            assertEquals(Map.of("ignored-firewall-line", "second"), programsOf(returned.origins()));
            assertFalse(returned.isLimited());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'\"id\":\"', '\"id\":\"of another journal '",
        "'\"version\":\"', '\"version\":\"older '",
        "'\"faults\":{\"', '\"faults\":{\"another fault '",
        "'\"faults\"', '\"damaged\"'",
        "'}', ''"
    })
    void shouldSearchAgainUnlessTheRememberedResultFits(String text, String replacement)
            throws IOException {
        try (StoredNode opened = StoredNode.open(root)) {
            node = opened;
            save("first", RULES, BROKEN);
            remembered(() -> true);
            Path file = node.data().findingOrigins();

            Files.writeString(file, Files.readString(file).replace(text, replacement));

            assertEquals(
                    Map.of("ignored-firewall-line", "first"),
                    programsOf(remembered(() -> false).origins()));
        }
    }

    private Map<String, String> programs() throws IOException {
        return programsOf(search(() -> false).origins());
    }

    private static Map<String, String> programsOf(Map<ConfigFault, ChangeHead> origins) {
        Map<String, String> programs = new TreeMap<>();
        origins.forEach((fault, head) -> programs.put(fault.code().code(), head.by().program()));
        return programs;
    }

    private RememberedOrigins.Found remembered(BooleanSupplier shouldStop) throws IOException {
        IncrementalCheck check = IncrementalCheck.of(node.files(), "a");
        Files.createDirectories(node.data().findingOrigins().getParent());
        try (HistoryView view = HistoryView.temporary(node.data(), ProgressListener.NONE);
                OpenPast past = OpenPast.of(node.data())) {
            return new RememberedOrigins(node.data(), view)
                    .of(check.faults(), check, past.timeline(), shouldStop, ProgressListener.NONE);
        }
    }

    private FaultOrigins.Result search(BooleanSupplier shouldStop) throws IOException {
        IncrementalCheck check = IncrementalCheck.of(node.files(), "a");
        try (HistoryView view = HistoryView.temporary(node.data(), ProgressListener.NONE);
                OpenPast past = OpenPast.of(node.data())) {
            return new FaultOrigins(view, past.timeline(), check, ChangeFilter.ALL)
                    .of(check.faults(), shouldStop, ProgressListener.NONE);
        }
    }

    private SequencedFiles by(String program) {
        person++;
        return ((SequencedFiles) node.files()).by(new Author(person, person, person, program));
    }

    private void save(String program, String path, String text) throws IOException {
        SequencedFiles files = by(program);
        files.makeDirectoriesAbove(path);
        files.replace(path, Names.toBytes(text));
    }
}
