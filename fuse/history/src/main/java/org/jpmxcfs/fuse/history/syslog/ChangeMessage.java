package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.MarkRules;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Formats changes as messages of RFC 5424. Their structured data has the fields of {@code watch
 * --json}: the author, and the kind and sizes of each file. Their text has the words of the
 * history, with harmless values only. Digests are left out, because a short password could be
 * guessed from one.
 *
 * @param gaps those of the history, each of which is named with its last takeover
 */
record ChangeMessage(SyslogFormat format, List<Coverage.Gap> gaps) {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeMessage.class);

    /** Of one message. Log servers truncate at 8 KiB by default. */
    private static final int FILES_MAX = 8;

    private static final List<String> FILE_FIELDS =
            List.of("kind", "path", "to", "replaces", "bytesBefore", "bytesAfter");

    /** The messages of a change: one, unless it has very many files. */
    List<String> of(Change change, LiveHistory steps) throws IOException {
        try {
            return describe(change, steps);
        } catch (RuntimeException | StackOverflowError defect) {
            LOG.warn(
                    "change {} cannot be described; please report it",
                    change.head().number(),
                    defect);
            return List.of(undescribed(change.head()));
        }
    }

    private List<String> describe(Change change, LiveHistory steps) throws IOException {
        ChangeHead head = change.head();
        NodeNames nodes = steps.nodes();
        Set<ChangeMark> marks = new MarkRules(change).all();
        if (head.takeover().isPresent()) {
            return List.of(of(change, List.of(ChangeSteps.ofTransfer(head, steps)), nodes, marks));
        }
        List<ChangedFile> files = mainFileFirst(change);
        List<String> messages = new ArrayList<>();
        for (int first = 0; first < files.size(); first += FILES_MAX) {
            List<ChangedFile> part =
                    files.subList(first, Math.min(files.size(), first + FILES_MAX));
            List<PathChange> saves = new ArrayList<>();
            for (ChangedFile file : part) {
                saves.add(ChangeSteps.ofFile(head, file, steps));
            }
            messages.add(of(change.withFiles(part), saves, nodes, marks));
        }
        return List.copyOf(messages);
    }

    /** Of a guest's destruction, its configuration comes before its firewall and permissions. */
    private static List<ChangedFile> mainFileFirst(Change change) {
        List<ChangedFile> files = new ArrayList<>(change.files());
        change.objects().stream()
                .filter(object -> !object.isRoutine())
                .findFirst()
                .ifPresent(main ->
                        Collections.rotate(files.subList(0, files.indexOf(main.file()) + 1), 1));
        return files;
    }

    /** The first file is in the element {@code change}, the others in {@code file2} and so on. */
    String of(Change change, List<PathChange> saves, NodeNames nodes, Set<ChangeMark> marks) {
        ChangeHead head = change.head();
        ObjectNode first = PathChangeJson.of(saves.getFirst(), nodes);
        if (first.get("by") instanceof ObjectNode author && author.has("apiRequest")) {
            String request = author.get("apiRequest").asString();
            author.put("apiRequest", Disclosure.HARMLESS.ofRequest(request));
        }
        head.name().ifPresent(name -> first.put("changeName", name.toString()));
        if (!head.client().isEmpty()) {
            first.put("client", head.client());
        }
        if (!marks.isEmpty()) {
            first.put(
                    "marks",
                    marks.stream().map(ChangeMark::label).collect(Collectors.joining(",")));
        }
        StringBuilder data = new StringBuilder(SyslogFormat.element("change", first));
        for (int i = 1; i < saves.size(); i++) {
            data.append(
                    SyslogFormat.element(
                            "file" + (i + 1),
                            PathChangeJson.of(saves.get(i), nodes).retain(FILE_FIELDS)));
        }
        String unknown = Coverage.isUnexplained(head) ? " (time and author unknown)" : "";
        String by = head.by().isKnown() ? " by " + head.author() : unknown;
        String text = SyslogFormat.shortened(words(change.withHarmlessValues())) + by;
        return format.header(SyslogFormat.NOTICE, head.timeMillis(), "change") + data + " " + text;
    }

    /** As in {@code history}, a takeover that has changed nothing visible is only its gap. */
    private String words(Change change) {
        String words = ChangeWords.inOneLine(change);
        for (Coverage.Gap gap : gaps) {
            if (gap.lastIndex() == change.head().number()) {
                return new ChangeWords.Line(Coverage.Gap.OBJECT, gap.words(ZoneId.systemDefault()))
                        + (ChangeWords.of(change).isEmpty() ? "" : "; " + words);
            }
        }
        return words;
    }

    /** The message about a change on which the code has failed. */
    private String undescribed(ChangeHead head) {
        return format.message(
                SyslogFormat.WARNING,
                head.timeMillis(),
                "change",
                SyslogFormat.fields()
                        .put("index", head.number())
                        .put("firstIndex", head.firstIndex()),
                "change %d by %s cannot be described; see 'jpmxcfs history --steps'"
                        .formatted(head.number(), head.author()));
    }
}
