package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;

/**
 * The name of pmxcfs, by which recovery recipes and scripts start the file system: with a diversion
 * of dpkg it stands for this program, also after an upgrade of the other's package.
 */
public record Diversion(Path root) {
    /** The name, as seen from inside the system. */
    public static final String NAME = "/usr/bin/pmxcfs";

    /** The path of the original pmxcfs while the diversion exists. */
    public static final String ASIDE = NAME + ".distrib";

    /** Lets the name stand for {@code program}; pmxcfs itself keeps another one. */
    public void make(Path program) throws IOException {
        undo();
        divert("--local", "--rename", "--divert", ASIDE, "--add", NAME);
        Files.createDirectories(link().getParent());
        Files.createSymbolicLink(link(), program);
    }

    /** Gives pmxcfs its name back, also where an earlier attempt was interrupted. */
    public void undo() throws IOException {
        if (exists()) {
            Files.delete(link());
        }
        if (Files.notExists(link(), LinkOption.NOFOLLOW_LINKS) && isDiverted()) {
            divert("--local", "--rename", "--remove", NAME);
        }
    }

    /** Whether the name stands for this program. */
    public boolean exists() throws IOException {
        return Files.isSymbolicLink(link()) && Files.readSymbolicLink(link()).endsWith("jpmxcfs");
    }

    private boolean isDiverted() throws IOException {
        return Files.exists(root.resolve("var/lib/dpkg/diversions"))
                && divert("--truename", NAME).endsWith(ASIDE);
    }

    private Path link() {
        return Path.of(root + NAME);
    }

    /** Runs dpkg-divert; returns what it says. */
    private String divert(String... what) throws IOException {
        List<String> command = new ArrayList<>(List.of("dpkg-divert", "--root=" + root));
        command.addAll(List.of(what));
        ProgramRun run = ProgramRun.of(command);
        if (run.status() != 0) {
            throw new IOException(String.join(" ", command) + ": " + run.text());
        }
        return run.text();
    }
}
