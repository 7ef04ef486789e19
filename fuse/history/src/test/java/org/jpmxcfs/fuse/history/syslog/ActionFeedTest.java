package org.jpmxcfs.fuse.history.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActionFeedTest {
    private static final String UPID = "UPID:node1:00000001:00000002:00000003:qmstop:100:bob@pve:";
    private static final SyslogFormat FORMAT = new SyslogFormat("node1", 12, false);

    @AutoClose private ClusterStory story;
    private ActionFeed feed;
    private Position position = Position.after(0);
    private Instant now = Instant.parse("2024-11-22T15:10:00Z");

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        story.makeBase();
        restart(EnumSet.allOf(ActionKind.class));
    }

    @Test
    void shouldSendTheFieldsOfATaskButNotItsError() throws IOException {
        log("node1", "end task " + UPID + " command 'kvm --password hunter2' failed");
        log("node1", "update VM 100: -description hunter2");
        log("node2", "starting task " + UPID);

        assertEquals(
                List.of(
                        "<84>1 2024-11-22T15:10:00.001Z node1 jpmxcfs 12 task [task@32473"
                                + " index=\"1\" timeMillis=\"1732288200001\" nodeName=\"node1\""
                                + " type=\"qmstop\" user=\"bob@pve\" result=\"error\" upid=\""
                                + UPID
                                + "\" guest=\"100\"] task qmstop 100 by bob@pve on node1: error"),
                messages());
        assertEquals(List.of(), messages());
    }

    @Test
    void shouldFoldTheLoginsOfAnHourOverARestartAndLetTasksPass() throws IOException {
        logIn("ann@pve");
        logIn("bob@pve");
        log("node1", "starting task " + UPID);
        assertEquals(List.of("task qmstop 100 by bob@pve on node1: started"), texts());

        restart(EnumSet.allOf(ActionKind.class));
        now = now.plusSeconds(60);
        logIn("ann@pve");
        assertEquals(List.of(), texts());
        now = now.plusSeconds(3_600);

        assertEquals(
                List.of(
                        "ann@pve authenticated 2 times between 2024-11-22T15:10:00Z and 2024-11-22T15:11:00Z",
                        "bob@pve authenticated 1 time between 2024-11-22T15:10:00Z and 2024-11-22T15:10:00Z"),
                texts());
        assertEquals(Position.after(story.lastIndex()), position);
    }

    @Test
    void shouldKeepTheHoursOfABacklogApartAlsoIfSendingFails() throws IOException {
        logIn("ann@pve");
        now = now.plusSeconds(3_600);
        logIn("ann@pve");
        now = now.plusSeconds(3_600);
        logIn("ann@pve");
        feed.read(position, story.lastIndex(), FORMAT); // never sent

        assertEquals(2, messages().size());
        assertEquals(List.of(story.lastIndex()), position.held());
    }

    @Test
    void shouldSendOnlyTheKindsThatWereAskedFor() throws IOException {
        logIn("ann@pve");
        log("node1", "starting task " + UPID);
        now = now.plusSeconds(3_600);

        for (ActionKind kind : ActionKind.values()) {
            position = Position.after(0);
            restart(Set.of(kind));
            List<String> ids = messages().stream().map(it -> it.split(" ", -1)[5] + "s").toList();
            assertEquals(List.of(kind.label()), ids);
        }
    }

    @Test
    void shouldSendABacklogInBatches() throws IOException {
        for (int i = 0; i < Subscription.BATCH_CHANGES_MAX + 3; i++) {
            log("node1", "starting task " + UPID);
        }

        assertEquals(Subscription.BATCH_CHANGES_MAX, messages().size());
        assertEquals(3, messages().size());
    }

    @Test
    void shouldNameWhatRetentionHasDeleted() throws IOException {
        logIn("ann@pve");
        assertEquals(List.of(), texts());
        story.dropHistory();
        log("node1", "starting task " + UPID);

        assertEquals(
                List.of(
                        "logins of entries 1 to 1 were not reported: the journal no longer has them"),
                texts());
        assertEquals(List.of("task qmstop 100 by bob@pve on node1: started"), texts());
    }

    @Test
    void shouldReportAGapOfTheClusterLog() throws IOException {
        story.add(new LogMessage(4, 1, "node1", "root", LogLine.GAP_TAG, "missing here: 3 lines"));

        assertEquals(List.of("the cluster log has a gap: missing here: 3 lines"), texts());
    }

    private void restart(Set<ActionKind> kinds) {
        feed = new ActionFeed(story.data, kinds, "node1"::equals, () -> now);
    }

    private void logIn(String user) throws IOException {
        log("node1", "successful auth for user '" + user + "'");
    }

    private void log(String node, String text) throws IOException {
        story.at(now).add(new LogMessage(6, 1, node, "root@pam", "pvedaemon", text));
    }

    private List<String> texts() throws IOException {
        return messages().stream().map(it -> it.substring(it.indexOf("] ") + 2)).toList();
    }

    private List<String> messages() throws IOException {
        List<String> messages = new ArrayList<>();
        for (SyslogReport report : feed.read(position, story.lastIndex(), FORMAT)) {
            messages.addAll(report.messages());
            position = report.next();
        }
        return messages;
    }
}
