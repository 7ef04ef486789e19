package org.jpmxcfs.fuse.backup;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/** The parts of an archive; each can be restored alone. */
public enum Part {
    /** The files of {@code /etc/pve}, or the membership by which a node gets them. */
    TREE(false),
    COROSYNC(false, "etc/corosync"),
    NAME(false, "etc/hostname", "etc/hosts"),
    /** Host keys, which the other nodes know. */
    SSH(false, "etc/ssh/ssh_host_*"),
    SETTINGS(false, "etc/default/jpmxcfs"),
    /** Further files that the administrator named. */
    INCLUDED(false),
    /** With the links that give the network cards the names in {@code interfaces}. */
    NETWORK(
            true,
            "etc/network/interfaces",
            "etc/network/interfaces.d",
            "etc/resolv.conf",
            "etc/systemd/network/*.link",
            "usr/local/lib/systemd/network/*.link"),
    /** Proxmox mounts the disk of a directory storage by a unit. */
    MOUNTS(true, "etc/fstab", "etc/systemd/system/*.mount"),
    /** Users and settings of the machine, which is much like the former one if these fit. */
    MACHINE(
            true,
            "etc/passwd",
            "etc/shadow",
            "etc/group",
            "etc/gshadow",
            "etc/subuid",
            "etc/subgid",
            "etc/crontab",
            "etc/cron.*",
            "var/spool/cron/crontabs",
            "etc/vzdump.conf",
            "etc/iscsi/initiatorname.iscsi",
            "etc/iscsi/iscsid.conf",
            "etc/multipath*",
            "etc/nvme",
            "etc/modules",
            "etc/modules-load.d",
            "etc/modprobe.d",
            "etc/sysctl.{conf,d}",
            "etc/default/grub{,.d}",
            "etc/kernel/cmdline");

    private final boolean isOnRequest;
    private final List<String> places;

    Part(boolean isOnRequest, String... places) {
        this.isOnRequest = isOnRequest;
        this.places = List.of(places);
    }

    /** Whether it is restored only on request: on another machine it may do harm. */
    public boolean isOnRequest() {
        return isOnRequest;
    }

    /** Its files, as globs from the machine's root; a directory stands for all files below it. */
    List<String> places() {
        return places;
    }

    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
