package org.jpmxcfs.fuse.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One command in a {@code console} block of a page, with the output shown below it.
 *
 * @param machine the host name in the prompt, {@code node1} for a bare {@code $}
 * @param outputStart index of the first line of the output in the page
 */
record Example(String machine, String command, int outputStart, List<String> output) {
    static final String FIRST_MACHINE = "node1";
    static final List<String> ANY_OUTPUT = List.of("...");

    private static final Pattern PROMPT = Pattern.compile("([a-z0-9]*)\\$ +(.*)");
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<'?(\\w+)'?");

    /** The examples of a page, in order. On an observer, they include {@code sh} blocks. */
    static List<Example> allOf(Path file) throws IOException {
        List<String> page = Files.readAllLines(file);
        List<Example> examples = new ArrayList<>();
        boolean runsScripts = Pages.isForObserver(file);
        String fence = "```";
        for (int line = 0; line < page.size(); ) {
            if (page.get(line).startsWith("```")) {
                fence = page.get(line++);
            } else if (fence.equals("```sh") && runsScripts) {
                examples.add(new Example(FIRST_MACHINE, page.get(line++), line, ANY_OUTPUT));
            } else if (fence.equals("```console")) {
                Example example = at(page, line);
                examples.add(example);
                line = example.outputStart + example.output.size();
            } else {
                line++;
            }
        }
        return examples;
    }

    private static Example at(List<String> page, int first) {
        Matcher prompt = PROMPT.matcher(page.get(first));
        if (!prompt.matches()) {
            throw new IllegalArgumentException("line " + (first + 1) + " lacks the prompt '$ '");
        }
        int start = endOfCommand(page, first);
        int end = start;
        while (!page.get(end).startsWith("```") && !PROMPT.matcher(page.get(end)).matches()) {
            end++;
        }
        String command = String.join("\n", page.subList(first, start)).substring(prompt.start(2));
        String machine = prompt.group(1).isEmpty() ? FIRST_MACHINE : prompt.group(1);
        return new Example(machine, command, start, List.copyOf(page.subList(start, end)));
    }

    /** A command continues after a backslash, and to the end of a here-document. */
    private static int endOfCommand(List<String> page, int first) {
        Matcher document = HERE_DOCUMENT.matcher(page.get(first));
        String delimiter = document.find() ? document.group(1) : null;
        int last = first;
        while (delimiter == null
                ? page.get(last).endsWith("\\")
                : !page.get(last).equals(delimiter)) {
            last++;
        }
        return last + 1;
    }
}
