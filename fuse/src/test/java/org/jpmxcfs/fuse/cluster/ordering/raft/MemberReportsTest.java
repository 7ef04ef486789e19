package org.jpmxcfs.fuse.cluster.ordering.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MemberReportsTest {
    @Test
    void shouldWarnOnceOfAClockThatIsBehind() {
        // given
        Logger logger = (Logger) LoggerFactory.getLogger(MemberReports.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        MemberReports reports = new MemberReports();

        // when
        logger.addAppender(logged);
        try {
            for (int i = 0; i < 2 * MemberReports.CLOCKS_COMPARED; i++) {
                reports.receive(2, "n2", "{\"timeMillis\": 1000}".getBytes(UTF_8));
            }
        } finally {
            logger.detachAppender(logged);
        }

        // then
        List<String> warnings =
                logged.list.stream()
                        .filter(event -> event.getLevel() == Level.WARN)
                        .map(ILoggingEvent::getFormattedMessage)
                        .toList();
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).startsWith("the clock of n2 is "), warnings.get(0));
    }
}
