package org.jpmxcfs.fuse.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.cli.commands.ApplyCommand;
import org.jpmxcfs.fuse.cli.commands.AuditCommand;
import org.jpmxcfs.fuse.cli.commands.BlameCommand;
import org.jpmxcfs.fuse.cli.commands.CheckCommand;
import org.jpmxcfs.fuse.cli.commands.ConfirmCommand;
import org.jpmxcfs.fuse.cli.commands.DbCommand;
import org.jpmxcfs.fuse.cli.commands.DiffCommand;
import org.jpmxcfs.fuse.cli.commands.DriftCommand;
import org.jpmxcfs.fuse.cli.commands.HealthCommand;
import org.jpmxcfs.fuse.cli.commands.HistoryCommand;
import org.jpmxcfs.fuse.cli.commands.JournalCommand;
import org.jpmxcfs.fuse.cli.commands.LogCommand;
import org.jpmxcfs.fuse.cli.commands.MountCommand;
import org.jpmxcfs.fuse.cli.commands.ObserveCommand;
import org.jpmxcfs.fuse.cli.commands.PullCommand;
import org.jpmxcfs.fuse.cli.commands.QueryCommand;
import org.jpmxcfs.fuse.cli.commands.ReplayCommand;
import org.jpmxcfs.fuse.cli.commands.RestoreCommand;
import org.jpmxcfs.fuse.cli.commands.ServiceCommand;
import org.jpmxcfs.fuse.cli.commands.ShowCommand;
import org.jpmxcfs.fuse.cli.commands.StatusCommand;
import org.jpmxcfs.fuse.cli.commands.StrayCommand;
import org.jpmxcfs.fuse.cli.commands.TryCommand;
import org.jpmxcfs.fuse.cli.commands.UmountCommand;
import org.jpmxcfs.fuse.cli.commands.UndoCommand;
import org.jpmxcfs.fuse.cli.commands.WatchCommand;
import org.jpmxcfs.fuse.cli.commands.WebCommand;
import org.jpmxcfs.fuse.cli.commands.cluster.ClusterCommand;
import org.jpmxcfs.fuse.cli.commands.node.NodeCommand;
import org.jpmxcfs.fuse.cli.hosted.CommandHost;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.text.ErrorLines;
import org.jpmxcfs.fuse.cli.text.LineWriter;
import org.jpmxcfs.fuse.mount.author.Processes;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The program {@code jpmxcfs}. It only finds and runs one of its commands. */
@Command(
        name = "jpmxcfs",
        description = "A replicated configuration file system, as Proxmox VE has it at /etc/pve.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        addMethodSubcommands = false, // they come last
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        usageHelpAutoWidth = true,
        footerHeading = "%nExamples:%n",
        footer = {"  jpmxcfs mount /mnt/pve", "  jpmxcfs status /mnt/pve"})
public final class Main implements CommandHost.Program {
    private static final List<Class<?>> COMMANDS =
            List.of(
                    MountCommand.class,
                    ObserveCommand.class,
                    UmountCommand.class,
                    StatusCommand.class,
                    HealthCommand.class,
                    CheckCommand.class,
                    HistoryCommand.class,
                    BlameCommand.class,
                    QueryCommand.class,
                    ShowCommand.class,
                    DiffCommand.class,
                    UndoCommand.class,
                    RestoreCommand.class,
                    DriftCommand.class,
                    PullCommand.class,
                    ApplyCommand.class,
                    TryCommand.class,
                    ConfirmCommand.class,
                    ReplayCommand.class,
                    WatchCommand.class,
                    LogCommand.class,
                    StrayCommand.class,
                    AuditCommand.class,
                    JournalCommand.class,
                    DbCommand.class,
                    ClusterCommand.class,
                    NodeCommand.class,
                    ServiceCommand.class,
                    WebCommand.class);

    /** Runs one command and exits: 0 when done, 1 when it failed, 2 when it was used wrongly. */
    public static void main(String[] args) {
        Processes.nameSelf();
        PrintWriter out = writer(FileDescriptor.out);
        PrintWriter err = writer(FileDescriptor.err);
        String[] words = withoutHelpCommand(args);
        int status = commandLine(out, err, words).execute(words);
        out.flush();
        err.flush();
        System.exit(status);
    }

    /** Turns {@code help mount} into {@code mount --help}. */
    static String[] withoutHelpCommand(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        List<String> words = new ArrayList<>(List.of(args).subList(1, args.length));
        words.add("--help");
        return words.toArray(String[]::new);
    }

    /** The command line with the requested command alone, as picocli takes long to inspect all. */
    static CommandLine commandLine(PrintWriter out, PrintWriter err, String... words) {
        List<Class<?>> requested =
                COMMANDS.stream().filter(command -> isNamed(command, words)).toList();
        ErrorLines errors = new ErrorLines();
        CommandLine line = new CommandLine(new Main());
        requested.forEach(line::addSubcommand);
        if (requested.isEmpty()) {
            COMMANDS.forEach(line::addSubcommand);
            line.getCommandSpec().addMethodSubcommands();
        }
        return Converters.register(line)
                .setOut(new LineWriter(out))
                .setErr(new LineWriter(err))
                .setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors);
    }

    @Override
    public CommandLine commandLineFor(PrintWriter out, PrintWriter err, String... words) {
        return commandLine(out, err, words);
    }

    private static boolean isNamed(Class<?> command, String... words) {
        String name = command.getAnnotation(Command.class).name();
        return words.length > 0 && name.equals(words[0]);
    }

    @Command(
            name = "package",
            description = {
                "Build Debian packages and a tarball (in a checkout of the sources only).",
                "The second package adds a History tab to Proxmox's web interface.",
                "As root it first installs what the build needs."
            },
            footer = {"  fuse/bin/jpmxcfs package /tmp", "  apt install /tmp/jpmxcfs_*.deb"})
    void makePackage(
            @Parameters(
                            paramLabel = "DIRECTORY",
                            arity = "0..1",
                            description =
                                    "Where the files are written (default: the current directory).")
                    Path directory)
            throws UserException {
        throw withoutSources("package");
    }

    @Command(
            name = "test",
            description = {
                "Run the tests, in a checkout of the sources only.",
                "Without --all: every unit test, and on real mounts a crash, a restore, a cluster of"
                        + " three and the commands of README."
            },
            footer = {"  fuse/bin/jpmxcfs test", "  fuse/bin/jpmxcfs test --all -pl log -am"})
    void test(
            @Option(
                            names = "--all",
                            description =
                                    "Run the whole suite: also Corosync, booted systems, a browser, full"
                                            + " disks, power cuts and benchmarks.")
                    boolean isWhole,
            @Parameters(
                            paramLabel = "OPTION",
                            arity = "0..*",
                            description = "Further options for Maven.")
                    List<String> options)
            throws UserException {
        throw withoutSources("test");
    }

    /** The launcher of a checkout carries these commands out before Java starts. */
    private static UserException withoutSources(String command) {
        return new UserException(
                "%s needs a checkout of the sources: run fuse/bin/jpmxcfs %1$s there"
                        .formatted(command));
    }

    // Always UTF-8, like the names in the tree.
    private static PrintWriter writer(FileDescriptor descriptor) {
        return new PrintWriter(new FileOutputStream(descriptor), false, StandardCharsets.UTF_8);
    }

    /** What {@code --version} prints; the launcher gives the version. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {
                "jpmxcfs " + ProgramVersion.current(),
                "Java "
                        + System.getProperty("java.version")
                        + " "
                        + System.getProperty("java.vendor")
            };
        }
    }
}
