package org.jpmxcfs.fuse.cli.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.health.HealthReport;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JSON of commands to the byte, as scripts may compare it. */
class CommandJsonTest {
    @TempDir Path dir;

    @Test
    void shouldShowTheReasonsOfHealth() {
        HealthReport report = new HealthReport();
        report.add(HealthReport.Level.OK, "findings in the configuration: 2, see 'jpmxcfs check'");
        report.add(HealthReport.Level.CRITICAL, "/etc/pve: \"away\"");

        assertEquals(
                """
                {
                  "level" : "CRITICAL",
                  "reasons" : [ {
                    "level" : "CRITICAL",
                    "text" : "/etc/pve: \\"away\\""
                  }, {
                    "level" : "OK",
                    "text" : "findings in the configuration: 2, see 'jpmxcfs check'"
                  } ]
                }\
                """,
                StatusJson.tree(report.verdict()).toPrettyString());
        assertEquals(
                """
                {
                  "level" : "OK",
                  "reasons" : [ ]
                }\
                """,
                StatusJson.tree(new HealthReport().verdict()).toPrettyString());
    }

    @Test
    void shouldShowTheFindingsOfCheck() {
        assertEquals(
                """
                {
                  "findings" : [ {
                    "place" : "storage.cfg",
                    "text" : "no node n9",
                    "hint" : true,
                    "code" : "no-backup"
                  } ]
                }\
                """,
                StatusJson.tree(
                                new Findings(
                                        List.of(
                                                new Finding(
                                                        "storage.cfg",
                                                        "no node n9",
                                                        true,
                                                        "no-backup"))))
                        .toPrettyString());
        assertEquals(
                """
                {
                  "findings" : [ ]
                }\
                """,
                StatusJson.tree(new Findings(List.of())).toPrettyString());
    }

    @Test
    void shouldShowAnObjectForEachStrayFile() throws Exception {
        Path find = dir.resolve("stray/2026-11-22T150405Z");
        Files.createDirectories(find.resolve("firewall"));
        Files.writeString(find.resolve("firewall/ü.fw"), "abc");
        Files.writeString(find.resolve("storage.cfg"), "");

        assertEquals(
                """
                {"found":"2026-11-22T150405Z","file":"firewall/ü.fw","bytes":3}
                {"found":"2026-11-22T150405Z","file":"storage.cfg","bytes":0}
                """,
                CommandRun.of("stray", "list", "--json", "--data-dir=" + dir).out());
        assertEquals(
                """
                FOUND               BYTES  FILE
                2026-11-22T150405Z      3  firewall/ü.fw
                2026-11-22T150405Z      0  storage.cfg
                """,
                CommandRun.of("stray", "list", "--data-dir=" + dir).out());
    }
}
