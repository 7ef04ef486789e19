package org.jpmxcfs.fuse.mount.virtual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory of open computed files. */
class VirtualFilesTest {
    private static final int SIZE = 1 << 20;
    private static final int MANY = VirtualFiles.OPEN_BYTES_MAX / SIZE + 1;

    private byte version;
    private final VirtualFile file = new RrdFile(this::render);
    private final VirtualFiles files = new VirtualFiles(List.of(file));

    private byte[] render() {
        byte[] content = new byte[SIZE];
        content[0] = version;
        return content;
    }

    private long openNextVersion(boolean isRoot) {
        version++;
        return files.open(file, isRoot);
    }

    @Test
    void shouldShareEqualContentsUntilTheLastRelease() {
        long first = files.open(file, false);
        long second = files.open(file, false);
        assertSame(files.content(file, first), files.content(file, second));

        files.release(first);
        assertNotNull(files.content(file, second));
        files.release(second);
        assertNull(files.content(file, second));
    }

    @Test
    void shouldEvictTheOldestContentOfOtherUsersAndNoneOfRoot() {
        long ofRoot = openNextVersion(true);
        long oldest = openNextVersion(false);

        long newest = 0;
        for (int i = 0; i < MANY; i++) {
            newest = openNextVersion(false);
        }

        assertNull(files.content(file, oldest));
        assertEquals(version, files.content(file, newest)[0]);
        assertEquals(1, files.content(file, ofRoot)[0]);
    }

    @Test
    void shouldNotCountReleasedContents() {
        long held = openNextVersion(false);

        for (int i = 0; i < MANY; i++) {
            files.release(openNextVersion(false));
        }

        assertEquals(1, files.content(file, held)[0]);
    }
}
