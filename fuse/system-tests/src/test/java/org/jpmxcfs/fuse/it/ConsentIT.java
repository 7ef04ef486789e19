package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.Main;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DamagedFiles;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.data.StrayFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/**
 * Runs each command that changes something without a terminal and without {@code --yes}, and states
 * whether it refuses. A command of the program that this class does not name fails the test.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConsentIT {
    private static final String ONLY_READING =
            "audit verify,blame,cluster status,db check,diff,drift,health,history,"
                    + "journal stat,journal tail,journal verify,node show,query,service status,"
                    + "show,status,stray list,watch,web token list";

    /** These change no node, and need the sources, the web UI or three daemons of their own. */
    private static final String NOT_RUN = "package,test,web,cluster demo";

    private static final String GUEST = "nodes/node1/qemu-server/100.conf";

    private final Map<String, CommandLine> commands = new TreeMap<>();
    private final Set<String> refusing = new TreeSet<>();
    private final Set<String> proceeding = new TreeSet<>();

    @AutoClose private Daemon daemon;

    /** What a refusal must leave as it is. */
    private Callable<Object> state;

    /** The whole way on one node, since each start takes a second. */
    @Test
    void shouldRefuseWhatIsFinalAndNothingElse() throws Exception {
        PrintWriter unused = new PrintWriter(Writer.nullWriter());
        collect(new Main().commandLineFor(unused, unused));
        daemon = Daemon.member(Workplace.fresh(ConsentIT.class), List.of(), "node1");
        Path system = Files.createDirectories(daemon.beside("system/etc"));
        Files.writeString(system.resolve("hostname"), "node1\n");

        changeUnits();
        proceeds(
                "cluster create home --node=node1 --address=127.0.0.1 DATA --port="
                        + FreePort.next());
        daemon.start("--no-ipc");
        Until.holds("it leads itself", () -> daemon.status().quorate());
        state = () -> List.of(files(daemon.mount()), files(daemon.beside("system")));
        changeTree();
        writeCopies();
        changeCluster();
        changeStrayFiles();
        daemon.umount();
        proceeding.add("umount");
        refusing.add("mount"); // only --local on the machine's own member; SystemMountIT has that
        changeStoppedNode();

        Set<String> named = new TreeSet<>(List.of((ONLY_READING + "," + NOT_RUN).split(",", -1)));
        named.addAll(refusing);
        named.addAll(proceeding);
        assertEquals(commands.keySet(), named);
        commands.forEach((name, command) ->
                assertEquals(
                        refusing.contains(name),
                        command.getCommandSpec().findOption("--yes") != null,
                        name + " has --yes if and only if it refuses"));
    }

    private void changeUnits() throws Exception {
        state = () -> files(daemon.beside("system"));
        proceeds("observe --install --history=90d ROOT");
        refuses("observe --install --web ROOT");
        proceeds("observe --uninstall ROOT");
        proceeds("service install --with=--web ROOT"); // NodeSwitchIT has the switch from pmxcfs
        try {
            refuses("service install --with=--history=9d ROOT");
            refuses("service uninstall ROOT");
        } finally {
            run("service uninstall --yes ROOT"); // the installation has made /etc/pve immutable
        }
    }

    private void changeTree() throws Exception {
        Files.createDirectories(daemon.mount(GUEST).getParent());
        Files.writeString(daemon.mount(GUEST), "cores: 1\n");
        Files.writeString(daemon.mount("user.cfg"), "pool:web::999::\n");
        Files.writeString(daemon.mount("notes"), "MadeUpPassword\n");
        long before = daemon.status().tree().appliedIndex();
        proceeds("pull BESIDE/checkout MOUNT");
        Files.writeString(daemon.mount("notes"), "nothing\n");
        Files.writeString(daemon.beside("password"), "MadeUpPassword\n");
        long after = daemon.status().tree().appliedIndex();
        Files.writeString(daemon.beside("checkout/datacenter.cfg"), "keyboard: de\n");

        for (String line :
                List.of(
                        "restore / --at=" + before,
                        "undo " + after + " notes",
                        "history redact notes --text-file=BESIDE/password",
                        "apply BESIDE/checkout --only=datacenter.cfg")) {
            refuses(line + " MOUNT");
            proceeds(line + " MOUNT --dry-run");
        }
        refuses("check --fix MOUNT");
        proceeds("try MOUNT");
        proceeds("confirm MOUNT");
        proceeds("try MOUNT");
        proceeds("try --cancel MOUNT");
        proceeds("log --add=hello MOUNT");
        proceeds("web token add backup MOUNT");
        proceeds("web token remove backup MOUNT");
    }

    private void writeCopies() throws Exception {
        proceeds("restore / --into=BESIDE/restored DATA");
        proceeds("replay --to=now --into=BESIDE/replayed DATA");
        proceeds("db export BESIDE/export.db DATA");
        proceeds("db backup BESIDE/backup.db DATA");
        proceeds("node backup --unencrypted BESIDE/node.tar.gz DATA ROOT");
        proceeds("node restore BESIDE/node.tar.gz --into=BESIDE/unpacked");
        refuses("node restore BESIDE/node.tar.gz --new-cluster=home --data-dir=BESIDE/new ROOT");
    }

    private void changeCluster() throws Exception {
        Files.delete(daemon.mount(GUEST));
        refuses("node adopt --from=BESIDE/export.db MOUNT ROOT");
        DataDirectory data = new DataDirectory(daemon.data());
        NodeRecord.Adoption pending = new NodeRecord.Adoption("before", true, Map.of(), Set.of());
        NodeRecord.change(data, now -> now.withAdoption(pending));
        proceeds("node adopt --forget --dry-run MOUNT");
        assertEquals(pending, NodeRecord.of(data).adoption());
        proceeds("node adopt --forget MOUNT");
        refuses("node rename node1 berlin DATA ROOT");
        refuses("cluster switch-engine corosync MOUNT");
        refuses("cluster set-addresses node1=127.0.0.2 MOUNT");
        CommandRun moved = run("cluster move-leader MOUNT"); // fails, as no other member runs
        assertFalse(moved.err().contains("--yes"), moved::toString);
        proceeding.add("cluster move-leader");

        proceeds("cluster invite node2 --out=BESIDE/token MOUNT");
        String join =
                "cluster join --node=node2 --address=127.0.0.1 --port=%d "
                        .formatted(FreePort.next());
        proceeds("db import BESIDE/export.db --data-dir=BESIDE/used");
        refuses(join + "--token-file=BESIDE/token --data-dir=BESIDE/used");
        refuses(join + "--token-file=BESIDE/token --data-dir=BESIDE/used --replace");
        joinWithTypedToken(join + "--data-dir=" + ShellWord.of(daemon.beside("empty")));

        refuses("cluster remove node2 MOUNT");
        refuses("node remove node2 MOUNT ROOT");
        refuses("node separate --node=node1 DATA ROOT");
    }

    /** A node without a tree loses nothing, so it is asked only for the token. */
    private void joinWithTypedToken(String line) throws Exception {
        String token = Files.readString(daemon.beside("token")).strip();

        TypedCommand typed = TypedCommand.of(ShellWord.of(Daemon.launcher()) + " " + line, token);

        assertEquals(0, typed.status(), typed::shown);
        assertFalse(typed.hasAsked(), typed::shown);
        assertFalse(typed.shown().contains(token), typed::shown);
    }

    private void changeStrayFiles() throws Exception {
        Path bare = Files.createDirectory(daemon.beside("bare"));
        Files.writeString(bare.resolve("found.cfg"), "found\n");
        StrayFiles stray = new StrayFiles(new DataDirectory(daemon.data()));
        Path found = stray.collect(bare, Instant.EPOCH).orElseThrow();
        state = () -> files(found);
        proceeds("stray take " + found.getFileName() + " DATA MOUNT");
        refuses("stray drop " + found.getFileName() + " DATA");
    }

    private void changeStoppedNode() throws Exception {
        state = () -> files(daemon.data());
        refuses("cluster recover --force-new-cluster DATA");
        refuses("cluster leave --to-local DATA");
        run("cluster leave --to-local --yes DATA").requireSuccess();
        proceeds("db edit --editor=true DATA");
        StoredNode.sql(
                daemon.data("config.db"), "UPDATE tree SET parent = 999 WHERE name = 'notes'");
        refuses("db repair DATA");
        run("db repair --yes DATA").requireSuccess();
        proceeds("db edit --editor=true DATA");

        Path segment = DamagedFiles.segments(daemon.data()).get(0);
        DamagedFiles.flip(segment, DamagedFiles.entries(segment).get(2).at() + 40);
        refuses("journal repair DATA");
    }

    private void refuses(String line) throws Exception {
        Object before = state.call();

        CommandRun run = run(line);

        assertEquals(1, run.status(), line + ": " + run);
        assertTrue(run.err().endsWith("if you are sure, give --yes\n"), line + ": " + run);
        assertEquals(before, state.call(), line);
        refusing.add(nameOf(line));
    }

    private void proceeds(String line) {
        CommandRun run = run(line);

        assertEquals(0, run.status(), line + ": " + run);
        proceeding.add(nameOf(line));
    }

    /** A unit names the launcher, so the commands that write one need a process of their own. */
    private CommandRun run(String line) {
        List<String> words = new ArrayList<>();
        for (String word : line.split(" ", -1)) {
            words.add(
                    switch (word) {
                        case "MOUNT" -> "--mount=" + daemon.mount();
                        case "DATA" -> "--data-dir=" + daemon.data();
                        case "ROOT" -> "--root=" + daemon.beside("system");
                        default -> word.replace("BESIDE", daemon.beside("").toString());
                    });
        }
        if (line.matches("(observe|service) .*")) {
            words.add(0, Daemon.launcher().toString());
            return CommandRun.of(CommandRun.LIMIT, words);
        }
        return InProcess.run(words.toArray(String[]::new));
    }

    /** The longest name of a command with which the line begins. */
    private String nameOf(String line) {
        return commands.keySet().stream()
                .filter(name -> line.startsWith(name + " "))
                .reduce((shorter, longer) -> longer)
                .orElseThrow();
    }

    private void collect(CommandLine parent) {
        for (CommandLine command : parent.getSubcommands().values()) {
            if (command.getSubcommands().isEmpty()
                    || command.getCommand() instanceof PrintingCommand) {
                String name = command.getCommandSpec().qualifiedName();
                commands.put(name.substring("jpmxcfs ".length()), command);
            }
            collect(command);
        }
    }

    /**
     * A hash of each file, except a node's status and locks, and what a reader of SQLite leaves.
     */
    private static Map<Path, Integer> files(Path directory) throws IOException {
        Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!directory.relativize(file).toString().matches("[.].*|.*-(wal|shm)")) {
                    contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        assertFalse(contents.isEmpty(), directory + " has no file");
        return contents;
    }
}
