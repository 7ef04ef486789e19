package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A command line that an interactive shell has run on a terminal.
 *
 * @param shown all that the terminal has shown
 */
public record TypedCommand(int status, String shown) {
    private static final String QUESTION_END = "[y/N] ";
    private static final String TOKEN_PROMPT = "Token: ";

    /** Runs a line, and types the answer at each question and at the prompt for a token. */
    public static TypedCommand of(String line, String answer)
            throws IOException, InterruptedException {
        // The shell would replace itself with its last command.
        String shell = "bash --norc +o history -ic \"$TYPED; exit\"";
        ProcessBuilder terminal = new ProcessBuilder("script", "-qec", shell, "/dev/null");
        terminal.environment().putAll(Map.of("SHELL", "/bin/sh", "TYPED", line));
        Process process = terminal.redirectErrorStream(true).start();
        StringBuilder shown = new StringBuilder();
        try (Reader screen = process.inputReader(StandardCharsets.UTF_8);
                Writer keyboard = process.outputWriter(StandardCharsets.UTF_8)) {
            for (int next = screen.read(); next >= 0; next = screen.read()) {
                shown.append((char) next);
                if (endsWith(shown, QUESTION_END) || endsWith(shown, TOKEN_PROMPT)) {
                    keyboard.append(answer).append('\n').flush();
                }
            }
            return new TypedCommand(process.waitFor(), shown.toString());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Copies nothing, because it runs for each character of a long output. */
    private static boolean endsWith(StringBuilder text, String end) {
        return text.indexOf(end, text.length() - end.length()) >= 0;
    }

    public boolean hasAsked() {
        return shown.contains(QUESTION_END);
    }
}
