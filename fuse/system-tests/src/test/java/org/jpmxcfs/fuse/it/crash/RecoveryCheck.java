package org.jpmxcfs.fuse.it.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;

/**
 * What must hold after the recovery from a crash in a procedure: the nodes run, take a write, and
 * have all promised files; {@code journal verify} passes; and tree, engine and the procedure's
 * probe are as after an undisturbed run. No message claims a damage or a lock, unless that run does
 * so. That run is checked too: it prints the procedure's messages, and reports no damage if the
 * procedure states none.
 */
final class RecoveryCheck {
    private static final String NEW_FILE = "written-after-the-crash";

    private static final Pattern DAMAGE = Pattern.compile("[Dd]amage|corrupt|cannot be read");

    private static final Pattern CLAIM =
            Pattern.compile(DAMAGE + "|older copy|another program|locked|in use|another process");

    /** Keys, ids and the version of {@code corosync.conf} differ when a command is repeated. */
    private static final Pattern RANDOM = Pattern.compile("priv/.*|cluster-id|corosync[.]conf");

    /** An interrupted save leaves such a file, as with Proxmox's tools. */
    private static final Pattern TEMPORARY = Pattern.compile(".*[.]tmp[.]\\d+");

    /** A node's engine, and its files with their contents. */
    private record Served(OrderStatus.Mode engine, Map<String, String> files) {}

    private record Outcome(Map<TestNode, Served> nodes, Object probed) {}

    private final CrashMachine machine;
    private final Procedure procedure;
    private final Outcome undisturbed;
    private final Set<String> trueClaims;

    /** The procedure has just ended, and its messages begin at a position of the log. */
    RecoveryCheck(CrashMachine machine, Procedure procedure, long logPosition) throws Exception {
        this.machine = machine;
        this.procedure = procedure;
        procedure.recovery().on(machine);
        String said = machine.programs().messagesSince(logPosition);
        trueClaims = claimsSince(logPosition);
        if (procedure.mayReportDamage()) {
            trueClaims.add("damage");
        }
        undisturbed = examineAndStop();
        for (String text : procedure.messages()) {
            assertTrue(said.contains(text), () -> "'" + text + "' is not in:\n" + said);
        }
        assertFalse(
                procedure.messages().isEmpty() && DAMAGE.matcher(said).find(),
                () -> "the procedure states no damage, but the program says:\n" + said);
    }

    /** Recovers from a state, and returns the chosen states of a crash in that recovery. */
    List<CrashState> run(
            CrashState state, Procedure.Step recovery, Optional<CrashRecorder.Choice> secondCrashes)
            throws Exception {
        long logPosition = machine.programs().logPosition();
        machine.recorder().restore(state);
        secondCrashes.ifPresent(machine.recorder()::begin);
        recovery.on(machine);
        List<CrashState> states = machine.recorder().end();

        assertEquals(undisturbed, examineAndStop());
        Set<String> falseClaims = claimsSince(logPosition);
        falseClaims.removeAll(trueClaims);
        assertEquals(Set.of(), falseClaims, "claims that the undisturbed run does not make");
        return states;
    }

    private Set<String> claimsSince(long logPosition) throws IOException {
        return new TreeSet<>(
                CLAIM.matcher(machine.programs().messagesSince(logPosition))
                        .results()
                        .map(claim -> claim.group().toLowerCase(Locale.ROOT))
                        .toList());
    }

    private Outcome examineAndStop() throws Exception {
        List<TestNode> nodes = machine.runningNodes();
        assertFalse(nodes.isEmpty(), "the recovery has started no node");
        if (procedure.isWritable() && nodes.contains(TestNode.NODE1)) {
            machine.save(NEW_FILE);
        }
        Map<TestNode, Served> served = new TreeMap<>();
        for (TestNode node : nodes) {
            if (node != TestNode.OBSERVER) { // it has no mount
                served.put(node, examine(node));
            }
        }
        machine.stop();
        for (TestNode node : nodes) {
            machine.run("journal", "verify", node.dataDirOption());
        }
        return new Outcome(served, procedure.probe().of(machine));
    }

    private Served examine(TestNode node) throws IOException {
        if (procedure.isWritable()) {
            Until.holdsWithin(
                    CrashMachine.READY_WITHIN,
                    () -> node + " has the new file",
                    () -> Files.exists(machine.served(node, NEW_FILE)));
        }
        Map<String, String> files = filesOf(machine.served(node, ""));
        machine.recorder()
                .promisedFiles()
                .forEach((path, content) ->
                        assertEquals(content, files.get(path), path + " on " + node));
        files.keySet().removeAll(machine.interruptibleFiles());
        files.keySet().removeIf(TEMPORARY.asMatchPredicate());
        Map<String, String> comparable = new TreeMap<>();
        files.forEach((path, content) -> {
            boolean isRandom = RANDOM.matcher(path).matches();
            comparable.put(
                    isRandom ? CrashState.withoutNumbers(path) : path, isRandom ? "" : content);
        });
        return new Served(machine.status(node).order().mode(), comparable);
    }

    /** The regular files of a mount, without the computed ones. */
    private static Map<String, String> filesOf(Path mount) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> found =
                Files.find(mount, Integer.MAX_VALUE, (f, is) -> is.isRegularFile())) {
            for (Path file : found.toList()) {
                String path = mount.relativize(file).toString();
                if (!path.startsWith(".")) {
                    files.put(path, Files.readString(file, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return files;
    }
}
