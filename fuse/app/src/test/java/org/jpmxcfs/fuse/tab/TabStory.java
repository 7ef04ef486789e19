package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.plainQuery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/** A history, and the tab that shows it. */
record TabStory(ClusterStory story, Path directory) implements AutoCloseable {
    static final String WEB = ClusterStory.vm("node1", 100);
    static final String NOTE = "the observer is stopped on node2";

    static TabStory in(Path directory) throws IOException {
        return new TabStory(new ClusterStory(directory.resolve("data")), directory);
    }

    /** A user with privileges such as {@code /vms/100=VM.Audit,Sys.Audit /vms/101=}. */
    static TabUser user(String name, String privileges) {
        Map<String, Set<String>> byPath = new HashMap<>();
        for (String entry : privileges.split(" ", -1)) {
            String[] parts = entry.split("=", 2);
            byPath.put(parts[0], Set.copyOf(List.of(parts[1].split(",", -1))));
        }
        return new TabUser(name, byPath, Set.of());
    }

    static TabQuery ofGuest(long id) {
        return plainQuery(id, "", "", "", 0, 0, 0, false, 0);
    }

    /** Settings with only their names and values, as the files have them. */
    static List<Setting> written(List<Setting> settings) {
        return settings.stream()
                .map(one -> Setting.plain(one.name(), one.before(), one.after()))
                .toList();
    }

    /** A user saves a file through Proxmox's API. Returns the number of the change. */
    long save(String user, String path, String text) throws IOException {
        return story.later(ClusterStory.worker(user, "")).save(path, text).lastIndex();
    }

    /** The tab with the files as they are now. */
    HistoryTab tab() throws IOException {
        Path tree = Files.createTempDirectory(directory, "tree");
        for (Map.Entry<String, String> file : story.files().entrySet()) {
            Files.createDirectories(tree.resolve(file.getKey()).getParent());
            Files.writeString(tree.resolve(file.getKey()), file.getValue());
        }
        return tabOn(new MountedFiles(tree));
    }

    HistoryTab tabOn(SharedFiles files) {
        return tabOn(files, Optional.empty(), false);
    }

    /** See {@link HistoryTab.Notes}. */
    HistoryTab tabOn(SharedFiles files, Optional<String> whyNotRecording, boolean isBehindProxmox) {
        return new HistoryTab(
                "node1",
                HistoryService.ofCommand(story.data, Optional::empty, Optional::empty),
                files,
                () -> new HistoryTab.Notes(whyNotRecording, isBehindProxmox, List.of(NOTE)),
                Optional::empty,
                Duration.ofMinutes(5));
    }

    @Override
    public void close() throws IOException {
        story.close();
    }
}
