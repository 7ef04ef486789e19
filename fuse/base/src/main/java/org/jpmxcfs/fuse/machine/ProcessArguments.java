package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Names;

/** The command lines of the processes of this machine. */
public final class ProcessArguments {
    private ProcessArguments() {}

    /**
     * The words in the form of {@link Names}. The first is the program, or the title that the
     * process has given itself. The last is usually empty.
     *
     * @throws IOException if the process has ended, or is hidden from this user
     */
    public static List<String> of(long pid) throws IOException {
        String line = Names.ofBytes(Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")));
        return List.of(line.split("\0", -1));
    }
}
