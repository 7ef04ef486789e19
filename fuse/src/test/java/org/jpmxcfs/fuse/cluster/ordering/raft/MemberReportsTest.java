package org.jpmxcfs.fuse.cluster.ordering.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.transport.Logged;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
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
