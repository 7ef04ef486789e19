package org.jpmxcfs.fuse.historyprocess;

import java.time.Clock;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.LinkRequests.Role;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.mail.DailyMail;
import org.jpmxcfs.fuse.history.mail.MailLedger;
import org.jpmxcfs.fuse.history.mail.Sendmail;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.JournalFollower;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.TreeCheck;

/** A node, an observer or a witness as the daily mail sees it. */
record MailSource(
        LinkRequests.Begin settings,
        DaemonClient daemon,
        HistoryService history,
        JournalFollower tree,
        TreeCheck check)
        implements DailyMail.Source {

    DailyMail mailAt(LocalTime time) {
        Clock clock = Clock.system(ZoneId.systemDefault());
        MailLedger inFile = new MailLedger.InFile(history.data().dailyMail());
        MailLedger inTree =
                new MailLedger.InTree(
                        new SequencedFiles(tree::caughtUp, daemon::submit)
                                .patiently(LockSupport::parkNanos));
        MailLedger ledger =
                settings.role() == Role.OBSERVER
                        ? new MailLedger.Continued(inFile, inTree, clock)
                        : new MailLedger.Continued(inTree, inFile, clock);
        return new DailyMail(time, clock, this, ledger, Sendmail.OF_SYSTEM);
    }

    @Override
    public String nodeName() {
        return settings.nodeName();
    }

    @Override
    public boolean isWitness() {
        return settings.role() == Role.WITHOUT_MOUNT;
    }

    @Override
    public boolean isReady() {
        return settings.role() == Role.OBSERVER || daemon.status().quorate();
    }

    @Override
    public List<ConfigFault> faults() {
        return check.faults();
    }
}
