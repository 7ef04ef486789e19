package org.jpmxcfs.fuse.proxmox.settings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of Proxmox VE, such as 9.3. */
public record ProxmoxRelease(int major, int minor) {
    /** CONTRIBUTING.md says how to follow a release. */
    static final ProxmoxRelease NEWEST_KNOWN = new ProxmoxRelease(9, 3);

    private static final Path MODULE = Path.of("/usr/share/perl5/PVE/pvecfg.pm");

    private static final Pattern RELEASE =
            Pattern.compile("sub release\\s*\\{\\s*return '(\\d{1,4})\\.(\\d{1,4})");

    /** The release on this machine; empty without Proxmox VE. */
    public static Optional<ProxmoxRelease> installed() {
        return read(MODULE);
    }

    /** A sentence if the installed Proxmox VE is newer than all that this program knows. */
    public static Optional<String> hint() {
        return hint(MODULE);
    }

    static Optional<String> hint(Path module) {
        return read(module)
                .filter(installed -> installed.isNewerThan(NEWEST_KNOWN))
                .map(installed ->
                        "Proxmox VE %s is newer than %s, the newest that this jpmxcfs knows: new settings are kept, but not checked"
                                .formatted(installed, NEWEST_KNOWN));
    }

    private static Optional<ProxmoxRelease> read(Path module) {
        try {
            Matcher found = RELEASE.matcher(Files.readString(module, StandardCharsets.ISO_8859_1));
            return found.find()
                    ? Optional.of(
                            new ProxmoxRelease(
                                    Integer.parseInt(found.group(1)),
                                    Integer.parseInt(found.group(2))))
                    : Optional.empty();
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }

    private boolean isNewerThan(ProxmoxRelease other) {
        return major > other.major || (major == other.major && minor > other.minor);
    }

    /**
     * Whether SDN has its rules of 9.3: an apply moves the permissions of a VNet to its new zone,
     * and {@code SDN.Allocate} is enough to read and edit permissions.
     */
    public boolean managesSdnAccess() {
        return !new ProxmoxRelease(9, 3).isNewerThan(this);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
