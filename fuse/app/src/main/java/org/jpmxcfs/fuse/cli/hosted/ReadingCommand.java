package org.jpmxcfs.fuse.cli.hosted;

/**
 * A command that the history process may run in the place of a process of its own. The launcher
 * names each. It may be ended at any progress or output, and run again. So it must
 *
 * <ul>
 *   <li>change nothing but a cache, and keep nothing in static fields;
 *   <li>start no thread or program, and read neither standard input nor the environment;
 *   <li>print only by its writers, {@code Terminal} and {@code Pager};
 *   <li>find its node by {@code LiveMount}, {@code NodeDirOption} and {@code TreePath};
 *   <li>open the history by {@code NodeHistory};
 *   <li>open nothing below a mount point: a process that waits for a dead daemon's mount cannot be
 *       killed.
 * </ul>
 */
public interface ReadingCommand {
    /** Whether all this holds with the options that were given. */
    default boolean onlyReads() {
        return true;
    }
}
