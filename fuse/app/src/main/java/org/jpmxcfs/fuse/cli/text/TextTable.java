package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A table in aligned columns, two spaces apart. Columns of numbers are aligned to the right, except
 * for the last one. On a terminal, a long last cell continues on further lines, at its column.
 */
public final class TextTable {
    /** A last column that is narrower than this is not wrapped. */
    private static final int LAST_CHARS_MIN = 20;

    /** A number, maybe with its unit. */
    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?( \\S+)?");

    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths;
    private final boolean[] isText; // all other columns hold numbers

    public TextTable(String... titles) {
        this(titles.length);
        rows.add(List.of(titles));
        reserve(rows.get(0));
    }

    /** A table without titles. */
    public TextTable(int columnCount) {
        widths = new int[columnCount];
        isText = new boolean[columnCount];
    }

    public void add(List<String> cells) {
        rows.add(List.copyOf(cells));
        reserve(cells);
        for (int i = 0; i < widths.length; i++) {
            String cell = cells.get(i);
            boolean isValue = !cell.isEmpty() && !cell.equals("-");
            isText[i] |= isValue && !NUMBER.matcher(cell).matches();
        }
    }

    /** Makes the columns wide enough for a row, without adding it. */
    public void reserve(List<String> row) {
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], Terminal.length(row.get(i)));
        }
    }

    /**
     * Prints the titles and all rows. A long table may be printed in several calls, each with the
     * rows since the last one; a column then becomes wider when a cell requires it.
     */
    public void print(PrintWriter out) {
        print(out, Terminal.columns());
    }

    void print(PrintWriter out, int charsMax) {
        int last = widths.length - 1;
        int start = IntStream.of(widths).limit(last).map(width -> width + 2).sum();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < last; i++) {
                line.append(padded(row.get(i), i)).append("  ");
            }
            String rest = row.get(last);
            int charsLeft = charsMax - start;
            while (rest.length() > charsLeft && charsLeft >= LAST_CHARS_MIN) {
                int end = endOfPart(rest, charsLeft);
                out.println(line + rest.substring(0, end));
                rest = rest.substring(end).strip();
                line = new StringBuilder(" ".repeat(start));
            }
            out.println((line + rest).stripTrailing());
        }
        rows.clear();
    }

    private String padded(String cell, int column) {
        String padding = " ".repeat(widths[column] - Terminal.length(cell));
        return isText[column] ? cell + padding : padding + cell;
    }

    /** The end of the part that fits: after a slash or a space if there is one. */
    private static int endOfPart(String text, int charsMax) {
        int end =
                Math.max(text.lastIndexOf('/', charsMax - 1), text.lastIndexOf(' ', charsMax - 1));
        return end <= 0 ? charsMax : end + 1;
    }
}
