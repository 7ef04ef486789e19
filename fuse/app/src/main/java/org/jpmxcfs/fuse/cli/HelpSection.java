package org.jpmxcfs.fuse.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

/**
 * A heading of {@code jpmxcfs --help} with its commands.
 *
 * @param commands classes with {@link Command}, in the order of the help
 * @param shortcuts subcommands, such as {@code node backup}, that follow them in the help
 */
record HelpSection(String heading, List<Class<?>> commands, List<String> shortcuts) {
    /** The first section has the commands of docs/everyday.md, in the same order. */
    private static final List<HelpSection> ALL =
            List.of(
                    section(
                                    "Everyday commands",
                                    HealthCommand.class,
                                    HistoryCommand.class,
                                    BlameCommand.class,
                                    DiffCommand.class,
                                    UndoCommand.class,
                                    RestoreCommand.class,
                                    TryCommand.class,
                                    CheckCommand.class,
                                    LogCommand.class)
                            .withShortcut("node backup"),
                    section(
                                    "Getting started",
                                    ObserveCommand.class,
                                    ServiceCommand.class,
                                    MountCommand.class,
                                    UmountCommand.class)
                            .withShortcut("cluster demo"),
                    section(
                            "More of the history",
                            ShowCommand.class,
                            WatchCommand.class,
                            QueryCommand.class,
                            WebCommand.class,
                            AuditCommand.class),
                    section(
                            "Planned changes",
                            ConfirmCommand.class,
                            PullCommand.class,
                            DriftCommand.class,
                            ApplyCommand.class),
                    section(
                            "Nodes and clusters",
                            StatusCommand.class,
                            ClusterCommand.class,
                            NodeCommand.class),
                    section(
                            "Repair",
                            ReplayCommand.class,
                            DbCommand.class,
                            JournalCommand.class,
                            StrayCommand.class));

    /** The heading of the commands that are methods of {@link Main}. */
    private static final String DEVELOPMENT = "Development";

    private static HelpSection section(String heading, Class<?>... commands) {
        return new HelpSection(heading, List.of(commands), List.of());
    }

    private HelpSection withShortcut(String name) {
        return new HelpSection(heading, commands, List.of(name));
    }

    /** The commands of all sections. */
    static Stream<Class<?>> allCommands() {
        return ALL.stream().flatMap(section -> section.commands.stream());
    }

    static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /** Lists the commands of the program below their headings, without the hidden ones. */
    static String render(Help program) {
        Map<String, Help> remaining = new LinkedHashMap<>(program.subcommands());
        StringBuilder text = new StringBuilder();
        for (HelpSection section : ALL) {
            Map<String, Help> listed = new LinkedHashMap<>();
            for (Class<?> command : section.commands) {
                String name = nameOf(command);
                if (remaining.containsKey(name)) {
                    listed.put(name, remaining.remove(name));
                }
            }
            for (String shortcut : section.shortcuts) {
                String[] words = shortcut.split(" ", 2);
                listed.put(
                        shortcut, program.subcommands().get(words[0]).subcommands().get(words[1]));
            }
            text.append(render(program, section.heading, listed));
        }
        return text + render(program, DEVELOPMENT, remaining);
    }

    private static String render(Help program, String heading, Map<String, Help> commands) {
        Map<String, String> rows = new LinkedHashMap<>();
        commands.forEach(
                (name, help) -> rows.put(name, help.commandSpec().usageMessage().description()[0]));
        return rows.isEmpty() ? "" : "\n" + heading + ":\n" + program.createTextTable(rows);
    }
}
