package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.time.Clock;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.jpmxcfs.fuse.history.mail.DailyMail;
import org.jpmxcfs.fuse.history.mail.MailLedger;
import org.jpmxcfs.fuse.history.mail.Sendmail;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.materializer.history.ProgressListener;

/** A node, an observer or a witness as the daily mail sees it. */
record MailSource(NodeConfig config, NodeStorage storage, NodeEngine engine)
        implements DailyMail.Source {

    DailyMail mailAt(LocalTime time) {
        MailLedger ledger =
                config.observed().isPresent()
                        ? new MailLedger.InFile(config.data().dailyMail())
                        : new MailLedger.InTree(engine.patientFiles());
        return new DailyMail(
                time, Clock.system(ZoneId.systemDefault()), this, ledger, Sendmail.OF_SYSTEM);
    }

    @Override
    public String nodeName() {
        return config.nodeName();
    }

    @Override
    public boolean isWitness() {
        return config.mount().isEmpty() && config.observed().isEmpty();
    }

    @Override
    public boolean isReady() {
        return config.observed().isPresent() || engine.isQuorate();
    }

    @Override
    public HistoryView openView() throws IOException {
        return storage.view().open(ProgressListener.NONE);
    }

    @Override
    public List<ConfigFault> faults() throws IOException {
        return ConfigCheck.withinHeap(engine.files(), config.nodeName());
    }
}
