package org.jpmxcfs.fuse.cli.options;

import java.util.function.Predicate;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.history.ChangeFilter;
import picocli.CommandLine.Option;

/** Which changes a command shows, and in what detail. */
public final class ChangeOptions {
    @Option(names = "--steps", description = "Show each entry of the journal, with sizes.")
    private boolean isBySteps;

    @Option(
            names = "--all",
            description =
                    "Also show locks, runtime state such as that of HA, and editors'"
                            + " temporary files.")
    private boolean isAll;

    @Option(
            names = "--oneline",
            description =
                    "In output for programs: one line for each save, instead of each step"
                            + " of all files. The table always has one for each change.")
    private boolean isByChange;

    /** Whether steps are shown in place of whole changes. */
    public boolean isBySteps(boolean isForProgram) {
        return isBySteps || isForProgram && !isByChange;
    }

    public ChangeOutput.Form form(boolean isForProgram) {
        return isForProgram ? ChangeOutput.Form.JSON : ChangeOutput.Form.STEPS;
    }

    public boolean isContradictory() {
        return isBySteps && isByChange;
    }

    /** The files below a directory, or the one file, whose changes are shown. */
    public Predicate<String> filesIn(String path, boolean isForProgram) {
        if (isAll || isForProgram && !isByChange && !isBySteps) {
            return any -> true;
        }
        return isBySteps ? ChangeFilter.notOfServices(path) : ChangeFilter.configurationIn(path);
    }

    public boolean isAll() {
        return isAll;
    }
}
