package org.jpmxcfs.fuse.proxmox.author;

import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;

/** Classifies the program that wrote an entry. */
public final class Programs {
    /** The daemon of a new member, while it brings the member's guests into the cluster. */
    public static final String ADOPTION = "jpmxcfs-adopt";

    private static final Set<String> PROXMOX_COMMANDS =
            Set.of(
                    "qm",
                    "pct",
                    "pvesh",
                    "pvesm",
                    "pvesr",
                    "pveum",
                    "pvecm",
                    "pvenode",
                    "ha-manager");

    private Programs() {}

    /** Whether one run of the program is one action. */
    public static boolean isCommand(Author by) {
        return PROXMOX_COMMANDS.contains(by.program()) || isThisProgram(by);
    }

    /** It also writes as {@code jpmxcfs-undo}, {@code jpmxcfs-web} and {@code token:NAME}. */
    public static boolean isThisProgram(Author by) {
        return by.program().startsWith("jpmxcfs") || by.program().startsWith("token:");
    }

    /** Whether it is Proxmox's API, a task, or a command that calls the API. */
    public static boolean isOfProxmox(Author by) {
        return by.isApiWorker() || by.isTask() || PROXMOX_COMMANDS.contains(by.program());
    }

    /** The same, or one of its services and other tools, including those of later releases. */
    public static boolean isAnyOfProxmox(Author by) {
        return isOfProxmox(by)
                || Stream.of("pve", "proxmox", "qm", "vzdump").anyMatch(by.program()::startsWith);
    }
}
