package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jpmxcfs.fuse.cluster.stopped.StoppedNode;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The view of data directories that released versions wrote. Each was mounted with {@code --local},
 * and a shell made the same changes. Between two runs, {@code cores} was edited in config.db.
 */
@ParameterizedClass
@ValueSource(strings = {"32f0288", "45191f5", "67033f2", "9107b0f1"})
class ReleasedDataTest {
    private static final String RECORDED =
            """
            vm 103 db: created on node1
            ct 200 dns: created on node1
            storage nas: created (nfs)
            vm 103 db: memory 4096 -> 512
            ct 200 dns: destroyed
            vm 103 db: migrated node1 -> node2
            vm 103 db: cores 2 -> 4
            vm 103 db: scsi1 detached
            ct 200 proxy: created on node1
            storage nas: nodes +node2
            """;

    @Parameter String release;
    @TempDir Path dir;

    private DataDirectory data;

    @BeforeEach
    void unpack() throws IOException {
        data = new DataDirectory(dir);
        String name = "/released/data-" + release + ".zip";
        try (ZipInputStream files = new ZipInputStream(getClass().getResourceAsStream(name))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                if (file.isDirectory()) {
                    Files.createDirectories(dir.resolve(file.getName()));
                } else {
                    Files.copy(files, dir.resolve(file.getName()));
                }
            }
        }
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
        assertEquals(recorded, told());

        try (StoppedNode node = StoppedNode.open(data, notice -> {})) {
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

    /** The lines about objects; directories and the reason of the takeover are left out. */
    private String told() throws IOException {
        ChangeQuery all = ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
        try (HistoryView view = HistoryView.ofStopped(data, ProgressListener.NONE)) {
            return view.newest(all, Integer.MAX_VALUE).stream()
                    .flatMap(change -> ChangeWords.of(change).stream())
                    .filter(line -> !line.object().matches("file .*|tree"))
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
        }
    }
}
