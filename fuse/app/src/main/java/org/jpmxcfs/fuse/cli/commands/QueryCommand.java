package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.QueryOutput;
import org.jpmxcfs.fuse.cli.text.QueryOutput.Form;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Never runs inside the daemon: the limit of memory is that of a whole process. */
@Command(
        name = "query",
        description = {
            "Query the present or past configuration in SQL.",
            "It only reads, and secrets are masked. The dialect is SQLite's. The tables are:",
            "  guests       id, type, name, node, cores, memory, template, onboot, tags",
            "  disks        id, disk, storage, volume, size, cdrom, value",
            "  nics         id, nic, mac, bridge, vlan, firewall, value",
            "  storages     storage, type, content, nodes, disabled",
            "  permissions  path, user, role, propagate",
            "  settings     kind, object, id, section, setting, value, change, time, user",
            "  changes      change, time, user, program, node, task, kind, object, id,",
            "               section, setting, effect, old, new",
            "  change_names change, name"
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
            paramLabel = "CHANGE|TIME",
            description = "As it was after this change, or at this time, " + TimeText.EXAMPLES)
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

        Form form = isCsv ? Form.CSV : json.isWanted() ? Form.JSON : Form.TABLE;
        try (ProgressLine progress = reading()) {
            NodeHistory.of(dataDir.withJournal())
                    .visit(progress, history -> answer(history, form, progress));
        }
    }

    private void answer(HistoryReader history, Form form, ProgressLine progress)
            throws IOException {
        Optional<PastMoment> moment = history.locate(Optional.ofNullable(at));
        history.view(); // may take long, and shows progress
        warn(history.warningsOfSettings(Subject.OfPath.EVERYTHING, moment, _ -> true));
        if (at == null) {
            warnUnlessRecording(history.recording());
        }
        progress.clear();
        noteWarnings();
        QueryOutput output = new QueryOutput(withWarnings(out), form, this::abort);
        history.query(sql, PastMoment.indexOf(moment), timeout, output);
        output.finish();
    }

    private void abort(UserException violation) {
        note(violation.getMessage());
        System.exit(ExitCode.SOFTWARE);
    }
}
