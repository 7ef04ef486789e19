package org.jpmxcfs.fuse.mount.virtual;

import java.nio.charset.StandardCharsets;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.log.model.Author;

/**
 * {@code .debug}: whether debug messages are logged. Writing {@code 1} or {@code 0} and a line feed
 * changes it.
 */
public final class DebugFile implements VirtualFile {
    private static final byte[] OFF = "0\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ON = "1\n".getBytes(StandardCharsets.US_ASCII);

    @Override
    public String name() {
        return ".debug";
    }

    @Override
    public byte[] content() {
        return LogSetup.isDebug() ? ON : OFF;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public int write(byte[] bytes, Author by) {
        if (bytes.length < 2 || bytes[1] != '\n' || (bytes[0] != '0' && bytes[0] != '1')) {
            return -1;
        }
        LogSetup.setDebug(bytes[0] == '1');
        return 2;
    }
}
