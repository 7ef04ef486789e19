package org.jpmxcfs.fuse.cluster.ordering.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
    @Test
    void shouldCountAMemberAsOnlineOnlyWhileItIsLinkedAndTakesChanges() {
        MemberReports reports = new MemberReports();
        reports.linkChanged(2, true);
        assertFalse(reports.isOnline(2), "it has said nothing yet");

        reports.receive(2, "n2", "{\"quorate\": true}".getBytes(UTF_8));
        assertTrue(reports.isOnline(2));
        reports.linkChanged(2, false);
        assertFalse(reports.isOnline(2));
        reports.linkChanged(2, true);
        reports.forget(2);
        assertFalse(reports.isOnline(2), "it has restarted");

        reports.receive(2, "n2", "{\"role\": \"follower\"}".getBytes(UTF_8));
        assertFalse(reports.isOnline(2), "it has not said that it has quorum");
        reports.receive(2, "n2", "{\"quorate\": true}".getBytes(UTF_8));
        reports.receive(2, "n2", "{\"quorate\": false}".getBytes(UTF_8));
        assertFalse(reports.isOnline(2));
    }

    @Test
    void shouldRememberWhatAnAbsentMemberHasApplied() {
        MemberReports reports = new MemberReports();
        reports.receive(2, "n2", "{\"appliedIndex\": 90}".getBytes(UTF_8));
        reports.receive(3, "n3", "{\"appliedIndex\": 40}".getBytes(UTF_8));

        reports.linkChanged(3, false);

        assertEquals(40, reports.appliedByAll(List.of(2, 3)));
        assertEquals(0, reports.appliedByAll(List.of(2, 4)));
        assertEquals(Long.MAX_VALUE, reports.appliedByAll(List.of()));
    }

    @Test
    void shouldWarnOnceOfAClockThatIsBehind() {
        // given
        MemberReports reports = new MemberReports();

        // when
        try (Logged logged = Logged.by(MemberReports.class)) {
            for (int i = 0; i < 2 * MemberReports.CLOCKS_COMPARED; i++) {
                reports.receive(2, "n2", "{\"timeMillis\": 1000}".getBytes(UTF_8));
            }

            // then
            List<String> warnings = logged.warnings();
            assertEquals(1, warnings.size());
            assertTrue(warnings.get(0).startsWith("the clock of n2 is "), warnings.get(0));
        }
    }
}
