package org.jpmxcfs.fuse.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.commands.HeapLimit;
import org.jpmxcfs.fuse.cli.hosted.CommandHost;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.FinalSync;
import org.jpmxcfs.fuse.cli.options.Keyboard;
import org.jpmxcfs.fuse.cli.text.ErrorLines;
import org.jpmxcfs.fuse.cli.text.LineWriter;
import org.jpmxcfs.fuse.historyprocess.HistoryProcess;
import org.jpmxcfs.fuse.past.ZoneCheck;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The program {@code jpmxcfs}. It only finds and runs one of its commands. */
@Command(
        name = "jpmxcfs",
        description = {
            "A replicated file system on an event log, compatible with Proxmox's pmxcfs.",
            "Each change is appended to a journal, so you can replay, inspect and undo it.",
            "On Proxmox VE, it runs beside pmxcfs ('observe') or in its place ('service').",
            "In a checkout of the sources, 'bench/run' lists the benchmarks."
        },
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        addMethodSubcommands = false, // they come last
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false,
        usageHelpAutoWidth = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  jpmxcfs history",
            "  jpmxcfs undo kqzmtwbr",
            "  jpmxcfs log --follow",
            "  jpmxcfs mount /tmp/pve --data-dir=/tmp/pve-data",
            "  jpmxcfs cluster demo /tmp/demo"
        })
public final class Main implements CommandHost.Program {
    /** Runs one command and exits: 0 when done, 1 when it failed, 2 when it was used wrongly. */
    public static void main(String[] args) throws IOException {
        Processes.nameSelf();
        if (List.of(args).equals(List.of("--history-process"))) {
            HeapLimit.begin();
            HistoryProcess.serve(node -> CommandHost.ofThisProcess(new Main(), node));
            System.exit(0);
        }
        Keyboard.enable();
        PrintWriter out = writer(FileDescriptor.out);
        PrintWriter err = writer(FileDescriptor.err);
        int status = run(out, err, args);
        out.flush();
        err.flush();
        System.exit(status);
    }

    private static int run(PrintWriter out, PrintWriter err, String[] args) {
        // The package lets a new version parse the command line of a unit before it restarts that.
        if (args.length > 0 && args[0].equals("--parse-only")) {
            String[] words = Arrays.copyOfRange(args, 1, args.length);
            return commandLine(out, err, words).setExecutionStrategy(parsed -> 0).execute(words);
        }
        ZoneCheck.warning().ifPresent(warning -> err.println("jpmxcfs: " + warning));
        err.flush();
        String[] words = withoutHelpCommand(args);
        return commandLine(out, err, words).execute(words);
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
                HelpSection.allCommands().filter(command -> isNamed(command, words)).toList();
        ErrorLines errors = new ErrorLines();
        CommandLine line = new CommandLine(new Main());
        requested.forEach(line::addSubcommand);
        if (requested.isEmpty()) {
            addAllCommands(line);
        }
        return Converters.register(line)
                .setHelpFactory(OrderedHelp::new)
                .setOut(new LineWriter(out))
                .setErr(new LineWriter(err))
                .setExecutionStrategy(new FinalSync())
                .setParameterExceptionHandler(errors)
                .setExecutionExceptionHandler(errors);
    }

    private static void addAllCommands(CommandLine line) {
        HelpSection.allCommands().forEach(line::addSubcommand);
        line.getCommandSpec().addMethodSubcommands();
        for (String name : List.of("package", "test")) {
            line.getSubcommands().get(name).getCommandSpec().usageMessage().hidden(!isCheckout());
        }
        Map<String, IHelpSectionRenderer> sections = line.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpSection::render);
    }

    /** Only the launcher of a checkout has the script that builds beside it. */
    private static boolean isCheckout() {
        String launcher = System.getProperty("jpmxcfs.launcher");
        return launcher != null && Files.exists(Path.of(launcher).resolveSibling("prepare.sh"));
    }

    @Override
    public CommandLine commandLineFor(PrintWriter out, PrintWriter err, String... words) {
        return commandLine(out, err, words);
    }

    private static boolean isNamed(Class<?> command, String... words) {
        return words.length > 0 && HelpSection.nameOf(command).equals(words[0]);
    }

    @Command(
            name = "package",
            description = {
                "Build Debian packages and a tarball (in a checkout of the sources only).",
                "The second package adds a History tab to the Proxmox GUI. The directory is also a flat apt repository.",
                "As root it first installs what the build needs."
            },
            footer = {"  fuse/bin/jpmxcfs package /tmp", "  apt install /tmp/jpmxcfs_*.deb"})
    void makePackage(
            @Parameters(
                            paramLabel = "DIRECTORY",
                            arity = "0..1",
                            description =
                                    "Where the files are written (default: the current directory).")
                    Path directory,
            @Option(
                            names = "--sign",
                            paramLabel = "KEY",
                            description = "Sign the repository with this secret key of gpg.")
                    String key)
            throws UserException {
        throw withoutSources("package");
    }

    @Command(
            name = "test",
            description = {
                "Run the tests, in a checkout of the sources only.",
                "Without an option: the quick unit tests, and on real mounts a kill, a cluster of three and the commands of README.",
                "-Dtest=NAME or -Dit.test=NAME runs only that test, and -Drepeat=N runs it N times.",
                "Tests that lack root, /dev/fuse or a tool are skipped, and listed at the end."
            },
            footer = {
                "  fuse/bin/jpmxcfs test",
                "  fuse/bin/jpmxcfs test --all -pl log -am",
                "  fuse/bin/jpmxcfs test --long=raft"
            })
    void test(
            @Option(
                            names = "--all",
                            description =
                                    "Also run the slow tests: Corosync, booted systems, full disks, power"
                                            + " cuts, simulations, the manual and the format.")
                    boolean isWhole,
            @Option(
                            names = "--long",
                            arity = "0..1",
                            paramLabel = "SUBJECT",
                            description =
                                    "Run the nightly tests instead, or those of one subject, such as storage, raft or history.")
                    String subject,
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
