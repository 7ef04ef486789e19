package org.jpmxcfs.transport.corosync.cpg;

import static org.jpmxcfs.transport.corosync.cpg.CorosyncCallException.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;

/**
 * Follows the node list in Corosync's configuration, and which version of it each member has. Used
 * by one thread, with a stack of {@link #STACK_BYTES}.
 */
public final class ClusterMap implements AutoCloseable {
    public static final long STACK_BYTES = Dispatcher.STACK_BYTES;
    private static final String NODES = "nodelist.node.";
    private static final String TOTEM = "totem.";
    private static final String MEMBERS = "runtime.members.";

    /**
     * The version of the configuration that a node's Corosync runs.
     *
     * @param isJoined whether the node is in the present membership, not only in an earlier one
     * @param version the last {@code config_version} that it reported
     */
    public record Member(int nodeId, boolean isJoined, long version) {}

    private final LibCmap cmap;
    private final LibC libc;
    // Referenced here because libcmap holds only its address, for the life of the connection.
    private final LibCmap.Notify notify = this::changed;
    private final long handle;
    private boolean isStale = true; // one reading for many changes
    private ConfiguredCluster cluster = ConfiguredCluster.UNKNOWN;
    private List<Member> members = List.of();

    /** Connects; nothing is known before {@link #refresh}. */
    public ClusterMap(Corosync corosync) throws CorosyncCallException {
        this.cmap = corosync.cmap();
        this.libc = corosync.libc();
        long[] opened = new long[1];
        check("cmap_initialize", cmap.cmap_initialize(opened));
        handle = opened[0];
        try {
            track(NODES);
            track(TOTEM);
            track(MEMBERS);
        } catch (CorosyncCallException e) {
            close();
            throw e;
        }
    }

    /**
     * Reads what has changed since the last call, if anything has; returns whether that is so.
     *
     * @throws CorosyncCallException if Corosync has ended, or fails to answer for a key. Nothing of
     *     that reading is used
     */
    public boolean refresh() throws CorosyncCallException {
        check("cmap_dispatch", cmap.cmap_dispatch(handle, LibCmap.ALL_NONBLOCKING));
        if (!isStale) {
            return false;
        }
        ConfiguredCluster configured = read();
        List<Member> known = new ArrayList<>();
        for (ConfiguredCluster.Node node : configured.nodes()) {
            member(node.id()).ifPresent(known::add);
        }
        cluster = configured;
        members = List.copyOf(known);
        isStale = false;
        return true;
    }

    public ConfiguredCluster cluster() {
        return cluster;
    }

    public List<Member> members() {
        return members;
    }

    @Override
    public void close() {
        cmap.cmap_finalize(handle);
    }

    private void track(String prefix) throws CorosyncCallException {
        Pointer function = Native.function(LibCmap.Notify.class, notify);
        check(
                "cmap_track_add",
                cmap.cmap_track_add(
                        handle, prefix, LibCmap.TRACK_ALL_BELOW, function, null, new long[1]));
    }

    private void changed(long connection, long track, int event, Pointer changedKey) {
        isStale = true;
    }

    private ConfiguredCluster read() throws CorosyncCallException {
        List<ConfiguredCluster.Node> nodes = new ArrayList<>();
        int[] id = new int[1];
        String node = NODES + 0;
        while (isFound(cmap.cmap_get_uint32(handle, node + ".nodeid", id))) {
            String name = text(node + ".name");
            nodes.add(new ConfiguredCluster.Node(id[0], name, text(node + ".ring0_addr")));
            node = NODES + nodes.size();
        }
        nodes.sort(Comparator.comparingInt(ConfiguredCluster.Node::id));
        long version = number("totem.config_version").orElse(0L);
        return new ConfiguredCluster(text("totem.cluster_name"), version, nodes);
    }

    /** Empty for a node that has not been a member since Corosync has run here. */
    private Optional<Member> member(int id) throws CorosyncCallException {
        String member = MEMBERS + Integer.toUnsignedString(id);
        boolean isJoined = text(member + ".status").equals("joined");
        return number(member + ".config_version").map(version -> new Member(id, isJoined, version));
    }

    private Optional<Long> number(String name) throws CorosyncCallException {
        long[] value = new long[1];
        return isFound(cmap.cmap_get_uint64(handle, name, value))
                ? Optional.of(value[0])
                : Optional.empty();
    }

    private String text(String name) throws CorosyncCallException {
        long[] address = new long[1];
        if (!isFound(cmap.cmap_get_string(handle, name, address))) {
            return "";
        }
        Pointer memory = Pointer.wrap(Native.RUNTIME, address[0]);
        String text = memory.getString(0);
        libc.free(memory);
        return text;
    }

    /** A key of another type counts as missing, because each further reading would fail, too. */
    private static boolean isFound(int result) throws CorosyncCallException {
        if (result == ResultCode.NOT_EXIST || result == ResultCode.INVALID_PARAM) {
            return false;
        }
        check("cmap_get", result);
        return true;
    }
}
