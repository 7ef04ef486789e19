package org.jpmxcfs.fuse.mount.kernel;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of a kernel, for features that follow only from it. */
record KernelVersion(int major, int minor) {
    private static final Pattern RELEASE = Pattern.compile("(\\d+)\\.(\\d+).*");

    /** The kernel that this process runs on. */
    static final KernelVersion RUNNING = of(System.getProperty("os.version"));

    /** The version in a release such as {@code 6.12.1-amd64}; 0.0 if it is malformed. */
    static KernelVersion of(String release) {
        Matcher version = RELEASE.matcher(release);
        return version.matches()
                ? new KernelVersion(
                        Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)))
                : new KernelVersion(0, 0);
    }

    /**
     * Whether the kernel supports everything that {@link KernelMount} needs. Older kernels cannot
     * map a file whose reads bypass the page cache.
     */
    boolean isSupported() {
        return isFrom(6, 6);
    }

    /** Whether the kernel can repeat the requests that a killed process has not answered. */
    boolean canRepeatRequests() {
        return isFrom(6, 9);
    }

    /**
     * Whether the kernel can invalidate all names at once, without waiting for clients that are
     * changing a directory.
     */
    boolean hasEpochs() {
        return isFrom(6, 16);
    }

    /** Whether the kernel can be asked to evict a node. */
    boolean canEvict() {
        return isFrom(6, 18);
    }

    private boolean isFrom(int majorMin, int minorMin) {
        return major > majorMin || (major == majorMin && minor >= minorMin);
    }
}
