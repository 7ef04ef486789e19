package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.BaselineOptions;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.TextTable;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.git.baseline.Deviation;
import org.jpmxcfs.fuse.history.git.baseline.DirectoryMerge;
import org.jpmxcfs.fuse.history.git.baseline.DirectoryMerge.Side;
import org.jpmxcfs.fuse.history.git.baseline.Drift;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.PathChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "drift",
        description = {
            "List the files that differ from a directory, since when, and by whom.",
            "Exit status 0: nothing differs; 1: something does, or the comparison failed."
        },
        footer = {
            "  jpmxcfs drift /root/pve",
            "  jpmxcfs drift /root/pve --only=firewall,storage.cfg --json"
        })
public final class DriftCommand extends PrintingCommand {
    @Mixin private BaselineOptions baseline;
    @Mixin private JsonOption json;

    private static final String UNKNOWN = AuthorText.UNKNOWN;

    private DirectoryMerge merge;
    private final AuthorText authors = new AuthorText();

    @Override
    protected void run() throws IOException {
        LiveMount mount = baseline.mount();
        merge = baseline.compare(mount, false, this::note);
        List<Deviation> deviations = deviations(merge.drift(), mount);
        if (json.isWanted()) {
            deviations.forEach(one -> out.println(object(one)));
        } else if (!deviations.isEmpty()) {
            print(deviations);
        } else {
            note("nothing differs");
        }
        exitStatus = deviations.isEmpty() ? 0 : 1;
    }

    private List<Deviation> deviations(Drift drift, LiveMount mount) throws IOException {
        List<Deviation> deviations = new ArrayList<>();
        if (drift.files().isEmpty()) {
            return deviations;
        }
        try (OpenPast past = OpenPast.of(DataDirOption.requireJournal(mount.data()));
                ProgressLine progress = reading()) {
            for (FileDifference file : drift.files()) {
                // No change of the tree is the cause of an edit in the directory. Released
                // scripts read one all the same.
                boolean isOfDirectory = merge.sideOf(file).equals(Optional.of(Side.DIRECTORY));
                deviations.add(
                        isOfDirectory && !json.isWanted()
                                ? new Deviation(file, null, null)
                                : Deviation.of(file, past, progress));
            }
        }
        return deviations;
    }

    private void print(List<Deviation> deviations) {
        TextTable table = new TextTable("DIFFERS", "CHANGED IN", "SINCE", "BY", "NODE", "FILE");
        for (Deviation one : deviations) {
            PathChange since = one.since();
            table.add(
                    List.of(
                            word(one),
                            merge.sideOf(one.file()).map(Side::word).orElse(UNKNOWN),
                            since == null ? UNKNOWN : Facts.timeOfMillis(since.timeMillis()),
                            since == null ? UNKNOWN : authors.forPeople(since.by()),
                            since == null ? UNKNOWN : one.nodes().of(since.origin()),
                            Printable.path(one.file().pathBefore())));
        }
        table.print(out);
    }

    private ObjectNode object(Deviation one) {
        ObjectNode object =
                Facts.object()
                        .put("path", Names.toText(one.file().pathBefore()))
                        .put("differs", word(one));
        merge.sideOf(one.file()).ifPresent(side -> object.put("changedIn", side.word()));
        return object.set(
                "since", one.since() == null ? null : PathChangeJson.of(one.since(), one.nodes()));
    }

    private static String word(Deviation one) {
        return one.kind().name().toLowerCase(Locale.ROOT);
    }
}
