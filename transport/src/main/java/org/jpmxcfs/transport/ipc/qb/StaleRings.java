package org.jpmxcfs.transport.ipc.qb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.transport.ipc.RunningProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rings that a server left behind when it died: directories {@code
 * qb-SERVERPID-CLIENTPID-FD-RANDOM} with files {@code qb-...-NAME-header} and {@code -data}, about
 * 3 MiB each. A client removes its rings only if it outlives the server and calls it again.
 */
final class StaleRings {
    private static final Logger LOG = LoggerFactory.getLogger(StaleRings.class);
    private static final Pattern DIRECTORY = Pattern.compile("qb-(\\d{1,10})-\\d+-\\d+-\\w+");
    private static final Path DOT = Path.of(".");

    private StaleRings() {}

    /** Removes those of a service. A failure is only logged: it costs memory, not service. */
    static void remove(Path sharedMemory, String service) {
        String ring = "qb-(request|response|event)-" + Pattern.quote(service) + "-(header|data)";
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(sharedMemory, "qb-*")) {
            // Others may write to this directory too, so no path is resolved twice.
            if (directories instanceof SecureDirectoryStream<Path> secure) {
                for (Path directory : secure) {
                    Path name = directory.getFileName();
                    Matcher matcher = DIRECTORY.matcher(name.toString());
                    if (matcher.matches()
                            && !RunningProcess.isThere(Long.parseLong(matcher.group(1)))) {
                        removeDirectory(secure, name, ring);
                    }
                }
            }
        } catch (IOException failed) {
            LOG.debug("IPC: cannot list {}: {}", sharedMemory, failed.toString());
        }
    }

    private static void removeDirectory(
            SecureDirectoryStream<Path> parent, Path name, String ring) {
        // Any user can create this name, and opening a FIFO would block. With the dot, only a
        // directory opens, but also through a link.
        try (SecureDirectoryStream<Path> directory = parent.newDirectoryStream(name.resolve(DOT))) {
            if (!fileKey(directory, DOT).equals(fileKey(parent, name))) {
                return;
            }
            List<Path> files = new ArrayList<>();
            for (Path file : directory) {
                if (!file.getFileName().toString().matches(ring)) {
                    return;
                }
                files.add(file.getFileName());
            }
            for (Path file : files) {
                directory.deleteFile(file);
            }
            parent.deleteDirectory(name);
        } catch (IOException failed) {
            LOG.debug("IPC: cannot remove the rings {}: {}", name, failed.toString());
        }
    }

    private static Object fileKey(SecureDirectoryStream<Path> parent, Path name)
            throws IOException {
        return parent.getFileAttributeView(
                        name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes()
                .fileKey();
    }
}
