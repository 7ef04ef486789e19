package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.LineWriter;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryReader.PastFile;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = {
            "Print a past version of a file, or the names in a past directory.",
            "Also finds files that were deleted or renamed since."
        },
        footer = {"  jpmxcfs show 100 --at=-2h", "  jpmxcfs show storage.cfg --at=kqzmtwbr"})
public final class ShowCommand extends PrintingCommand implements ReadingCommand {
    @Parameters(
            paramLabel = "GUEST|PATH",
            description = NodeHistory.FORMS + "; / is the whole tree.")
    private String path;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "CHANGE|TIME",
            required = true,
            description = "After this change, or at this time, " + TimeText.EXAMPLES)
    private Moment at;

    @Mixin private JsonOption json;

    /** The same for programs: a file has {@code text}, or {@code base64} if it is no UTF-8. */
    private record Shown(String path, long index, String text, String base64, List<String> names) {}

    private Optional<String> leftOut = Optional.empty();

    @Override
    protected void run() throws IOException {
        PastFile found = read();
        warn(found.warnings());
        noteWarnings();
        leftOut.ifPresent(this::note);
        if (json.isWanted()) {
            json.print(forPrograms(found));
        } else {
            print(found.version().content().orElseGet(() -> names(found.children())), out);
        }
    }

    private PastFile read() throws IOException {
        TreePath treePath = TreePath.of(path);
        PastFile found =
                NodeHistory.read(
                        dataDir.withJournalOf(treePath),
                        reading(),
                        history -> {
                            PastMoment moment = history.locate(at);
                            OptionalLong index = OptionalLong.of(moment.index());
                            Meanings meanings = history.meanings(path, treePath.name(), index);
                            NodeHistory.noteChoice(meanings, history, this::note);
                            Subject subject = meanings.chosen();
                            leftOut = partsBeside(subject, moment.index(), history);
                            return history.fileAt(subject, moment);
                        });
        if (found.version().content().filter(RemovedContent::isIn).isPresent()) {
            throw new UserException(
                    "%s: this content was removed from the history; 'jpmxcfs history PATH' says why"
                            .formatted(Printable.path(treePath.name())));
        }
        return found;
    }

    /** A sentence on the parts of a guest that are in other files. */
    private static Optional<String> partsBeside(Subject subject, long index, HistoryReader history)
            throws IOException {
        if (!(subject instanceof Subject.OfGuest of)) {
            return Optional.empty();
        }
        return history.otherPartsOf(of, index)
                .map(parts ->
                        "this is the guest's configuration without its %s; 'jpmxcfs blame %d --at=%d' shows all"
                                .formatted(parts, of.guest().path().id(), index));
    }

    private static Shown forPrograms(PastFile found) {
        String name = Names.toText(found.version().path());
        if (found.version().isDirectory()) {
            List<String> names =
                    found.children().stream()
                            .map(child ->
                                    Names.toText(child.name()) + (child.isDirectory() ? "/" : ""))
                            .sorted()
                            .toList();
            return new Shown(name, found.index(), null, null, names);
        }
        byte[] content = found.version().content().orElseThrow();
        return Names.isText(content)
                ? new Shown(
                        name,
                        found.index(),
                        new String(content, StandardCharsets.UTF_8),
                        null,
                        null)
                : new Shown(
                        name,
                        found.index(),
                        null,
                        Base64.getEncoder().encodeToString(content),
                        null);
    }

    private static byte[] names(List<Attributes> entries) {
        return entries.stream()
                .map(entry -> Printable.name(entry.name()) + (entry.isDirectory() ? "/\n" : "\n"))
                .sorted()
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private static void print(byte[] bytes, PrintWriter out) throws IOException {
        String text = ProxmoxText.decode(Names.ofBytes(bytes));
        if (Terminal.isAt(Terminal.OUTPUT)) {
            out.print(
                    Stream.of(text.split("\n", -1))
                            .map(LineWriter::escaped)
                            .collect(Collectors.joining("\n")));
            return;
        }
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            out.print(text);
            out.flush();
            return;
        }
        out.flush();
        Terminal.rawOutput().write(bytes);
    }
}
