package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;

/**
 * The name of another package's program: with a diversion of dpkg it stands for this program, also
 * after an upgrade of that package. The scripts of our package know the same names.
 *
 * @param name the program's path, as seen from inside the system
 */
public record Diversion(Path root, String name) {
    /** Recovery recipes and scripts start the file system by this name. */
    public static final String PMXCFS = "/usr/bin/pmxcfs";

    /** {@code pvecm} asks this program for the quorum. */
    public static final String QUORUM_TOOL = "/usr/sbin/corosync-quorumtool";

    /** Ends the path of the original while the diversion exists. */
    public static final String ASIDE_SUFFIX = ".distrib";

    /** All that {@code service install --divert} makes. */
    public static List<Diversion> all(Path root) {
        return List.of(new Diversion(root, PMXCFS), new Diversion(root, QUORUM_TOOL));
    }

    /** Lets the name stand for {@code program}; the original keeps another one. */
    public void make(Path program) throws IOException {
        if (exists() && isDiverted()) {
            ServiceUnit.replaceLink(link(), program);
            return;
        }
        undo();
        Files.createDirectories(link().getParent());
        divert("--local", "--rename", "--divert", name + ASIDE_SUFFIX, "--add", name);
        Files.createSymbolicLink(link(), program);
    }

    /** Gives the original its name back, also where an earlier attempt was interrupted. */
    public void undo() throws IOException {
        if (exists()) {
            Files.delete(link());
        }
        if (Files.notExists(link(), LinkOption.NOFOLLOW_LINKS) && isDiverted()) {
            divert("--local", "--rename", "--remove", name);
        }
    }

    /** Whether the name stands for this program. */
    public boolean exists() throws IOException {
        return Files.isSymbolicLink(link()) && Files.readSymbolicLink(link()).endsWith("jpmxcfs");
    }

    private boolean isDiverted() throws IOException {
        return Files.exists(root.resolve("var/lib/dpkg/diversions"))
                && divert("--truename", name).endsWith(name + ASIDE_SUFFIX);
    }

    private Path link() {
        return Path.of(root + name);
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
