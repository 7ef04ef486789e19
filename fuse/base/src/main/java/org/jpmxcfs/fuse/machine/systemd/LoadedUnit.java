package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.ProgramRun;

/**
 * A unit with all its drop-ins, as the running systemd has loaded it. Later changes of its files
 * count only after {@link Systemctl#reload}.
 *
 * @param shown the output of {@code systemctl show}
 */
public record LoadedUnit(String shown) {
    private static final Pattern COMMAND =
            Pattern.compile(
                    "^(Exec\\w+)Ex=\\{ path=(.*?) ; argv\\[]=(.*?) ; flags=([a-z -]*) ; start_time=",
                    Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern QUOTED_OR_WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    /**
     * One of its commands.
     *
     * @param setting such as {@code ExecStartPre}
     * @param line the program and its arguments, without their quotes
     * @param flags what its prefixes mean
     */
    record Command(String setting, String program, String line, List<String> flags) {
        /** Whether it has the prefix {@code +}, which exempts it from the unit's sandbox. */
        boolean isPrivileged() {
            return flags.contains("privileged");
        }

        /** Whether the unit does not start unless this command succeeds. */
        boolean isNeededToStart() {
            return setting.matches("ExecCondition|ExecStart.*")
                    && !flags.contains("ignore-failure");
        }
    }

    /** Empty if systemd does not run this system, or does not tell this user. */
    public static Optional<LoadedUnit> of(Systemctl systemctl, String name) throws IOException {
        if (!systemctl.isRunning()) {
            return Optional.empty();
        }
        ProgramRun run = systemctl.run("show", name);
        return run.status() == 0 ? Optional.of(new LoadedUnit(run.utf8())) : Optional.empty();
    }

    /** The value of a property; empty if it has none. */
    String property(String name) {
        return shown.lines()
                .filter(line -> line.startsWith(name + '='))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Whether systemd has noticed that its files were changed. It misses a first drop-in. */
    public boolean needsReload() {
        return property("NeedDaemonReload").equals("yes");
    }

    List<Path> dropIns() {
        return QUOTED_OR_WORD
                .matcher(property("DropInPaths"))
                .results()
                .map(path -> Path.of(path.group(path.group(1) == null ? 2 : 1)))
                .toList();
    }

    List<Command> commands() {
        return COMMAND.matcher(shown)
                .results()
                .map(one ->
                        new Command(
                                one.group(1),
                                one.group(2),
                                one.group(3),
                                List.of(one.group(4).split(" ", -1))))
                .toList();
    }

    /** What it starts. Behind a wrapper such as {@code nice}, that is jpmxcfs if it is named. */
    public Optional<Installation> started() {
        return commands().stream()
                .filter(command -> command.setting.equals("ExecStart"))
                .findFirst()
                .map(start -> new Installation(programOf(start)));
    }

    private static Path programOf(Command start) {
        String program =
                Stream.concat(Stream.of(start.program), Stream.of(start.line.split(" ", -1)))
                        .filter(word -> word.endsWith("/bin/jpmxcfs"))
                        .findFirst()
                        .orElse(start.program);
        return ProgramRun.onPath(program).orElse(Path.of(program));
    }
}
