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
import org.jpmxcfs.fuse.history.change.ReadableValue;
import org.jpmxcfs.fuse.history.change.ValueText;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "blame",
        description = {
            "Show who set or removed each setting of a guest, object or file.",
            "A guest is shown with its firewall, HA resource and permissions, and a destroyed one as it last"
                    + " was. No change is shown for a setting that is older than the history."
        },
        footer = {
            "  jpmxcfs blame 103",
            "  jpmxcfs blame db --at=yesterday",
            "  jpmxcfs blame carol@pve",
            "  jpmxcfs blame firewall/cluster.fw"
        })
public final class BlameCommand extends PrintingCommand implements ReadingCommand {
    @Parameters(
            paramLabel = "GUEST|PATH",
            description =
                    NodeHistory.FORMS + "; or the name of a user, a storage or another object.")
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

    @Option(
            names = "--removed",
            description = "With --json: also print the removed settings, with the value null.")
    private boolean withRemoved;

    private record Settings(Subject subject, List<Blame> present, List<Blame> removed) {}

    @Override
    protected void run() throws IOException {
        requireBeside("--removed", "--json");
        TreePath path = TreePath.of(word);
        Settings settings =
                NodeHistory.read(
                        dataDir.withJournalOf(path), reading(), history -> read(history, path));
        Subject subject = settings.subject();
        noteWarnings();
        if (settings.present().isEmpty() && settings.removed().isEmpty()) {
            String reason =
                    subject instanceof Subject.OfPath
                            ? Printable.line(word) + " is no guest, object or file with settings"
                            : "the history has no settings of " + subject.label();
            throw new UserException(
                    "%s%s; 'jpmxcfs history -p' shows the changes of any file"
                            .formatted(reason, at == null ? "" : " at that moment"));
        }
        List<Blame> shown =
                settings.present().stream().filter(one -> isAll || !one.isInternal()).toList();
        if (json.isWanted()) {
            shown.forEach(one -> json.print(ChangeJson.of(one)));
            settings.removed().forEach(one -> json.print(ChangeJson.ofRemoved(one)));
            return;
        }
        if (subject instanceof Subject.OfGuest of && of.guest().isDestroyed() && at == null) {
            note(Printable.line(of.guest() + " was destroyed; these were its last settings"));
        }
        TextTable table = new TextTable("CHANGE", "ID", "TIME", "BY", "SETTING", "VALUE");
        for (Blame one : shown) {
            table.add(row(one, subject, one.isWhole() ? "(created)" : valueOf(one)));
        }
        for (Blame one : settings.removed()) {
            String was = one.isWhole() ? "" : "; was " + valueOf(one);
            table.add(row(one, subject, "(removed" + was + ")"));
        }
        table.print(out);
    }

    private Settings read(HistoryReader history, TreePath path) throws IOException {
        Optional<PastMoment> moment = history.locate(Optional.ofNullable(at));
        OptionalLong index = PastMoment.indexOf(moment);
        Meanings meanings = history.meanings(word, path.name(), index).withSettings();
        NodeHistory.noteChoice(meanings, history, this::note);
        Subject subject = meanings.chosen();
        if (subject instanceof Subject.OfPath) {
            subject = history.view().guests().guestOrPath(subject.path(), index);
        }
        List<Blame> present = history.blame(subject, index);
        List<Blame> removed =
                withRemoved || !json.isWanted()
                        ? history.view().removed(subject, index)
                        : List.of();
        if (present.isEmpty() && subject instanceof Subject.OfPath) {
            history.suggestLongerPaths(subject);
        }
        warn(history.warningsOfSettings(subject, moment, _ -> true));
        if (at == null) {
            warnUnlessRecording(history.recording());
        }
        return new Settings(subject, present, removed);
    }

    private static String valueOf(Blame one) {
        return ValueText.WHOLE.of(ReadableValue.of(one.key().kind(), one.setting(), one.value()));
    }

    private static List<String> row(Blame one, Subject subject, String value) {
        return List.of(
                one.setBy().map(head -> Long.toString(head.number())).orElse("-"),
                one.setBy().map(HistoryOutput::name).orElse("-"),
                one.setBy().map(HistoryOutput::time).orElse("-"),
                one.setBy().map(HistoryOutput::author).orElse("-"),
                Printable.line(one.label(subject)),
                value
                        + one.appliedBy()
                                .map(head -> "  (applied by " + HistoryOutput.author(head) + ")")
                                .orElse(""));
    }
}
