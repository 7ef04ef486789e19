package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadedUnitTest {
    /** A command as systemd 252 shows it. */
    private static final String COMMAND =
            "%sEx={ path=%s ; argv[]=%s ; flags=%s ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }\n";

    @ParameterizedTest
    @CsvSource({
        "/opt/bin/jpmxcfs, /opt/bin/jpmxcfs mount, /opt/bin/jpmxcfs",
        "/opt/my app/bin/jpmxcfs, /opt/my app/bin/jpmxcfs mount, /opt/my app/bin/jpmxcfs",
        "/usr/bin/nice, /usr/bin/nice -n 5 /opt/bin/jpmxcfs mount, /opt/bin/jpmxcfs",
        "/opt/start it, /opt/start it now, /opt/start it"
    })
    void shouldFindTheProgramAlsoBehindAWrapper(String path, String line, Path program) {
        LoadedUnit unit =
                new LoadedUnit(
                        COMMAND.formatted("ExecStartPre", "/a/bin/jpmxcfs", "/a/bin/jpmxcfs", "")
                                + COMMAND.formatted("ExecStart", path, line, ""));

        assertEquals(Optional.of(new Installation(program)), unit.started());
    }

    @Test
    void shouldReadCommandsAndPathsWithBlanksAndSeveralLines() {
        LoadedUnit unit =
                new LoadedUnit(
                        COMMAND.formatted("ExecStop", "sh", "sh -c a ; b\nc", "privileged")
                                + "DropInPaths=\"/etc/a b.conf\" /run/c.conf");

        assertEquals(
                List.of(
                        new LoadedUnit.Command(
                                "ExecStop", "sh", "sh -c a ; b\nc", List.of("privileged"))),
                unit.commands());
        assertEquals(List.of(Path.of("/etc/a b.conf"), Path.of("/run/c.conf")), unit.dropIns());
        assertEquals(Optional.empty(), unit.started());
    }
}
