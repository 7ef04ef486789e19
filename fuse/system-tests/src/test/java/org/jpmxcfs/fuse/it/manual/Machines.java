package org.jpmxcfs.fuse.it.manual;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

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
        if (!shells.containsKey(machine)) {
            boot(machine);
        }
        return run(shells.get(machine), command);
    }

    private void boot(String machine) throws IOException {
        Process shell = start("unshare", "-muinpf", "--mount-proc", "--kill-child", "bash");
        shells.put(machine, shell);
        int number = shells.size();
        run(shell, "true"); // its namespaces exist now
        String cable = "ip link add port%d up master lan type veth peer name eth0 netns %d";
        run(network, cable.formatted(number, shell.pid())).requireSuccess();
        String boot = "source '%s/machine.sh' %s %d '%s' '%s' '%s'";
        Path launcher = Daemon.installLauncher();
        Path share = Files.createDirectories(directory.resolve("share"));
        run(shell, boot.formatted(SCRIPTS, machine, number, launcher, preparation, share))
                .requireSuccess();
    }

    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private CommandRun run(Process shell, String command) throws IOException {
        Path output = Files.createTempFile(directory, "output", "");
        Path status = Files.createTempFile(directory, "status", "");
        String line = "{ %s\n} </dev/null >'%s' 2>&1; echo $? >'%s'\n";
        shell.getOutputStream()
                .write(line.formatted(command, output, status).getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().flush();
        Until.holds("the end of " + command, () -> Files.size(status) > 0 || !shell.isAlive());
        if (Files.size(status) == 0) {
            throw new AssertionError(
                    "the shell ended: " + command + "\n" + Files.readString(output));
        }
        int exitStatus = Integer.parseInt(Files.readString(status).strip());
        return new CommandRun(exitStatus, Files.readString(output), "");
    }

    /** Powers the machines off: their processes, mounts and files go with their namespaces. */
    @Override
    public void close() {
        shells.values().forEach(Process::destroyForcibly);
        network.destroyForcibly();
    }
}
