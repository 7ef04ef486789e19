package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.Recording;
import org.jpmxcfs.transport.corosync.wire.DcdbMessage;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.MessageType;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import tools.jackson.databind.JsonNode;

/**
 * What one real daemon received, given to a group with a tree in memory; beside it, what the daemon
 * did then. A recording that begins in the midst of things begins here with a group that is synced
 * with the daemon's members in its epoch, and has sent as many messages as the daemon.
 */
final class ScenarioReplay {
    private static final int SIZE_LIMIT = 1 << 20;

    private final FileGroup group = new FileGroup(FileGroup.IN_FLIGHT_MAX);
    private final List<JsonNode> events = new ArrayList<>();
    private final List<byte[]> recorded = new ArrayList<>();
    private final int node;
    private final GroupShell shell;
    private List<WireRow> treeAfter = List.of();
    private StepTime now = new StepTime(0, 0);
    private boolean isJoined;
    private int recordedLeaves;
    private long tokens;

    ScenarioReplay(String name) {
        List<JsonNode> lines = Recording.lines("scenarios/" + name);
        node = lines.get(0).get("node").asInt();
        MemoryTree tree = null;
        for (JsonNode line : lines) {
            if (line.has("tree_before") && !line.get("tree_before").isNull()) {
                tree = MemoryTree.of(rows(line.get("tree_before")));
            } else if (line.has("tree_after")) {
                treeAfter = rows(line.get("tree_after"));
            } else if (isOfTheTree(line)) {
                events.add(line);
            }
        }
        shell = new GroupShell(group, tree == null ? firstTree() : tree);
    }

    // The daemon makes its database before it joins: the root, then the file, then its content.
    private MemoryTree firstTree() {
        JsonNode state = first(MessageType.STATE);
        int made = envelope(state).seconds();
        byte[] conf =
                treeAfter.stream()
                        .filter(row -> row.name().equals("corosync.conf"))
                        .findFirst()
                        .orElseThrow()
                        .data();
        MemoryTree tree = new MemoryTree(1, 0, 0);
        tree.apply(0, made, FileChange.create("corosync.conf"));
        tree.apply(0, made, FileChange.write("corosync.conf", 0, conf, true));
        return tree;
    }

    private static boolean isOfTheTree(JsonNode line) {
        boolean isOther = line.has("group") && !line.get("group").asString().equals(FileGroup.NAME);
        return line.has("ev") && !isOther;
    }

    static List<WireRow> rows(JsonNode array) {
        List<WireRow> rows = new ArrayList<>();
        for (JsonNode row : array) {
            long inode = row.get("inode").asLong();
            byte[] data = data(row);
            rows.add(
                    inode == 0
                            ? WireRow.root(
                                    row.get("version").asLong(),
                                    row.get("writer").asInt(),
                                    row.get("mtime").asLong())
                            : new WireRow(
                                    inode,
                                    row.get("parent").asLong(),
                                    row.get("version").asLong(),
                                    row.get("writer").asInt(),
                                    row.get("mtime").asLong(),
                                    data.length,
                                    (byte) row.get("type").asInt(),
                                    Names.ofText(row.get("name").asString()),
                                    data));
        }
        return rows;
    }

    private static byte[] data(JsonNode row) {
        if (row.has("zeros")) {
            return new byte[Math.min(SIZE_LIMIT, row.get("zeros").asInt())];
        }
        boolean hasData = row.has("data") && !row.get("data").isNull();
        return hasData ? HexFormat.of().parseHex(row.get("data").asString()) : new byte[0];
    }

    /** Plays all events. */
    void run() {
        if (events.isEmpty()) {
            return;
        }
        boolean isJustStarted =
                events.stream().limit(3).anyMatch(e -> e.get("ev").asString().equals("join"));
        if (!isJustStarted) {
            beginInTheMidst();
        }
        events.forEach(this::play);
    }

    private void beginInTheMidst() {
        GroupMember self = new GroupMember(node, events.get(0).get("pid").asInt());
        now = moment(events.get(0));
        List<GroupMember> members = new ArrayList<>(List.of(self));
        for (JsonNode event : events) {
            if (event.get("ev").asString().equals("confchg")) {
                break;
            }
            if (event.has("from") && !members.contains(peer(event.get("from")))) {
                members.add(peer(event.get("from")));
            }
        }
        step(g -> g.setQuorate(true));
        countUpTo(firstCount(self));
        step(g -> g.join(self));
        if (members.size() == 1) {
            members.add(new GroupMember(Integer.MAX_VALUE, 1));
        }
        step(g -> g.changeMembers(members, members));
        synchroniseSilently(members);
        shell.sent().clear();
        isJoined = true;
    }

