package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SplitTimeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    undo --since 2 hours ago                 | --since='2 hours ago'
                    undo --since=yesterday 9:00 web          | --since='yesterday 9:00'
                    undo --since=yesterday 9:00 --mount=/no  | --since='yesterday 9:00'
                    restore web --at=today 23:59 --yes       | --at='today 23:59'
                    restore web --at 2026-01-08 9:00         | --at='2026-01-08 9:00'
                    show web --at 2 hours ago                | --at='2 hours ago'
                    """)
    void shouldNameTheMissingQuotes(String line, String remedy) {
        CommandRun.assertRefused("needs quotes: write " + remedy, CommandRun.of(line.split(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo --since=today 100", "undo --since 9:00 web", "undo 100 --since"})
    void shouldNotTakeASubjectForPartOfATime(String line) {
        assertEquals(Optional.empty(), SplitTime.remedy(List.of(line.split(" "))));
    }
}
