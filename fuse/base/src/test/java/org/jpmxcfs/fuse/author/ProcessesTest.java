package org.jpmxcfs.fuse.author;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.security.auth.module.UnixSystem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real processes of this machine, which wait for a line before they go on. */
class ProcessesTest {
    private static final int UID = (int) new UnixSystem().getUid();

    private final Processes processes = new Processes();

    @AfterEach
    void close() {
        processes.close();
    }

    @Test
    void shouldNameTheProgramAndTheLogin() throws IOException {
        // given
        Process cat = new ProcessBuilder("cat").start();
        try {
            int pid = pid(cat);
            awaitProgram(pid, "cat");
            // when
            Author author = processes.of(1234, pid, () -> null);
            // then
            assertEquals(new Author(1234, loginUid(pid), pid, "cat"), author);
            assertSame(
                    processes.of(UID, pid, () -> null),
                    processes.of(UID, pid, () -> null),
                    "looked up once");
        } finally {
            cat.destroyForcibly();
        }
    }

    /** A worker of Proxmox's daemons serves the requests of many users in turn. */
    @Test
    void shouldNameTheUserOfTheRequestThatAWorkerServes() throws IOException {
        // given
        Process worker = new ProcessBuilder("cat").start();
        try {
            int pid = pid(worker);
            awaitProgram(pid, "cat");
            String guest = "nodes/n1/qemu-server/100.conf";
            // when
            processes.versionsRead(pid);
            processes.announced(pid, "alice@pve", "update VM 100: -cores 4");
            Author first = processes.of(UID, pid, () -> guest);
            processes.versionsRead(pid);
            Author second = processes.of(UID, pid, () -> guest);
            // then
            assertEquals("alice@pve", first.apiUser());
            assertEquals("update VM 100: -cores 4", first.apiRequest());
            assertEquals(first.withoutApiUser(), second);
        } finally {
            worker.destroyForcibly();
        }
    }

