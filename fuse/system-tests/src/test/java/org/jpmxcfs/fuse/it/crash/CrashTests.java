package org.jpmxcfs.fuse.it.crash;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.crash.CrashSearch.Reach;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The tests of a class that lists procedures. {@code -Dcrash.only=REGEX} chooses procedures by a
 * part of their names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class CrashTests {
    private CrashSearch search; // made by the first test, so that a skipped one is reported

    protected abstract List<Procedure> procedures();

    /** Procedures that only the long tier runs. */
    protected List<Procedure> rareProcedures() {
        return List.of();
    }

    Stream<Procedure> usualProcedures() {
        return chosen(procedures().stream());
    }

    Stream<Procedure> allProcedures() {
        return chosen(Stream.concat(procedures().stream(), rareProcedures().stream()));
    }

    private static Stream<Procedure> chosen(Stream<Procedure> listed) {
        Pattern only = Pattern.compile(System.getProperty("crash.only", ""));
        return listed.filter(procedure -> only.matcher(procedure.name()).find());
    }

    protected final void check(Procedure procedure, Reach reach) throws Exception {
        if (search == null) {
            search = new CrashSearch(getClass());
        }
        search.run(procedure, reach);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("usualProcedures")
    void shouldRecoverFromASampleOfStates(Procedure procedure) throws Exception {
        check(procedure, Reach.SAMPLE);
    }

    @LongTest(Subject.CRASH)
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("allProcedures")
    void shouldRecoverFromEveryState(Procedure procedure) throws Exception {
        check(procedure, Reach.ALL);
    }

    @AfterAll
    void closeSearch() throws IOException {
        if (search != null) {
            search.close();
        }
    }
}
