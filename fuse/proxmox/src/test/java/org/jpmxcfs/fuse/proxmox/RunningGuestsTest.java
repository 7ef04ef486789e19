package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningGuestsTest {
    @TempDir private Path root;

    @Test
    void shouldFindMachinesAndContainersThatRun() throws IOException {
        // given
        write("run/qemu-server/100.pid", ProcessHandle.current().pid() + "\n");
        write("run/qemu-server/101.pid", "999999999\n"); // left by a crash
        write("run/qemu-server/100.qmp", "");
        write(
                "proc/net/unix",
                """
                Num       RefCount Protocol Flags    Type St Inode Path
                ffff0001: 00000002 00000000 00010000 0001 01 11111 @/var/lib/lxc/200/command
                ffff0002: 00000002 00000000 00010000 0001 01 11112 /run/systemd/notify
                """);

        // when, then
        assertEquals(List.of(100L, 200L), List.copyOf(RunningGuests.on(root)));
    }

    @Test
    void shouldFindNoneWithoutProxmox() throws IOException {
        assertEquals(List.of(), List.copyOf(RunningGuests.on(root)));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
