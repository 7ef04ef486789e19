package org.jpmxcfs.fuse.it.crash;

/**
 * An error that the tracer gives to system calls.
 *
 * @param call their name in {@code tracer.c}
 * @param path a regular expression for their file's path on the machine
 * @param isLasting false if only the next such call fails
 */
public record CallFailure(String call, String path, int errno, boolean isLasting) {
    private static final int EIO = 5;
    private static final int EXDEV = 18;
    private static final int ENOSPC = 28;

    /** The next sync of a file fails, and no later sync of that file reaches the disk. */
    public static CallFailure ofSync(String path) {
        return new CallFailure("sync", path, EIO, false);
    }

    /** The next rename of a file fails as if its target was on another disk. */
    public static CallFailure ofRename(String path) {
        return new CallFailure("rename", path, EXDEV, false);
    }

    /** The disk has no space for a file, also during the recoveries. */
    public static CallFailure ofCreation(String path) {
        return new CallFailure("create", path, ENOSPC, true);
    }

    boolean hits(String heldCall, String heldPath) {
        return call.equals(heldCall) && heldPath.matches(path);
    }
}
