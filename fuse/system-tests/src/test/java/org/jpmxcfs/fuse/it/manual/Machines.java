package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.ShellWord;

/**
 * Fresh machines on one network, each a root shell in namespaces of its own. A machine starts with
 * its first command; the n-th has the address 192.168.1.n.
 */
final class Machines implements AutoCloseable {
    static final Path SCRIPTS = Path.of("src/test/resources/manual").toAbsolutePath();

    private final Path directory;
    private final Path preparation;
    private final Process network;
    private final Map<String, Process> shells = new HashMap<>();

    /**
     * Makes the network.
     *
     * @param directory for the files through which the shells answer
     * @param preparation a script that each shell reads first, if it exists
     */
    Machines(Path directory, Path preparation) throws IOException {
        this.directory = directory;
        this.preparation = preparation;
        network = start("unshare", "--net", "bash");
        run(network, "ip link add lan up type bridge").requireSuccess();
    }

    /** Types a command. Standard error is part of the output, as on a terminal. */
    CommandRun type(String machine, String command) throws IOException {
        return run(shellOf(machine), command);
    }

    /** Types a command that must fail, and say a reason. */
    void requireRefusal(String machine, String reason, String command) throws IOException {
        CommandRun run = type(machine, command);
        assertTrue(run.status() != 0 && run.out().contains(reason), command + ": " + run);
    }

    /** Lets the ordinary user alice type the next commands, in her home directory. */
    void logInAsUser(String machine) throws IOException {
        Prerequisites.requireProgram("fusermount", "fuse3");
        send(shellOf(machine), "log_in_as_user");
    }

    /** Returns from {@link #logInAsUser} to root's shell. */
    void logOut(String machine) throws IOException {
        send(shellOf(machine), "exit");
    }

    private Process shellOf(String machine) throws IOException {
        if (!shells.containsKey(machine)) {
            boot(machine);
        }
        return shells.get(machine);
    }

    private void boot(String machine) throws IOException {
        Process shell = start("unshare", "-muinpf", "--mount-proc", "--kill-child", "bash");
        shells.put(machine, shell);
        int number = shells.size();
        run(shell, "true"); // its namespaces exist now
        String cable =
                "ip link add port%d up master lan type veth peer name eth0 netns %d"
                        .formatted(number, shell.pid());
        run(network, cable).requireSuccess();
        Path launcher = Daemon.installLauncher();
        Path share = Files.createDirectories(directory.resolve("share"));
        String boot =
                "source %s/machine.sh %s %d %s %s %s"
                        .formatted(
                                ShellWord.of(SCRIPTS),
                                machine,
                                number,
                                ShellWord.of(launcher),
                                ShellWord.of(preparation),
                                ShellWord.of(share));
        run(shell, boot).requireSuccess();
    }

    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private CommandRun run(Process shell, String command) throws IOException {
        Path output = fileForAnyUser("output");
        Path status = fileForAnyUser("status");
        send(
                shell,
                "{ %s\n} </dev/null >%s 2>&1; echo $? >%s"
                        .formatted(command, ShellWord.of(output), ShellWord.of(status)));
        Until.holds("the end of " + command, () -> Files.size(status) > 0 || !shell.isAlive());
        if (Files.size(status) == 0) {
            throw new AssertionError(
                    "the shell ended: " + command + "\n" + Files.readString(output));
        }
        int exitStatus = Integer.parseInt(Files.readString(status).strip());
        return new CommandRun(exitStatus, Files.readString(output), "");
    }

    private Path fileForAnyUser(String prefix) throws IOException {
        return Files.setPosixFilePermissions(
                Files.createTempFile(directory, prefix, ""),
                PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    private static void send(Process shell, String line) throws IOException {
        shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().flush();
    }

    /** Powers the machines off: their processes, mounts and files go with their namespaces. */
    @Override
    public void close() {
        shells.values().forEach(Process::destroyForcibly);
        network.destroyForcibly();
    }
}
