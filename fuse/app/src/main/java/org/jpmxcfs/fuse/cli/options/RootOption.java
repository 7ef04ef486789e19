package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The root directory of the system that a command changes; only tests set it. */
public final class RootOption {
    @Option(names = "--root", paramLabel = "DIR", defaultValue = "/", hidden = true)
    private Path path;

    public Path path() {
        return path;
    }
}
