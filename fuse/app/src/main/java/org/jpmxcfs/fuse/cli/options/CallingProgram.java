package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Distinguishes a script from an interactive shell, by the ancestors of this process.
 *
 * <p>The nearest shell or interpreter decides. Any other program, such as {@code sudo} or {@code
 * timeout}, only passes the command on. Without evidence of a script, the caller is a person.
 */
final class CallingProgram {
    private static final Pattern SHELL = Pattern.compile("(ba|da|a|k|mk|z|t?c|fi)?sh");

    private static final Pattern INTERPRETER =
            Pattern.compile("(python|perl|ruby|php|node|lua|tclsh|expect|make)[\\d.]*");

    /** The options of a shell whose value is the next word. */
    private static final Pattern WITH_VALUE = Pattern.compile("[-+]\\w*[oO]|--(rc|init-)file");

    private enum Kind {
        SCRIPT,
        PERSON,
        WRAPPER
    }

    /**
     * A running process.
     *
     * @param program the file name of its executable
     */
    record Ancestor(String program, List<String> arguments) {}

    private CallingProgram() {}

    static boolean isScript() {
        return isScript(ancestors());
    }

    /** Judges ancestors, the parent first. */
    static boolean isScript(List<Ancestor> ancestors) {
        Kind nearest =
                ancestors.stream()
                        .map(CallingProgram::kindOf)
                        .filter(kind -> kind != Kind.WRAPPER)
                        .findFirst()
                        .orElse(Kind.PERSON);
        return nearest == Kind.SCRIPT;
    }

    private static List<Ancestor> ancestors() {
        return Stream.iterate(
                        ProcessHandle.current().parent(),
                        Optional::isPresent,
                        child -> child.flatMap(ProcessHandle::parent))
                .flatMap(process -> process.flatMap(CallingProgram::read).stream())
                .toList();
    }

    private static Kind kindOf(Ancestor process) {
        if (SHELL.matcher(process.program()).matches()) {
            return kindOfShell(process.arguments());
        }
        return INTERPRETER.matcher(process.program()).matches() ? Kind.SCRIPT : Kind.WRAPPER;
    }

    /** A shell with {@code -c} is a wrapper: {@code su -c} and {@code sudo -i} start one. */
    private static Kind kindOfShell(List<String> arguments) {
        boolean hasCommand = false;
        boolean isValue = false;
        for (String word : arguments) {
            if (!isValue && !word.startsWith("-") && !word.startsWith("+")) {
                return hasCommand ? Kind.WRAPPER : Kind.SCRIPT;
            }
            if (word.matches("-\\w*i\\w*")) {
                return Kind.PERSON;
            }
            hasCommand |= word.matches("-\\w*c\\w*");
            isValue = WITH_VALUE.matcher(word).matches();
        }
        return Kind.PERSON;
    }

    private static Optional<Ancestor> read(ProcessHandle process) {
        Path line = Path.of("/proc", Long.toString(process.pid()), "cmdline");
        try {
            String text = Files.readString(line, StandardCharsets.ISO_8859_1);
            List<String> words = text.isEmpty() ? List.of() : List.of(text.split("\0"));
            // The kernel marks an executable that an upgrade of its package has replaced.
            return process.info()
                    .command()
                    .map(path -> path.replaceAll("^.*/| \\(deleted\\)$", ""))
                    .map(program -> new Ancestor(program, words.stream().skip(1).toList()));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }
}
