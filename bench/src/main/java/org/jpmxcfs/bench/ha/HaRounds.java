package org.jpmxcfs.bench.ha;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;

/**
 * Generates the mutations of a cluster at rest, in rounds of ten seconds.
 *
 * <p>The calls are those of the recording "rest", which has no contents. Here they compress as HA's
 * do: each round gives every guest a new random uid, and the agents shuffle their JSON.
 */
public final class HaRounds {
    private static final int ROUNDS_A_MINUTE = 6;
    private static final int LOCK_REQUESTS_A_ROUND = 12;
    private static final int UID_BYTES = 16;
    private static final int FIRST_GUEST = 100;
    private static final int MANAGER_NODE = 1;
    private static final int MANAGER_PID = 900;
    private static final int AGENT_PID = 1_000;
    private static final int SCHEDULER_PID_MIN = 2_000;
    private static final int PRIORITY_INFO = 6;
    private static final Location MANAGER_LOCK = lock("ha_manager_lock");

    private final int nodeCount;
    private final boolean isObserver;
    private final Appender journal;
    private final String[] uids; // of each guest, in this round
    private final Random random = new Random(1);
    private int round;

    /** Receives the mutations of the nodes, which count from 1. */
    @FunctionalInterface
    public interface Appender {
        void append(int node, Author by, Mutation mutation) throws IOException;

        /** Replaces a file as Proxmox does. */
        default void save(int node, Author by, String path, String content) throws IOException {
            Location temporary = Location.of(path + ".tmp." + by.pid());
            append(node, by, new Mutation.Create(temporary));
            if (!content.isEmpty()) {
                append(node, by, new Mutation.Write(temporary, 0, Names.toBytes(content)));
            }
            append(node, by, new Mutation.Rename(temporary, Location.of(path)));
        }
    }

    /** An observer sees no refused requests, and knows only the authors on the first node. */
    public HaRounds(int nodeCount, int guestCount, boolean isObserver, Appender journal) {
        this.nodeCount = nodeCount;
        this.isObserver = isObserver;
        this.journal = journal;
        this.uids = new String[guestCount];
    }

    /** Creates the directories, also {@code nodes/nN}, and takes the locks that are held. */
    public void begin() throws IOException {
        for (String path : List.of("nodes", "ha", "priv", TreePaths.LOCKS, MANAGER_LOCK.path())) {
            journal.append(
                    MANAGER_NODE, Author.UNKNOWN, new Mutation.MakeDirectory(Location.of(path)));
        }
        for (int node = 1; node <= nodeCount; node++) {
            journal.append(
                    node,
                    Author.UNKNOWN,
                    new Mutation.MakeDirectory(Location.of("nodes/n" + node)));
            journal.append(node, Author.UNKNOWN, new Mutation.MakeDirectory(agentLock(node)));
        }
    }

    /** Appends a round at a time, in seconds since 1970. */
    public void next(long seconds) throws IOException {
        runManager(seconds);
        for (int node = 1; node <= nodeCount; node++) {
            runAgent(node, seconds);
            if (!isObserver && node != MANAGER_NODE) {
                for (int i = 0; i < LOCK_REQUESTS_A_ROUND; i++) {
                    journal.append(node, manager(node), new Mutation.SetMtime(MANAGER_LOCK, 0));
                }
            }
        }
        if (++round % ROUNDS_A_MINUTE == 0) {
            runSchedulers();
            journal.append(
                    MANAGER_NODE,
                    Author.UNKNOWN,
                    new Mutation.LogMessage(
                            PRIORITY_INFO,
                            AGENT_PID,
                            "n1",
                            "root@pam",
                            "pvedaemon",
                            "successful auth for user 'monitor@pve'"));
        }
    }

    private void runManager(long seconds) throws IOException {
        Author by = manager(MANAGER_NODE);
        journal.append(MANAGER_NODE, by, new Mutation.SetMtime(MANAGER_LOCK, seconds));
        journal.append(MANAGER_NODE, by, new Mutation.MakeDirectory(lock("domain-ha")));
        journal.save(MANAGER_NODE, by, "ha/crm_commands", "");
        journal.append(MANAGER_NODE, by, new Mutation.Delete(lock("domain-ha")));

        List<String> nodes = new ArrayList<>();
        for (int node = 1; node <= nodeCount; node++) {
            nodes.add(text("n" + node, "online"));
        }
        List<String> services = new ArrayList<>();
        byte[] uid = new byte[UID_BYTES];
        for (int guest = 0; guest < uids.length; guest++) {
            random.nextBytes(uid);
            uids[guest] = Base64.getEncoder().withoutPadding().encodeToString(uid);
            List<String> service =
                    List.of(
                            text("node", "n" + (guest % nodeCount + 1)),
                            field("running", 1),
                            text("uid", uids[guest]),
                            text("state", "started"));
            services.add(field(serviceId(guest), object(service)));
        }
        List<String> status =
                List.of(
                        text("master_node", "n1"),
                        field("timestamp", seconds),
                        field("node_status", object(nodes)),
                        field("service_status", object(services)));
        journal.save(MANAGER_NODE, by, "ha/manager_status", object(status));
    }

    /** Appends the first entry of a node's agent in a round. */
    public void renewLock(int node, long seconds) throws IOException {
        journal.append(node, agent(node), new Mutation.SetMtime(agentLock(node), seconds));
    }

    private Author agent(int node) {
        return service(node, AGENT_PID, "pve-ha-lrm");
    }

    private void runAgent(int node, long seconds) throws IOException {
        Author by = agent(node);
        renewLock(node, seconds);
        List<String> results = new ArrayList<>();
        for (int guest = node - 1; guest < uids.length; guest += nodeCount) {
            List<String> result =
                    List.of(
                            text("sid", serviceId(guest)),
                            text("state", "started"),
                            field("exit_code", 0));
            results.add(field(uids[guest], shuffled(result)));
        }
        List<String> status =
                List.of(
                        text("mode", "active"),
                        text("state", "active"),
                        field("timestamp", seconds),
                        field("results", shuffled(results)));
        journal.save(node, by, "nodes/n" + node + "/lrm_status", shuffled(status));
    }

    private void runSchedulers() throws IOException {
        for (int node = 1; node <= nodeCount; node++) {
            Author by = service(node, SCHEDULER_PID_MIN + round, "pvescheduler");
            for (String name : List.of("file-replication_cfg", "file-jobs_cfg")) {
                journal.append(node, by, new Mutation.MakeDirectory(lock(name)));
                journal.append(node, by, new Mutation.Delete(lock(name)));
            }
        }
    }

    private Author manager(int node) {
        return service(node, MANAGER_PID, "pve-ha-crm");
    }

    private Author service(int node, int pid, String program) {
        return isObserver && node != MANAGER_NODE
                ? Author.UNKNOWN
                : new Author(0, Author.NO_LOGIN, pid + node, program);
    }

    private static Location agentLock(int node) {
        return lock("ha_agent_n" + node + "_lock");
    }

    private static Location lock(String name) {
        return Location.of(TreePaths.LOCKS + "/" + name);
    }

    private static String serviceId(int guest) {
        return "vm:" + (FIRST_GUEST + guest);
    }

    private String shuffled(List<String> fields) {
        List<String> order = new ArrayList<>(fields);
        Collections.shuffle(order, random);
        return object(order);
    }

    private static String object(List<String> fields) {
        return "{" + String.join(",", fields) + "}";
    }

    private static String text(String name, String value) {
        return field(name, '"' + value + '"');
    }

    private static String field(String name, Object json) {
        return '"' + name + "\":" + json;
    }
}
