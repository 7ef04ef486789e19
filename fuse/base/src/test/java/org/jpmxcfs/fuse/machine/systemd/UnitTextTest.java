package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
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
}
