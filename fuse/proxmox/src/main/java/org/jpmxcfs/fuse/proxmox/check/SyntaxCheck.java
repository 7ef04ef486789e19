package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.SectionFile.BYTE_ORDER_MARK;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.Diagnostic;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.log.model.Names;

/**
 * Turns the diagnostics of a file's reader into faults. A wrong encoding is one fault, and the file
 * is read as if that were corrected.
 */
final class SyntaxCheck {
    private final String path;
    private final boolean isFirewall;
    private final String saved;
    private final String text; // without a byte-order mark, and with Unix line ends
    private final List<ConfigFault> faults = new ArrayList<>();
    private List<String> lines = List.of(); // split at the first diagnostic

    SyntaxCheck(String path, byte[] content) {
        this.path = path;
        isFirewall = path.endsWith(".fw");
        saved = Names.ofBytes(content);
        text = withoutMark().replace("\r\n", "\n");
    }

    private String withoutMark() {
        return saved.substring(saved.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0);
    }

    /** The text of the file with its encoding corrected. */
    String text() {
        return text;
    }

    /** The faults that {@link #read} has found. */
    List<ConfigFault> faults() {
        return List.copyOf(faults);
    }

    /** Runs a reader on the {@link #text}, and returns its result. */
    <T> T read(BiFunction<String, Consumer<Diagnostic>, T> reader) {
        if (text.indexOf('\0') >= 0) {
            String reason = "Proxmox cannot read it, as it is not in UTF-8, maybe in UTF-16";
            addOfFile(FindingCode.UNREADABLE_FILE, reason + ": save it as UTF-8");
            return reader.apply(text, _ -> {});
        }
        if (saved.startsWith(BYTE_ORDER_MARK)) {
            String reason = "it begins with a byte-order mark, so Proxmox misreads its first line";
            addOfFile(FindingCode.BYTE_ORDER_MARK, reason + ": save it without one");
        }
        FaultList dropped = new FaultList();
        T result = reader.apply(text, diagnostic -> add(diagnostic, dropped));
        if (saved.contains("\r\n")) {
            FaultList asSaved = new FaultList();
            var _ = reader.apply(withoutMark(), diagnostic -> add(diagnostic, asSaved));
            if (!findings(asSaved).equals(findings(dropped))) {
                String reason = "it has Windows line ends, so Proxmox ignores parts of it";
                addOfFile(FindingCode.WINDOWS_LINE_ENDS, reason + ": save it with Unix line ends");
            }
        }
        faults.addAll(dropped.toList());
        return result;
    }

    private static ConfigCheck.Findings findings(FaultList faults) {
        return ConfigCheck.Findings.of(faults.toList());
    }

    private void add(Diagnostic diagnostic, FaultList list) {
        FindingCode code =
                switch (diagnostic.kind()) {
                    case IGNORED ->
                            isFirewall
                                    ? FindingCode.IGNORED_FIREWALL_LINE
                                    : FindingCode.IGNORED_LINE;
                    case INVALID_VALUE -> FindingCode.INVALID_VALUE;
                    case MISSING_EMPTY_LINE -> FindingCode.MISSING_EMPTY_LINE;
                    case OUTDATED -> FindingCode.OUTDATED_FIREWALL_LINE;
                    case DEFINED_TWICE -> FindingCode.DEFINED_TWICE;
                };
        list.add(path, code, () -> faultOf(diagnostic, code));
    }

    private ConfigFault faultOf(Diagnostic diagnostic, FindingCode code) {
        if (lines.isEmpty()) {
            lines = List.of(text.split("\n", -1));
        }
        FaultPlace place = FaultPlace.of(path, "line " + diagnostic.line());
        String subject = ConfigFiles.lastingName(path) + " " + lines.get(diagnostic.line() - 1);
        String message = Printable.line(diagnostic.message());
        return new ConfigFault(code, place, message, subject, sources());
    }

    void addOfFile(FindingCode code, String reason) {
        String subject = ConfigFiles.lastingName(path);
        faults.add(new ConfigFault(code, FaultPlace.of(path), reason, subject, sources()));
    }

    private Predicate<String> sources() {
        return isFirewall
                ? ConfigFiles.oneOf(path, FirewallFile.OF_CLUSTER)
                : ConfigFiles.file(path);
    }
}
