package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.TextTable;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ValueText;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "blame",
        description = {
            "Show who set each setting of a guest or a file, and when.",
            "A guest is shown with its firewall, and a destroyed one as it last"
                    + " was. No change is shown for a setting that is older than the history."
        },
        footer = {
            "  jpmxcfs blame 103",
            "  jpmxcfs blame db --at=yesterday",
            "  jpmxcfs blame firewall/cluster.fw"
        })
public final class BlameCommand extends PrintingCommand implements ReadingCommand {
    @Parameters(paramLabel = "GUEST|PATH", description = NodeHistory.FORMS + ".")
    private String word;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "CHANGE|TIME",
            description = "As it was after this change, or at this time, " + TimeText.EXAMPLES)
    private Moment at;

    @Option(names = "--all", description = "Also show the settings of snapshots.")
    private boolean isAll;

    @Mixin private JsonOption json;

    private record Settings(Subject subject, List<Blame> all, List<String> warnings) {}

    @Override
    protected void run() throws IOException {
        TreePath path = TreePath.of(word);
        Settings settings =
                NodeHistory.read(
                        dataDir.withJournalOf(path), reading(), history -> read(history, path));
        Subject subject = settings.subject();
        List<Blame> all = settings.all();
        settings.warnings().forEach(this::note);
        if (all.isEmpty()) {
            throw new UserException(
                    "%s is no guest and no file with settings%s; 'jpmxcfs history -p' shows the changes of any file"
                            .formatted(Printable.line(word), at == null ? "" : " at that moment"));
        }
        List<Blame> shown = all.stream().filter(one -> isAll || !one.isInternal()).toList();
        if (json.isWanted()) {
            shown.forEach(one -> json.print(ChangeJson.of(one), settings.warnings()));
            return;
        }
        if (subject instanceof Subject.OfGuest of && of.guest().isDestroyed() && at == null) {
            note(Printable.line(of.guest() + " was destroyed; these were its last settings"));
        }
        print(shown, subject);
    }

    private Settings read(HistoryReader history, TreePath path) throws IOException {
        Optional<PastMoment> moment = history.locate(Optional.ofNullable(at));
        OptionalLong index = PastMoment.indexOf(moment);
        Subject subject = history.view().guests().guestOrPath(word, path.name(), index);
        List<Blame> all = history.blame(subject, index);
        if (all.isEmpty()) {
            history.suggestLongerPaths(subject);
        }
        return new Settings(subject, all, history.warningsOfSettings(subject, moment, any -> true));
    }

    private void print(List<Blame> all, Subject subject) {
        TextTable table = new TextTable("CHANGE", "ID", "TIME", "BY", "SETTING", "VALUE");
        for (Blame one : all) {
            table.add(
                    List.of(
                            one.setBy().map(head -> Long.toString(head.number())).orElse("-"),
                            one.setBy().map(HistoryOutput::name).orElse("-"),
                            one.setBy().map(HistoryOutput::time).orElse("-"),
                            one.setBy().map(HistoryOutput::author).orElse("-"),
                            Printable.line(one.label(subject)),
                            ValueText.WHOLE.of(
                                            Escapes.readable(
                                                    one.key().kind(), one.setting(), one.value()))
                                    + one.appliedBy()
                                            .map(head ->
                                                    "  (applied by "
                                                            + HistoryOutput.author(head)
                                                            + ")")
                                            .orElse("")));
        }
        table.print(out);
    }
}
