package org.jpmxcfs.transport.corosync.conf;

import java.util.List;
import java.util.Locale;
import org.jpmxcfs.transport.corosync.conf.Section.Setting;

/**
 * How long the loss of a node blocks the changes of a Corosync cluster. The other nodes wait for
 * the lost token, and then for their consensus about the members, see corosync.conf(5).
 *
 * <p>Proxmox's HA reboots a node whose changes have been blocked for {@link #WATCHDOG_MILLIS}. All
 * nodes are blocked at the same time.
 *
 * @param blockedMillis token time-out and consensus time-out
 * @param fencingRisk the risk that all nodes reboot, with the settings to change; empty if there is
 *     none
 */
public record NodeLoss(long blockedMillis, String fencingRisk) {
    /** The watchdog of Proxmox's HA. */
    public static final long WATCHDOG_MILLIS = 60_000;

    /** The HA services need the rest to write their state again. */
    private static final long RISK_MILLIS = 40_000;

    // The defaults of Corosync since 3.1.
    private static final long TOKEN_MILLIS = 3_000;
    private static final long COEFFICIENT_MILLIS = 650;

    /** What {@code pvecm create} sets. */
    private static final long PROXMOX_COEFFICIENT_MILLIS = 125;

    public static NodeLoss of(byte[] conf) throws CorosyncException {
        Section file = Section.read(conf);
        int nodes =
                file.all(CorosyncConf.NODE_LIST).stream()
                        .mapToInt(list -> list.all(CorosyncConf.NODE).size())
                        .sum();
        List<Section> totem = file.all("totem");
        long token = Section.last(totem, "token").number();
        Setting coefficient = Section.last(totem, "token_coefficient");
        long perNode = coefficient.isNumber() ? coefficient.number() : COEFFICIENT_MILLIS;
        long consensus = Section.last(totem, "consensus").number();
        long blocked = pauseMillis(nodes, token, perNode, consensus);
        return new NodeLoss(blocked, blocked < RISK_MILLIS ? "" : risk(blocked, nodes));
    }

    /** A token or consensus of 0 stands for Corosync's default. */
    private static long pauseMillis(int nodes, long token, long perNode, long consensus) {
        long timeout = (token == 0 ? TOKEN_MILLIS : token) + Math.max(0, nodes - 2) * perNode;
        return timeout + (consensus == 0 ? timeout * 12 / 10 : consensus);
    }

    private static String risk(long blockedMillis, int nodes) {
        long advised = PROXMOX_COEFFICIENT_MILLIS;
        while (pauseMillis(nodes, 0, advised, 0) >= RISK_MILLIS) {
            advised /= 2; // leaves room for further nodes
        }
        return String.format(
                Locale.ROOT,
                "the loss of a node blocks all changes for %.1f s, and after %d s HA reboots all nodes:"
                        + " set 'token_coefficient: %d' in section 'totem' of corosync.conf, remove"
                        + " 'token' and 'consensus' there, and raise config_version",
                blockedMillis / 1e3,
                WATCHDOG_MILLIS / 1_000,
                advised);
    }
}
