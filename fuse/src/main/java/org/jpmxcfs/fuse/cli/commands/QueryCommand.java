package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.PastAccess;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.QueryOutput;
import org.jpmxcfs.fuse.cli.text.QueryOutput.Form;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.QueryViews;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Never runs inside the daemon: the limit of memory is that of a whole process. */
@Command(
        name = "query",
        description = {
            "Ask about guests, storages, permissions and changes in SQL, now or at a past moment.",
            "It only reads, and secrets are masked. The dialect is SQLite's. The views are:",
            "  guests       id, type, name, node, cores, memory, template, onboot, tags",
            "  disks        id, disk, storage, volume, size, cdrom, value",
            "  nics         id, nic, mac, bridge, vlan, firewall, value",
            "  storages     storage, type, content, nodes, disabled",
            "  permissions  path, user, role, propagate",
            "  settings     kind, object, id, section, setting, value, change, time, user",
            "  changes      change, time, user, program, node, task, kind, object, id,",
            "               section, setting, effect, old, new"
        },
        footer = {
            "  jpmxcfs query \"SELECT id, name FROM nics JOIN guests USING (id)",
            "      WHERE bridge = 'vmbr1'\" --at='last tuesday'",
            "  jpmxcfs query 'SELECT * FROM permissions' --csv"
        })
public final class QueryCommand extends PrintingCommand {
    @Parameters(paramLabel = "SQL", description = "One SELECT.")
    private String sql;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "INDEX|TIME",
            description = "As it was after this change, or at this time: " + TimeText.FORMS + ".")
    private Moment at;

    @Option(names = "--csv", description = "Print comma-separated values, for a spreadsheet.")
    private boolean isCsv;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "End a query that takes longer (default: 30s).")
    private Duration timeout = Duration.ofSeconds(30);

    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        if (isCsv && json.isWanted()) {
            throw misuse("choose one of --csv and --json");
        }
        DataDirectory data = dataDir.withJournal();
        OptionalLong index = PastAccess.indexAt(data, Optional.ofNullable(at));
        QueryOutput output =
                new QueryOutput(out, isCsv ? Form.CSV : json.isWanted() ? Form.JSON : Form.TABLE);
        try (HistoryView view = open(data)) {
            QueryViews.query(view, sql, index, timeout, output);
        }
        output.finish();
    }

    private HistoryView open(DataDirectory data) throws IOException {
        try (ProgressLine progress = reading()) {
            return ViewAccess.open(data, progress);
        }
    }
}
