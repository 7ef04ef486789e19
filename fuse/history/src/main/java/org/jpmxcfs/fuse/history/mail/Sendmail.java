package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.UserException;

/** Sends mail to root through the mail server of this machine. */
public record Sendmail(Path program) {
    public static final Sendmail OF_SYSTEM = new Sendmail(Path.of("/usr/sbin/sendmail"));

    /** Less than a lock of the cluster lasts. */
    private static final long SECONDS_MAX = 60;

    /** In UTF-8 that is less than the 998 bytes that RFC 5322 allows. */
    private static final int LINE_CHARS_MAX = 240;

    void requireInstalled() throws UserException {
        if (!Files.isExecutable(program)) {
            throw new UserException(
                    program + " is missing; install a mail server, such as postfix");
        }
    }

    /** Returns when the mail server has taken the mail. */
    void send(String subject, List<String> lines) throws IOException {
        StringBuilder mail =
                new StringBuilder(
                        """
                        To: root
                        Subject: %s
                        Auto-Submitted: auto-generated
                        MIME-Version: 1.0
                        Content-Type: text/plain; charset=UTF-8
                        Content-Transfer-Encoding: 8bit

                        """
                                .formatted(subject.replaceAll("[^ -~]", "?")));
        lines.forEach(line -> mail.append(folded(Printable.line(line))).append('\n'));
        List<String> command = List.of(program.toString(), "-i", "-F", "jpmxcfs", "root");
        ProgramRun run = ProgramRun.withInput(command, mail.toString(), SECONDS_MAX);
        if (run.status() != 0) {
            String reason = run.text().lines().findFirst().orElse("it gave no reason");
            throw new UserException(
                    "%s ended with exit status %d: %s"
                            .formatted(program, run.status(), Printable.line(reason)));
        }
    }

    private static String folded(String line) {
        return line.replaceAll("(.{" + LINE_CHARS_MAX + "})(?=.)", "$1\n    ");
    }
}
