package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LikenessTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    6  2026-11-22 15:04:05  root | 6 2027-01-02 03:00:59 root | true  | true
                    took 1 min 3 s, 4.2 KiB      | took 12 ms, 900 bytes      | true  | true
                    commit 9107b0f1              | commit 32f0288             | true  | true
                    17  kqzmtwbr  undo of 9      | 8  bdfhkmnp  undo of 11    | true  | true
                    first ... last               | first, second and last     | true  | true
                    leader node1 role leader     | leader node2 role follower | false | true
                    5410 - leader yes            | 5410 - follower yes        | false | true
                    5410 - follower yes          | 5410 - follower no         | false | false
                    leader node1 role leader     | leader - role follower     | false | false
                    cores: 2                     | cores: 4                   | false | true
                    restored storage.cfg         | restored user.cfg          | false | false
                    first ... last               | first and second           | false | false
                    ''                           | jpmxcfs: no quorum         | false | false
                    done                         | done, with errors          | false | false
                    """)
    void shouldIgnoreOnlyWhatDiffersBetweenRuns(
            String shown, String printed, boolean onOneMachine, boolean inCluster) {
        assertEquals(onOneMachine, Likeness.ONE_MACHINE.holds(shown, printed));
        assertEquals(inCluster, Likeness.CLUSTER.holds(shown, printed));
    }

    @Test
    void shouldIgnoreAClusterIdThatBeginsLikeADuration() {
        String shown = "id 356c525f-cb7e-47e8-a7c6-8e06a0b0f2c3";
        assertTrue(Likeness.CLUSTER.holds(shown, "id 3561525d-cb7e-47e8-a7c6-8e06a0b0f2c3"));
    }

    @Test
    void shouldNameTheFirstLineThatThePageLacks() {
        List<String> shown = List.of("term 1", "quorate yes");
        assertEquals(
                Optional.of("quorate no"),
                Likeness.CLUSTER.firstUnknownLine(shown, "term 2\nquorate no\nleader -"));
    }
}