    /** A new daemon would begin at 1. */
    private void countUpTo(long count) {
        GroupMember other = new GroupMember(node, 1);
        step(g -> g.join(other));
        step(g -> g.changeMembers(List.of(other), List.of(other)));
        for (long next = 1; next < count; next++) {
            long token = Long.MAX_VALUE - next;
            step(g -> g.submit(token, FileChange.create("x")));
        }
    }

    private long firstCount(GroupMember self) {
        for (JsonNode event : events) {
            boolean isOwn = event.get("ev").asString().equals("mcast");
            if (isOwn && envelope(event).type() == MessageType.NORMAL) {
                return envelope(event).count();
            }
        }
        return 1;
    }

    private void synchroniseSilently(List<GroupMember> members) {
        JsonNode first = first(MessageType.VERIFY_REQUEST, MessageType.SYNC_START);
        Envelope envelope = envelope(first == null ? events.get(0) : first);
        List<DcdbMessage> messages = new ArrayList<>();
        messages.add(new DcdbMessage.SyncStart(0, envelope.epoch()));
        members.forEach(m ->
                messages.add(new DcdbMessage.State(0, envelope.epoch(), shell.tree().index())));
        step(g -> g.receive(members.get(0), messages.get(0).encode()));
        for (int i = 0; i < members.size(); i++) {
            GroupMember from = members.get(i);
            byte[] state = messages.get(i + 1).encode();
            step(g -> g.receive(from, state));
        }
    }

    private JsonNode first(MessageType... types) {
        for (JsonNode event : events) {
            if (event.has("hex") && List.of(types).contains(envelope(event).type())) {
                return event;
            }
        }
        return null;
    }

    private void play(JsonNode event) {
        now = moment(event);
        switch (event.get("ev").asString()) {
            case "join" -> join(event);
            case "confchg" -> membersChanged(event);
            case "deliver" -> delivered(event);
            case "mcast" -> sent(event);
            case "quorum" -> step(g -> g.setQuorate(event.get("quorate").asInt() == 1));
            case "leave" -> recordedLeaves += event.get("rc").asInt() == 1 ? 1 : 0;
            default -> {}
        }
    }

    private void join(JsonNode event) {
        if (event.get("rc").asInt() == 1) {
            step(g -> g.join(new GroupMember(node, event.get("pid").asInt())));
            isJoined = true;
        }
    }

    private void membersChanged(JsonNode event) {
        if (isJoined) {
            step(g -> g.changeMembers(peers(event.get("members")), peers(event.get("joined"))));
        }
    }

    private void delivered(JsonNode event) {
        if (isJoined) {
            step(g -> g.receive(peer(event.get("from")), Recording.bytes(event)));
        }
    }

    /**
     * The daemon sends what a client wants, whatever its mode; a group of ours waits until it is
     * synced, and then takes what the daemon sent as a message of somebody else.
     */
    private void sent(JsonNode event) {
        byte[] bytes = Recording.bytes(event);
        Envelope envelope = envelope(event);
        boolean isOfClient = envelope.type() == MessageType.NORMAL && envelope.subtype() != 8;
        if (!isOfClient) {
            recorded.add(bytes);
        } else if (group.isReady()) {
            recorded.add(bytes);
            step(g -> g.submit(++tokens, change(bytes)));
        }
    }

    private static FileChange change(byte[] bytes) {
        try {
            return ((DcdbMessage.Change) DcdbMessage.decode(bytes)).change();
        } catch (MalformedException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private void step(Consumer<? super FileGroup> input) {
        int leaves = shell.leaves();
        shell.step(input, now);
        if (shell.leaves() > leaves) {
            isJoined = false;
        }
    }

    static StepTime moment(JsonNode event) {
        double seconds = event.get("t").asDouble();
        long headerSeconds = (long) seconds;
        if (event.get("ev").asString().equals("mcast")) {
            headerSeconds = Integer.toUnsignedLong(envelope(event).seconds());
        }
        return new StepTime((long) (seconds * 1e9), headerSeconds);
    }

    static Envelope envelope(JsonNode event) {
        try {
            return Envelope.decode(Recording.bytes(event));
        } catch (MalformedException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static GroupMember peer(JsonNode pair) {
        return new GroupMember(pair.get(0).asInt(), pair.get(1).asInt());
    }

    static List<GroupMember> peers(JsonNode list) {
        List<GroupMember> peers = new ArrayList<>();
        list.forEach(each -> peers.add(peer(each)));
        return peers;
    }

    GroupShell shell() {
        return shell;
    }

    /** What the daemon sent, without the changes that it sent before it was synced. */
    List<byte[]> recorded() {
        return recorded;
    }

    /** How often the daemon left of its own accord. */
    int recordedLeaves() {
        return recordedLeaves;
    }

    List<WireRow> treeAfter() {
        return treeAfter;
    }
}
