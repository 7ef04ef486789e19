package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryViewsTest {
    private static final String CONTAINER = "nodes/a/lxc/200.conf";

    @TempDir Path directory;

    @Test
    void shouldReadFlagsPathsAndCdsAsProxmoxDoes() throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            story.save(
                    ClusterStory.vm("a", 100),
                    """
                    cdrom: local:iso/a.iso,media=cdrom
                    net0: virtio=BC:24:11:00:00:01,firewall=on
                    onboot: yes
                    scsi0: /dev/disk/by-id/usb-Flash_1-0:0
                    """);

            try (HistoryView view = story.view()) {
                assertEquals(
                        "[[ide2, local, 1], [scsi0, -, 0]]",
                        rows(view, "SELECT disk, storage, cdrom FROM disks"));
                assertEquals("[[1, 1]]", rows(view, "SELECT onboot, firewall FROM guests, nics"));
            }
        }
    }

    @Test
    void shouldFindTheRawLinesOfAContainerByTheirOwnNames() throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            story.save(CONTAINER, "lxc.allow: 1\nlxc.deny: a\nlxc.allow: 2\n");
            long removal = story.later(VIM).edit(CONTAINER, "lxc.deny: a\n", "").lastIndex();
            story.later(VIM).edit(CONTAINER, "lxc.allow: 2\n", "lxc.allow: 2\nlxc.cap.drop:\n");
            ChangeQuery denials =
                    new ChangeQuery(
                            Subject.OfPath.EVERYTHING,
                            ChangeFilter.ALL,
                            Optional.of("lxc.deny"),
                            Optional.empty(),
                            false);

            try (HistoryView view = story.view()) {
                assertEquals(
                        "[[lxc.allow, 1\n2], [lxc.cap.drop, ]]",
                        rows(
                                view,
                                "SELECT setting, value FROM settings WHERE section = '' ORDER BY 1"));
                assertEquals(
                        "[[lxc.deny, removed, a, -]]",
                        rows(
                                view,
                                "SELECT setting, effect, old, new FROM changes WHERE change = "
                                        + removal));
                assertEquals(
                        List.of("ct 200: lxc.* removed: lxc.deny: a"),
                        view.newest(denials, 1).stream().map(ChangeWords::inOneLine).toList());
            }
        }
    }

    private static String rows(HistoryView view, String sql) throws IOException {
        return ClusterStory.query(view, sql, OptionalLong.empty()).toString();
    }
}
