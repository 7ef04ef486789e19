package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.Test;

class LogLineJsonTest {
    @Test
    void shouldMaskSecretsAndLeaveTheIdOfATask() {
        String taskEnd = "end task UPID:node1:1:2:3:qmstart:100:ci@pve!token: OK";

        assertEquals(
                "update VM 100: -args -object secret,data=**********",
                shown("update VM 100: -args -object secret,data=hunter2"));
        assertEquals(
                "update VM 100: -cipassword ********** -cores 2",
                shown("update VM 100: -cipassword hunter2 -cores 2"));
        assertEquals(taskEnd, shown(taskEnd));
        assertEquals(
                taskEnd + " with password=**********", shown(taskEnd + " with password=hunter2"));
        assertEquals("PUT /pools (entries 1 to 2)", shown("from ::1: PUT /pools (entries 1 to 2)"));
    }

    private static String shown(String text) {
        LogLine line = new LogLine(1, 1, 0, 6, 77, "node1", "root@pam", "pvedaemon", text);
        return LogLineJson.withoutClient(line).get("msg").asString();
    }
}
