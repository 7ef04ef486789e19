package org.jpmxcfs.fuse.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Orders the long lists in the help of {@code mount} and {@code cluster} by use.
 *
 * <p>Annotations cannot do that: picocli's groups take no mixins, and it lists command methods
 * after command classes. An option or command that is not named here comes last.
 */
final class OrderedHelp extends Help {
    private static final List<OptionGroup> MOUNT_OPTIONS =
            List.of(
                    new OptionGroup(
                            "Common options",
                            "--data-dir --node --foreground --debug --local --yes --chmod --move-stray --help --version"),
                    new OptionGroup("Additional mounts of a node", "--at --read-only"),
                    new OptionGroup("Storage", "--history --durability"),
                    new OptionGroup(
                            "Monitoring",
                            "--web --metrics --daily-mail --alert --audit --baseline"));

    private static final List<String> CLUSTER_COMMANDS =
            List.of(
                    "demo",
                    "create",
                    "invite",
                    "join",
                    "status",
                    "move-leader",
                    "set-addresses",
                    "switch-engine",
                    "remove",
                    "leave",
                    "recover");

    /** A heading, and the names of its options with spaces between them. */
    private record OptionGroup(String heading, String names) {}

    OrderedHelp(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String optionList() {
        if (!commandSpec().name().equals("mount")) {
            return super.optionList();
        }
        List<OptionSpec> remaining = new ArrayList<>(commandSpec().options());
        remaining.removeIf(OptionSpec::hidden);
        StringBuilder text = new StringBuilder();
        for (OptionGroup group : MOUNT_OPTIONS) {
            List<OptionSpec> options =
                    Stream.of(group.names().split(" ")).map(commandSpec()::findOption).toList();
            remaining.removeAll(options);
            text.append(render(group.heading(), options));
        }
        return text + render("Advanced", remaining);
    }

    private String render(String heading, List<OptionSpec> options) {
        return "\n"
                + heading
                + ":\n"
                + optionListExcludingGroups(
                        options, createDefaultLayout(), null, parameterLabelRenderer());
    }

    @Override
    public String commandList() {
        Map<String, Help> commands = new LinkedHashMap<>();
        if (commandSpec().name().equals("cluster")) {
            CLUSTER_COMMANDS.forEach(name -> commands.put(name, subcommands().get(name)));
        }
        commands.putAll(subcommands());
        return commandList(commands);
    }
}
