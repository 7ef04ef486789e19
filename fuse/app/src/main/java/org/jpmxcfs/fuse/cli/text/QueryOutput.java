package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.GuardedQuery;
import tools.jackson.databind.node.ObjectNode;

/** Prints the result of a query. */
public final class QueryOutput implements GuardedQuery.Rows {
    public enum Form {
        TABLE,
        /** An object on a line for each row. */
        JSON,
        CSV
    }

    /** The characters to print at once, in aligned columns. */
    private static final int CHARS_MAX = 1 << 20;

    /** A spreadsheet takes a text that begins like this for a formula, also in quotes. */
    private static final Pattern FORMULA = Pattern.compile("[\\t\\r]|\\s*[=+@-]");

    /** A field of a CSV file can hold tabs and several lines. */
    private static final Pattern CONTROL_BUT_LAYOUT =
            Pattern.compile("(?![\\t\\n]|\\r\\n)" + Printable.CONTROL.pattern());

    private final PrintWriter out;
    private final Form form;
    private final Consumer<UserException> abort;
    private final boolean isScreen = Terminal.isAt(Terminal.OUTPUT);
    private List<String> columns = List.of();
    private TextTable table;
    private long charCount; // since the output was last flushed

    /**
     * Begins a result.
     *
     * @param abort ends the process; see {@link GuardedQuery.Rows#unstoppable}
     */
    public QueryOutput(PrintWriter out, Form form, Consumer<UserException> abort) {
        this.out = out;
        this.form = form;
        this.abort = abort;
    }

    @Override
    public void begin(List<String> names) {
        columns = names;
        table = new TextTable(names.stream().map(Printable::line).toArray(String[]::new));
        if (form == Form.CSV) {
            printCsv(names.stream().map(Optional::<Object>of).toList());
        }
    }

    @Override
    public boolean add(List<Optional<Object>> values) {
        List<String> texts =
                values.stream().map(value -> value.map(String::valueOf).orElse("-")).toList();
        switch (form) {
            case TABLE -> table.add(texts.stream().map(Printable::line).toList());
            case JSON -> out.println(json(values));
            case CSV -> printCsv(values);
        }
        charCount += texts.stream().mapToLong(text -> text.length() + 2).sum();
        if (charCount < CHARS_MAX) {
            return true;
        }
        finish();
        return !out.checkError();
    }

    @Override
    public void unstoppable(UserException violation) {
        abort.accept(violation);
    }

    /** Prints what is left. */
    public void finish() {
        charCount = 0;
        if (form == Form.TABLE) {
            table.print(out);
        }
    }

    private ObjectNode json(List<Optional<Object>> values) {
        ObjectNode row = Facts.object();
        for (int i = 0; i < columns.size(); i++) {
            Object value = values.get(i).orElse(null);
            if (value instanceof Long number) {
                row.put(columns.get(i), number);
            } else if (value instanceof Double number) {
                row.put(columns.get(i), number);
            } else {
                row.put(columns.get(i), (String) value);
            }
        }
        return row;
    }

    private void printCsv(List<Optional<Object>> values) {
        String line =
                values.stream()
                        .map(value -> value.map(QueryOutput::csv).orElse(""))
                        .collect(Collectors.joining(","));
        Pattern escaped = isScreen ? Printable.CONTROL : CONTROL_BUT_LAYOUT;
        String safe =
                escaped.matcher(line)
                        .replaceAll(
                                found -> Matcher.quoteReplacement(Printable.line(found.group())));
        out.print(safe + "\n");
    }

    private static String csv(Object value) {
        if (!(value instanceof String text)) {
            return value.toString();
        }
        return '"'
                + (FORMULA.matcher(text).lookingAt() ? "'" : "")
                + text.replace("\"", "\"\"")
                + '"';
    }
}