    /** Many other programs write files while a worker serves a request. */
    @Test
    void shouldKeepTheUserOfARequestWhileOtherProcessesComeAndGo() throws IOException {
        // given
        Process worker = new ProcessBuilder("cat").start();
        Process others =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "for i in $(seq 600); do sleep 600 & echo $!; done; echo end;"
                                        + " read line; kill $(jobs -p)")
                        .start();
        try (BufferedReader pids = others.inputReader()) {
            int pid = pid(worker);
            awaitProgram(pid, "cat");
            processes.announced(pid, "alice@pve", "update VM 100: -cores 4");
            // when
            String other = pids.readLine();
            while (!other.equals("end")) {
                assertTrue(processes.of(UID, Integer.parseInt(other), () -> null).isKnown());
                other = pids.readLine();
            }
            // then
            Author author = processes.of(UID, pid, () -> "nodes/n1/qemu-server/100.conf");
            assertEquals("alice@pve", author.apiUser());
        } finally {
            others.descendants().forEach(ProcessHandle::destroyForcibly);
            others.destroyForcibly();
            worker.destroyForcibly();
        }
    }

    /** A task sets its title, which contains its own id and start; its programs belong to it. */
    @Test
    void shouldNameTheUserOfATaskAndOfItsPrograms() throws Exception {
        // given
        String task =
                "open my $f, '<', '/proc/self/stat'; my $s = (split ' ', <$f>)[21];"
                        + "$0 = sprintf('task UPID:n1:%08X:%08X:%08X:qmstart:100:carol@pve:',"
                        + " $$, $s, time); my $p = fork; exec 'cat' if !$p;"
                        + "$| = 1; print \"$p\\n\"; <STDIN>; kill 9, $p;";
        Process perl = new ProcessBuilder("perl", "-e", task).start();
        try (Writer input = perl.outputWriter()) {
            int child = Integer.parseInt(perl.inputReader().readLine());
            awaitProgram(child, "cat");
            // when
            Author ofTask = processes.of(UID, pid(perl), () -> "nodes/n1/qemu-server/100.conf");
            Author ofProgram = processes.of(UID, child, () -> "storage.cfg");
            // then
            assertEquals("carol@pve", ofTask.apiUser());
            assertEquals("qmstart 100", ofTask.apiRequest());
            boolean isService = ofProgram.loginUid() == Author.NO_LOGIN;
            assertEquals(isService ? "carol@pve" : "", ofProgram.apiUser());
            input.append('\n');
        } finally {
            perl.destroyForcibly();
        }
    }

    @Test
    void shouldKnowATaskThatHaHasStarted() throws Exception {
        // given
        String service =
                "$0 = 'pve-ha-lrm'; if (fork) { wait; exit }"
                        + "open my $f, '<', '/proc/self/stat'; my $s = (split ' ', <$f>)[21];"
                        + "$0 = sprintf('task UPID:n1:%08X:%08X:%08X:qmstart:100:root@pam:',"
                        + " $$, $s, time); $| = 1; print \"$$\\n\"; <STDIN>;";
        Process perl = new ProcessBuilder("perl", "-e", service).start();
        try (Writer input = perl.outputWriter()) {
            // when
            Author task =
                    processes.of(UID, Integer.parseInt(perl.inputReader().readLine()), () -> null);
            // then
            assertEquals("pve-ha-lrm", task.program());
            assertEquals("qmstart 100", task.apiRequest());
            input.append('\n');
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', pvedaemon worke",
        "'POSIX::setsid();', ha-manager",
        "'$0 = q(task UPID:lost); if (fork) { wait; exit }', ha-manager"
    })
    void shouldCountAChildAsItsWorkerUnlessATaskIsInBetween(String inBetween, String program)
            throws Exception {
        // given
        String worker =
                "$0 = 'pvedaemon worker'; if (fork) { wait; exit } %s"
                        + " $0 = 'ha-manager'; $| = 1; print \"$$\\n\"; <STDIN>;";
        Process perl =
                new ProcessBuilder("perl", "-MPOSIX", "-e", worker.formatted(inBetween)).start();
        try (Writer input = perl.outputWriter()) {
            int pid = Integer.parseInt(perl.inputReader().readLine());

            // when
            Author child = processes.of(UID, pid, () -> null);

            // then: a process of a login belongs to no service
            boolean isOfService = loginUid(pid) == Author.NO_LOGIN;
            assertEquals(isOfService ? program : "ha-manager", child.program());
            assertEquals(child.isApiWorker() ? pid(perl) : pid, child.pid());
            input.append('\n');
        }
    }

    @Test
    void shouldNameTheProcessOfAThread() throws Exception {
        // given
        int[] id = new int[1];
        Author[] author = new Author[1];
        Thread thread =
                new Thread(() -> {
                    id[0] = threadId();
                    author[0] = processes.of(UID, id[0], () -> null);
                });
        // when
        thread.start();
        thread.join();
        // then
        assertNotEquals(ProcessHandle.current().pid(), id[0]);
        assertEquals(ProcessHandle.current().pid(), author[0].pid());
        assertEquals(Processes.self(), author[0]);
    }

    @Test
    void shouldSeeThatAProcessRunsAnotherProgramNow() throws IOException {
        // given
        Process shell = new ProcessBuilder("sh", "-c", "read line; exec cat").start();
        try (Writer input = shell.outputWriter()) {
            int pid = pid(shell);
            awaitProgram(pid, "sh");
            assertEquals("sh", processes.of(UID, pid, () -> null).program());
            // when
            input.append('\n').flush();
            awaitProgram(pid, "cat");
            // then
            assertEquals("cat", processes.of(UID, pid, () -> null).program());
        } finally {
            shell.destroyForcibly();
        }
    }

    @Test
    void shouldNotNameAProcessThatIsGone() throws Exception {
        // given
        Process cat = new ProcessBuilder("cat").start();
        int pid = pid(cat);
        awaitProgram(pid, "cat");
        processes.of(UID, pid, () -> null);
        // when
        cat.destroyForcibly();
        assertTrue(cat.waitFor(10, TimeUnit.MINUTES));
        // then
        assertEquals(Author.UNKNOWN, processes.of(UID, pid, () -> null));
    }

    @Test
    void shouldNotNameAProcessThatCannotBeSeen() {
        assertEquals(Author.UNKNOWN, processes.of(UID, 0, () -> null));
        assertEquals(Author.UNKNOWN, processes.of(UID, -1, () -> null));
        assertEquals(Author.UNKNOWN, processes.of(UID, Integer.MAX_VALUE, () -> null));
    }

    @Test
    @NeedsRoot
    void shouldNotNameAProcessOfAnotherNamespace() throws IOException {
        // given
        Prerequisites.requireSysAdmin();
        Process outer =
                new ProcessBuilder("unshare", "--pid", "--fork", "--kill-child", "cat").start();
        try {
            // when
            int inner = awaitChild(outer, "cat");
            // then
            assertEquals(Author.UNKNOWN, processes.of(UID, inner, () -> null));
            assertEquals("unshare", processes.of(UID, pid(outer), () -> null).program());
        } finally {
            outer.destroyForcibly();
        }
    }

    private static int pid(Process process) {
        return (int) process.pid();
    }

    private static int threadId() {
        try {
            Path thread = Path.of("/proc/thread-self").toRealPath();
            return Integer.parseInt(thread.getFileName().toString());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static int loginUid(int pid) throws IOException {
        return Integer.parseUnsignedInt(Files.readString(file(pid, "loginuid")).strip());
    }

    private static Path file(int pid, String name) {
        return Path.of("/proc", Integer.toString(pid), name);
    }

    private static void awaitProgram(int pid, String name) {
        Until.holds(
                "the program " + name + " in process " + pid,
                () -> Files.readString(file(pid, "comm")).strip().equals(name));
    }

    private static int awaitChild(Process parent, String name) {
        Until.holds(
                "a child of " + parent,
                () -> !parent.isAlive() || parent.children().findAny().isPresent());
        assertTrue(parent.isAlive(), () -> "no child of " + parent);
        int child = (int) parent.children().findAny().orElseThrow().pid();
        awaitProgram(child, name);
        return child;
    }
}
