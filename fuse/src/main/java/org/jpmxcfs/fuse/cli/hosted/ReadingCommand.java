package org.jpmxcfs.fuse.cli.hosted;

/**
 * A command that the daemon may run in the place of a process of its own. The launcher names each.
 * It may be ended at any {@code WorkBudget.check} and run again, and it shares the process with the
 * mount. So it must
 *
 * <ul>
 *   <li>change nothing, and keep nothing in static fields;
 *   <li>start no thread or program, and read neither standard input nor the environment;
 *   <li>print only by its writers, {@code Terminal} and {@code Pager};
 *   <li>find its node by {@code LiveMount}, {@code NodeDirOption} and {@code TreePath};
 *   <li>open the history by {@code PastAccess} and {@code ViewAccess};
 *   <li>open nothing below a mount point: a daemon that is killed while it waits for its own mount
 *       never ends;
 *   <li>call {@code WorkBudget.check} in each loop that may be long or allocate much.
 * </ul>
 */
public interface ReadingCommand {
    /** Whether all this holds with the options that were given. */
    default boolean onlyReads() {
        return true;
    }
}
