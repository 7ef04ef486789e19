package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * One day of a node, in a minute: two people save files with ten programs while the services of HA
 * write their states. Editors are real where they are installed; the others make the system calls
 * that were recorded of them.
 */
class DayIT {
    private static final int ANNA = 1_001;
    private static final int BEN = 1_002;

    /** A pause after which a save is over. */
    private static final String PAUSE = "sleep 2.2";

    private static final String HA =
            """
            mkdir -p ha priv/lock/ha_manager_lock nodes/node1
            while :; do
                for state in ha/manager_status nodes/node1/lrm_status; do
                    date +%N >$state.tmp.$$ && mv $state.tmp.$$ $state
                done
                touch priv/lock/ha_manager_lock
                sleep 0.3
            done
            """;

    private static final String VIM =
            "script -qec \"vim -N -u NONE -c 'set backup' -c '%s/local/lokal/' -c wq storage.cfg\""
                    + " /dev/null";

    /** vim with a backup: swap file, test of the directory, backup, new file. */
    private static final String AS_VIM =
            """
            exec 3>.storage.cfg.swp; echo b0VIM >&3; : >4913; rm 4913
            mv storage.cfg storage.cfg~; echo 'dir: lokal' >storage.cfg; rm .storage.cfg.swp\
            """;

    /** Types a word, then Ctrl-O, Enter and Ctrl-X. */
    private static final String NANO =
            """
            for keys in 'nano ' '\\017' '\\r' '\\030' ''; do sleep 1; printf "$keys"; done |
                TERM=xterm script -qec 'nano storage.cfg' /dev/null\
            """;

    /** nano truncates the file and writes it again, beside a lock file. */
    private static final String AS_NANO =
            "echo nano >.storage.cfg.swp; echo 'dir: nano' >storage.cfg; rm .storage.cfg.swp";

    @AutoClose private Daemon daemon;
    private final List<String> expected = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        daemon = Daemon.of(DayIT.class);
        daemon.start();
    }

    @Test
    void shouldShowOneChangeForEachSaveWithItsAuthor() throws Exception {
        // given
        Process services = shell(0, HA);
        Until.holds("HA writes", () -> Files.exists(daemon.mount("nodes/node1/lrm_status")));

        // when
        try {
            save(ANNA, "sh", "echo 'dir: local' >storage.cfg");
            save(BEN, "vim", isInstalled("vim") ? VIM : AS_VIM);
            save(ANNA, "nano", isInstalled("nano") ? NANO : AS_NANO);
            save(BEN, "sed", "sed -i s/dir/nfs/ storage.cfg");
            save(ANNA, "cp", "echo 'dir: cp' >/tmp/$$; cp /tmp/$$ storage.cfg; rm /tmp/$$");
            save(BEN, "python3", "python3 -c \"open('storage.cfg','w').write('dir: py')\"");
            save(
                    ANNA,
                    "python3",
                    """
                    python3 -c "
                    import os, shutil, tempfile
                    handle, name = tempfile.mkstemp(prefix='.ansible_tmp', dir='.', suffix='storage.cfg')
                    os.write(handle, b'dir: ansible'); os.close(handle)
                    os.utime(name); os.rename(name, 'storage.cfg')\"\
                    """);
            save(
                    BEN,
                    "perl",
                    """
                    perl -e 'my $name = "storage.cfg.tmp.$$"; open(my $file, ">", $name);
                    print $file "dir: perl\\n"; close $file; rename $name, "storage.cfg"'\
                    """);
            save(ANNA, "bash", "bash -c '{ printf a; printf b; printf c; } >storage.cfg'");
            save(BEN, "rm", "rm storage.cfg");
        } finally {
            services.destroy();
            services.waitFor();
        }

        // then
        String file = daemon.mount("storage.cfg").toString();
        assertEquals(expected, authors(daemon.run("history", file)));
        CommandRun whole = daemon.run("history", daemon.mount().toString());
        List<String> ofPeople = authors(whole).stream().filter(by -> by.startsWith("100")).toList();
        assertEquals(expected, ofPeople);
        assertTrue(
                whole.out().matches("(?s).*\\(perl\\) +storage perl +created \\(dir\\)\n.*"),
                whole::out);
        List<String> lines = whole.out().lines().toList();
        assertTrue(lines.size() <= 32, whole::out);
        assertTrue(lines.stream().allMatch(line -> line.length() <= 80), whole::out);

        // when the last one is taken back by the number that is shown
        String number = lines.get(lines.size() - 1).strip().split(" ")[0];
        daemon.run("undo", "--yes", number, file).requireSuccess();

        // then
        assertEquals("abc", Files.readString(daemon.mount("storage.cfg")));

        // when even the deletion is wanted
        daemon.run("restore", "--yes", file, "--at=" + number, "--exact").requireSuccess();

        // then
        assertFalse(Files.exists(daemon.mount("storage.cfg")));
    }

    private static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv("PATH").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    /** Has a user save a file, and notes the author that is expected for it. */
    private void save(int user, String program, String command) throws Exception {
        boolean isReal = isInstalled(program);
        Process saving = shell(user, command + "\n" + PAUSE);
        assertTrue(saving.waitFor(5, TimeUnit.MINUTES), command);
        assertEquals(0, saving.exitValue(), command);
        expected.add(user + " (" + (isReal ? program : "sh") + ")");
    }

    /** Starts a shell in the mount, with the login of a user unless that is 0. */
    private Process shell(int user, String script) throws IOException {
        String login = user == 0 ? "" : "echo " + user + " >/proc/self/loginuid\n";
        return new ProcessBuilder("bash", "-c", login + "exec sh -c \"$0\"", script)
                .directory(daemon.mount().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** The author of each change of a history, which has a line for each object. */
    private static List<String> authors(CommandRun history) {
        return history.requireSuccess()
                .out()
                .lines()
                .skip(1)
                .map(line -> List.of(line.strip().split("  +")).subList(0, 4))
                .distinct()
                .map(cells -> cells.get(3))
                .toList();
    }
}
