package org.jpmxcfs.fuse.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;

class ClusterTextTest {
    @Test
    void shouldSayWhatTheCountersOfCorosyncMean() throws IOException {
        List<String> lines =
                linesOf(
                        "{'mode':'corosync','members':[{'id':2,'name':'node2'}],'cluster':{'engine':'corosync','name':'home','verifiedIndex':1,'verificationEqual':true,'verificationTime':60,'synchronisedMembers':2,'synchronisedTo':2,'rowsPut':3,'rowsRemoved':0,'synchronisationTime':0,'ring':17,'nodeLossMillis':6600}}");

        assertEquals(
                List.of(
                        "engine corosync",
                        "name home",
                        "config version 0",
                        "quorate no",
                        "trees compared 1970-01-01 00:01:00: equal",
                        "trees synchronised 1970-01-01 00:00:00, from node2; files received here: 3, removed: 0",
                        "membership number 17; Corosync raises it when a node comes or goes",
                        "if node fails writes pause for 6.6 s"),
                lines);
    }

    @Test
    void shouldSayHowTheTreesOfARaftClusterAreCompared() throws IOException {
        List<String> lines =
                linesOf("{'mode':'cluster','cluster':{'name':'home','verifiedIndex':0}}");

        assertEquals(
                List.of(
                        "trees compared not since the start; 'jpmxcfs cluster status --verify' does it"),
                lines.stream().filter(line -> line.contains("verif")).toList());
    }

    private static List<String> linesOf(String json) throws IOException {
        NodeStatus status =
                StatusJson.read(Names.toBytes(json.replace('\'', '"')), NodeStatus.class);
        StringWriter text = new StringWriter();
        Facts.print(ClusterText.of(status.order()), new PrintWriter(text));
        return text.toString().lines().map(line -> line.replaceAll(" +", " ")).toList();
    }
}
