package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * The mails about a whole history, as sendmail gets them, for tests of other packages.
 *
 * @param directory gets a stand-in for sendmail
 */
public record SentMail(HistoryService history, Path directory) {
    public String alert(long lastIndex) throws IOException {
        try (AlertMail alerts =
                new AlertMail(
                        EnumSet.allOf(ChangeMark.class),
                        new AlertMail.Source(
                                "node1", history, () -> lastIndex, index -> index < lastIndex, 0),
                        new Subscription(),
                        Clock.systemUTC(),
                        sendmail())) {
            Until.holds(
                    "an alert",
                    () -> {
                        alerts.attempt();
                        return Files.exists(mail());
                    });
        }
        return Files.readString(mail());
    }

    public String daily(List<ConfigFault> findings) throws IOException {
        MailLedger.Reported nothing = new MailLedger.Reported(0, 0, List.of());
        Digest digest =
                new Digest(
                        "node1",
                        false,
                        ZoneOffset.UTC,
                        nothing,
                        System.currentTimeMillis(),
                        findings);
        history.visit(ProgressListener.NONE, digest::read);
        sendmail().send(digest.subject(), digest.lines());
        return Files.readString(mail());
    }

    private Sendmail sendmail() throws IOException {
        Files.deleteIfExists(mail());
        Path program =
                Files.writeString(directory.resolve("sendmail"), "#!/bin/sh\ncat >\"$0.out\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return new Sendmail(program);
    }

    private Path mail() {
        return directory.resolve("sendmail.out");
    }
}
