package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YesOptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"y", "Y", "yes", " YES "})
    void shouldAcceptYes(String answer) {
        assertDoesNotThrow(() -> YesOption.requireYes(answer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "n", "no", "ye", "yes?", "y n"})
    void shouldTakeEnterAndAnyOtherAnswerForNo(String answer) {
        UserException no = assertThrows(UserException.class, () -> YesOption.requireYes(answer));

        assertEquals("nothing was changed", no.getMessage());
    }
}
