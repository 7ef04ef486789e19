package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.Test;

class LogLineJsonTest {
    @Test
    void shouldMaskTheSecretsOfAnEditAndLeaveOtherLines() {
        String taskEnd = "end task UPID:node1:1:2:3:qmstart:100:ci@pve!token: OK";

        assertEquals(
                "update VM 100: -args -object secret,data=**********",
                shown("update VM 100: -args -object secret,data=hunter2"));
        assertEquals(taskEnd, shown(taskEnd));
        assertEquals("PUT /pools (entries 1 to 2)", shown("from ::1: PUT /pools (entries 1 to 2)"));
    }

    private static String shown(String text) {
        LogLine line = new LogLine(1, 1, 0, 6, 77, "node1", "root@pam", "pvedaemon", text);
        return LogLineJson.withoutSecrets(line).get("msg").asText();
    }
}
