package org.jpmxcfs.transport.corosync.conf;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/**
 * A section of a corosync.conf: {@code name { ... }}. As corosync.conf(5) has it, a line opens a
 * section, closes one, sets a key, is a comment or is blank.
 *
 * @param name its name; empty for the whole file
 * @param firstLine line that opens it, from 1; 0 for the whole file
 * @param lastLine line that closes it
 * @param settings its own settings in order
 * @param sections the sections in it, in order
 */
record Section(
        String name, int firstLine, int lastLine, List<Setting> settings, List<Section> sections) {
    private static final int DEPTH_MAX = 16;
    private static final Pattern WORD = Pattern.compile("[!-~]+");

    /** A line {@code key: value}. */
    record Setting(String key, String value, int line) {
        private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

        boolean isNumber() {
            return NUMBER.matcher(value).matches();
        }

        /** Its value; 0 if that is no number. */
        long number() {
            return isNumber() ? Long.parseLong(value) : 0;
        }
    }

    /**
     * The value that Corosync takes of a key that may be given more than once: the last. Line 0
     * without a value stands for none.
     */
    static Setting last(List<Section> sections, String key) {
        return sections.stream()
                .flatMap(section -> section.settings.stream())
                .filter(setting -> setting.key.equals(key))
                .reduce(new Setting(key, "", 0), (before, next) -> next);
    }

    static Section read(byte[] content) throws CorosyncException {
        return read(Arrays.asList(Names.ofBytes(content).split("\n", -1)));
    }

    /** Reads the lines of a file. */
    static Section read(List<String> lines) throws CorosyncException {
        Deque<Section> open = new ArrayDeque<>();
        open.push(opened("", 0));
        for (int i = 0; i < lines.size(); i++) {
            requireText(lines.get(i), i + 1);
            readLine(lines.get(i).strip(), i + 1, open);
        }
        Section last = open.pop();
        if (!open.isEmpty()) {
            throw CorosyncException.at(
                    last.firstLine, "section '" + last.name + "' is never closed by '}'");
        }
        return last.closed(lines.size());
    }

    private static Section opened(String name, int line) {
        return new Section(name, line, 0, new ArrayList<>(), new ArrayList<>());
    }

    private Section closed(int line) {
        return new Section(name, firstLine, line, List.copyOf(settings), List.copyOf(sections));
    }

    private static void readLine(String line, int number, Deque<Section> open)
            throws CorosyncException {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        int colon = line.indexOf(':');
        int brace = line.indexOf('{');
        if (line.equals("}")) {
            if (open.size() == 1) {
                throw CorosyncException.at(number, "'}' without a section to close");
            }
            Section closed = open.pop().closed(number);
            open.peek().sections.add(closed);
        } else if (brace >= 0 && (colon < 0 || brace < colon)) {
            String name = word(line.substring(0, brace).strip(), number);
            if (brace != line.length() - 1) {
                throw CorosyncException.at(
                        number,
                        "a section must begin with its name, followed by '{' at the end of the line");
            }
            if (open.size() > DEPTH_MAX) {
                throw CorosyncException.at(number, "sections are nested too deeply");
            }
            open.push(opened(name, number));
        } else if (colon > 0) {
            String key = word(line.substring(0, colon).strip(), number);
            open.peek().settings.add(new Setting(key, line.substring(colon + 1).strip(), number));
        } else {
            throw CorosyncException.at(
                    number,
                    "syntax error: expected 'section {', '}', 'key: value' or a '#' comment");
        }
    }

    private static String word(String text, int number) throws CorosyncException {
        if (!WORD.matcher(text).matches()) {
            throw CorosyncException.at(
                    number, "the name of a section or key must be one ASCII word");
        }
        return text;
    }

    private static void requireText(String line, int number) throws CorosyncException {
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c < ' ' && c != '\t' && c != '\r' || c == 0x7F) {
                throw CorosyncException.at(
                        number, "the file is not plain text: it contains the byte " + (int) c);
            }
        }
    }

    List<Section> all(String wanted) {
        return sections.stream().filter(section -> section.name.equals(wanted)).toList();
    }

    Section only(String wanted) throws CorosyncException {
        List<Section> found = all(wanted);
        if (found.isEmpty()) {
            throw new CorosyncException("corosync.conf has no section '" + wanted + "'");
        }
        if (found.size() > 1) {
            throw CorosyncException.at(
                    found.get(1).firstLine,
                    "section '%s' is already defined at line %d"
                            .formatted(wanted, found.get(0).firstLine));
        }
        return found.get(0);
    }

    /** The setting of a key; null when there is none. */
    Setting find(String key) throws CorosyncException {
        Setting found = null;
        for (Setting setting : settings) {
            if (setting.key.equals(key)) {
                if (found != null) {
                    throw CorosyncException.at(
                            setting.line,
                            "%s is already set at line %d".formatted(key, found.line));
                }
                found = setting;
            }
        }
        return found;
    }

    /** The setting of a key that must be there and not be empty. */
    Setting require(String key) throws CorosyncException {
        Setting found = find(key);
        if (found == null) {
            throw CorosyncException.at(firstLine, "section '" + name + "' has no " + key);
        }
        if (found.value.isEmpty()) {
            throw CorosyncException.at(found.line, key + " is empty");
        }
        return found;
    }
}
