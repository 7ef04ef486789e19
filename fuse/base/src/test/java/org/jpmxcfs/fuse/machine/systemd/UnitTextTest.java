package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnitTextTest {
    private static final Installation COPY = Installation.copyIn(Path.of("/"));

    @ParameterizedTest
    @ValueSource(strings = {ServiceUnit.NAME, ServiceUnit.GUARD, ServiceUnit.OBSERVER})
    void shouldTellItsOwnUnitFromAnEditedOne(String name) throws IOException {
        UnitText written = UnitText.starting(COPY, name);

        assertFalse(written.isEdited(COPY), "add the changed unit to known-units.sha256");
        assertTrue(new UnitText(written.text() + "# mine\n").isEdited(COPY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ExecStart=/opt/bin/jpmxcfs mount",
                "ExecStart=\"/opt/bin/jpmxcfs\" mount\r\n",
                " ExecStart = -/opt/bin/jpmxcfs mount",
                "ExecStart=\\\n  /opt/bin/jpmxcfs mount",
                "ExecStart=/usr/bin/nice -n 5 '/opt/bin/jpmxcfs' mount",
                "ExecStart=/old\nExecStart=\nExecStart=/opt/bin/jpmxcfs\n#ExecStart=/other",
                "ExecStart=/opt/bin/jpmxcfs\nExecStartPost=/other"
            })
    void shouldFindTheProgram(String text) {
        assertEquals(Optional.of(Path.of("/opt/bin/jpmxcfs")), new UnitText(text).program());
    }

    @Test
    void shouldNameAWrapperThatHidesTheProgram() {
        assertEquals(
                Optional.of(Path.of("/root/start it")),
                new UnitText("ExecStart=\"/root/start it\" now").program());
        assertEquals(Optional.empty(), new UnitText("[Service]\nExecStart=\nNice=5").program());
    }
}
