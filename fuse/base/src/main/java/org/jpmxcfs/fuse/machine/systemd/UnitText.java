package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jpmxcfs.log.util.Sha256;

/** The content of a unit file, or of a drop-in. */
record UnitText(String text) {
    private static final String KNOWN_UNITS = "known-units.sha256";
    private static final String PROGRAM = Installation.PACKAGE.program().toString();
    private static final String GUARD_SCRIPT = "bin/jpmxcfs-guard.sh";
    private static final String PACKAGED_GUARD =
            Installation.PACKAGE.directory().resolve(GUARD_SCRIPT).toString();

    static UnitText read(Path file) throws IOException {
        return new UnitText(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    }

    /** The package's unit of this name. */
    static UnitText packaged(String name) throws IOException {
        return new UnitText(resource(name));
    }

    /** The package's unit of this name, changed so that it starts a copy. */
    static UnitText starting(Installation copy, String name) throws IOException {
        String program = quoted(copy.program());
        return new UnitText(
                resource(name)
                        .replace(PACKAGED_GUARD, quoted(copy.directory().resolve(GUARD_SCRIPT)))
                        .replace("ExecStartPre=-+" + PROGRAM, "ExecStartPre=-+" + program)
                        .replace("ExecStart=" + PROGRAM, "ExecStart=" + program));
    }

    /** Whether it differs from what this version, or one that it upgrades, writes for a copy. */
    boolean isEdited(Installation copy) throws IOException {
        String packaged =
                text.replace(quoted(copy.directory().resolve(GUARD_SCRIPT)), PACKAGED_GUARD)
                        .replace(quoted(copy.program()), PROGRAM);
        byte[] hash = Sha256.of(packaged.getBytes(StandardCharsets.UTF_8));
        return !resource(KNOWN_UNITS).contains(HexFormat.of().formatHex(hash));
    }

    boolean mentions(Installation installation) {
        return text.contains(installation.directory().toString());
    }

    byte[] bytes() {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String resource(String name) throws IOException {
        try (InputStream content = UnitText.class.getResourceAsStream(name)) {
            return new String(content.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    // See systemd.unit(5), "Specifiers".
    private static String quoted(Path program) {
        String path = program.toString().replace("%", "%%").replace("$", "$$");
        return '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
