package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.PastAccess;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.PastNode;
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
        footer = {"  jpmxcfs show 100 --at=-2h", "  jpmxcfs show storage.cfg --at=4711"})
public final class ShowCommand extends PrintingCommand implements ReadingCommand {
    @Parameters(
            paramLabel = "GUEST|PATH",
            description = ViewAccess.FORMS + "; / is the whole tree.")
    private String path;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "INDEX|TIME",
            required = true,
            description = "After this entry of the journal, or at this time: " + TimeText.FORMS)
    private Moment at;

    @Override
    protected void run() throws IOException {
        print(read(), out);
    }

    private byte[] read() throws IOException {
        TreePath treePath = TreePath.of(path);
        DataDirectory data = dataDir.withJournalOf(treePath);
        try (ProgressLine progress = reading()) {
            byte[] content = PastAccess.read(data, past -> read(data, past, progress));
            if (RemovedContent.isIn(content)) {
                throw new UserException(
                        "%s: this content was removed from the history; 'jpmxcfs history PATH' says by whom"
                                .formatted(Printable.path(treePath.name())));
            }
            return content;
        }
    }

    private byte[] read(DataDirectory data, OpenPast past, ProgressLine progress)
            throws IOException {
        long index = at.index(past.timeline());
        Subject subject = ViewAccess.subject(data, path, OptionalLong.of(index), progress);
        PastNode node = subject.at(past, index, progress);
        if (!node.isDirectory()) {
            return node.content().orElseThrow();
        }
        try (PastState then = past.at(index, progress)) {
            return names(then.list(node.path()));
        }
    }

    private static byte[] names(List<Attributes> entries) {
        return entries.stream()
                .map(entry -> Printable.name(entry.name()) + (entry.isDirectory() ? "/\n" : "\n"))
                .sorted()
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private static void print(byte[] bytes, PrintWriter out) throws IOException {
        String text = Names.toText(Names.ofBytes(bytes));
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            out.print(text);
            out.flush();
            return;
        }
        out.flush();
        Terminal.rawOutput().write(bytes);
    }
}
