package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.UndoPlanner;
import org.jpmxcfs.fuse.history.undo.UndoReport;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The view of data directories that released versions wrote. Each was mounted with {@code --local},
 * and a shell made the same changes. Between two runs, {@code cores} was edited in config.db. That
 * of 375100ca also has two late authors, an undo with its note, and that release's view.
 */
@ParameterizedClass
@ValueSource(strings = {"32f0288", "45191f5", "67033f2", "9107b0f1", "375100ca"})
class ReleasedDataTest {
    private static final ChangeQuery ALL =
            ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
    private static final String RECORDED =
            """
            vm 103 db: created on node1
            ct 200 dns: created on node1
            storage nas: created (nfs)
            vm 103 db: memory 4096 -> 512
            ct 200 dns: file deleted
            vm 103 db: file moved node1 -> node2
            vm 103 db: cores 2 -> 4
            vm 103 db: scsi1 detached
            ct 200 proxy: created on node1
            storage nas: nodes +node2
            """;

    private static final String BY_API_AND_UNDO =
            """
            datacenter: keyboard set to de
            datacenter: keyboard de -> fr
            datacenter: undo of tfnkwfpv: keyboard fr -> de
            """;

    @Parameter String release;
    @TempDir Path dir;

    private DataDirectory data;

    @BeforeEach
    void unpack() throws IOException {
        data = ReleasedData.unpack(release, dir);
    }

    @Test
    void shouldTellTheRecordedChangesAndGoOnAfterThem() throws IOException {
        // The first release has no entry for an edit of config.db, so the next save brings it.
        String recorded =
                release.equals("32f0288")
                        ? RECORDED.replace(
                                "cores 2 -> 4\nvm 103 db: scsi1 detached",
                                "scsi1 detached, cores 2 -> 4")
                        : RECORDED;
        recorded += hasApiUsers() ? BY_API_AND_UNDO : "";
        assertEquals(recorded, told());

        try (StoppedNode node = StoppedNode.open(data, _ -> {})) {
            byte[] config = "hostname: proxy\nswap: 0\n".getBytes(StandardCharsets.UTF_8);
            node.files().replace("nodes/node1/lxc/200.conf", config);
        }

        assertEquals(recorded + "ct 200 proxy: swap set to 0\n", told());
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            assertEquals(
                    List.of("dns", "proxy"),
                    view.guests().withId(200).stream().map(GuestLife::name).toList());
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepTheUsersOfChanges() throws IOException {
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            assertEquals(
                    hasApiUsers() ? List.of("alice@pve", "bob@pve", "root") : List.of(),
                    view.newest(ALL, Integer.MAX_VALUE).stream()
                            .map(change -> change.head().by().apiUser())
                            .filter(user -> !user.isEmpty())
                            .toList());
        }
    }

    @Test
    @Tag("slow")
    void shouldUndoTheLastRecordedChange() throws IOException {
        String path = hasApiUsers() ? "datacenter.cfg" : "storage.cfg";
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE);
                OpenPast past = OpenPast.of(data);
                StoppedNode node = StoppedNode.open(data, _ -> {})) {
            RestorationTarget target = RestorationTarget.of(node.files());
            UndoOptions despiteFindings = new UndoOptions(true);
            UndoPlan plan =
                    new UndoPlanner(view, past, target, ProgressListener.NONE, despiteFindings)
                            .of(view.newest(ALL, 1).getFirst().head().number());

            plan.carryOut(UndoReport.of(plan), new Author(0, 0, 1, "jpmxcfs"), Optional.empty());

            assertEquals(
                    Optional.of(hasApiUsers() ? "keyboard: fr\n" : "nfs: nas\n\tnodes node1\n"),
                    node.files().read(path).map(Names::ofBytes));
        }
    }

    private boolean hasApiUsers() {
        return release.equals("375100ca");
    }

    /** The lines about objects; directories and the reason of the takeover are left out. */
    private String told() throws IOException {
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            return view.newest(ALL, Integer.MAX_VALUE).stream()
                    .flatMap(change -> ChangeWords.of(change).stream())
                    .filter(line -> !line.object().matches("file .*|tree"))
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
        }
    }
}
