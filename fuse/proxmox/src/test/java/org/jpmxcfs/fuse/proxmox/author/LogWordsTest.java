package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogWordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    starting task ID:qmstop:100:ann@pve:         | task started: stop VM 100
                    starting task ID:qmigrate:100:ann@pve:       | task started: migrate VM 100
                    starting task ID:vzstart:7:bob@pve!ci:       | task started: start CT 7, by bob@pve!ci
                    end task ID:vzdump::ann@pve: OK              | task ended: backup: OK
                    end task ID:vzdump:100:ann@pve: WARNINGS: 2  | task ended: backup 100: WARNINGS: 2
                    end task ID:qmstop:100:ann@pve: got timeout  | task failed: stop VM 100: got timeout
                    end task ID:cephcreateosd:sdb:ann@pve:       | task ended: cephcreateosd sdb
                    starting task UPID:node1:<****>              | starting task UPID:node1:<****>
                    update VM 100: -cores 4                      | update VM 100: -cores 4
                    """)
    void shouldWordATaskAndLeaveOtherMessages(String message, String words) {
        String logged = message.replace(" ID:", " UPID:node1:00003469:0003CD4C:6B3CDE96:");

        assertEquals(words, LogWords.of("ann@pve", logged));
    }
}
