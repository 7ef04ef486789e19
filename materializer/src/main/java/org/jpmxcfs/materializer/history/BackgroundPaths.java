package org.jpmxcfs.materializer.history;

import java.util.regex.Pattern;
import org.jpmxcfs.log.model.CredentialFile;

/**
 * Paths of the tree that hold no configuration: the known state of Proxmox, and what editors leave
 * beside a file. The only list of them.
 */
public final class BackgroundPaths {
    private static final Pattern EPHEMERAL =
            path("priv/lock/.+|nodes/[^/]+/lrm_status|ha/(manager_status|crm_commands)");

    private static final Pattern OF_SERVICES =
            path(
                    "priv/(lock|jpmxcfs(/.*)?|authkey\\.key)|authkey\\.pub(\\.old)?"
                            + "|sdn/(\\.lock|(pve-ipam-state|mac-cache)\\.json)"
                            + "|cluster-id|virtual-guest/used-guest-ids");

    private static final Pattern GENERATED =
            path(
                    "pve-root-ca\\.pem|pve-www\\.key"
                            + "|priv/(pve-root-ca\\.(key|srl)|authorized_keys|known_hosts)"
                            + "|nodes/[^/]+/(pve-ssl\\.(key|pem)|ssh_known_hosts)");

    /** Records of what was applied or handed out, which the history shows. */
    private static final Pattern RECORDS = path("sdn/\\.running-config|priv/(ipam|macs)\\.db");

    /**
     * The names of swap files, backups and locks of vim, nano, emacs and others; and the name that
     * pmxcfs gives a file which is replaced or removed while it is open.
     */
    private static final Pattern OF_EDITORS =
            path("\\..+\\.sw[a-px]|4913|.+~|\\.?#.+|\\.fuse_hidden[0-9a-f]{16}");

    private BackgroundPaths() {}

    /**
     * Whether a path is a lock, or a file that an HA service rewrites in each round. Their last
     * half minute is of no use after a crash.
     */
    public static boolean isEphemeral(String path) {
        return EPHEMERAL.matcher(AtomicWrites.targetOf(path)).matches();
    }

    /**
     * Whether services write a file by themselves: a lock, a state, or a key that they renew. A
     * {@linkplain CredentialFile credential} is issued by a person.
     */
    public static boolean isOfServices(String path) {
        String target = AtomicWrites.targetOf(path);
        return isEphemeral(path)
                || (OF_SERVICES.matcher(target).matches() && CredentialFile.at(target).isEmpty());
    }

    /** Whether a file is a key or a certificate that Proxmox generates and renews. */
    public static boolean isGenerated(String path) {
        return GENERATED.matcher(path).matches();
    }

    /** Whether a file is known to be state: an old version would contradict the present. */
    public static boolean isState(String path) {
        return isOfServices(path) || isGenerated(path) || RECORDS.matcher(path).matches();
    }

    /** Whether the history hides a file: it is of a service, or an editor has left it. */
    public static boolean isAny(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return isOfServices(path) || OF_EDITORS.matcher(name).matches();
    }

    /** Whether a program needs a file only while it saves or edits another one. */
    public static boolean isTemporary(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return AtomicWrites.isTemporary(path)
                || (OF_EDITORS.matcher(name).matches() && !name.endsWith("~"));
    }

    // Names may contain any byte, also a line feed.
    private static Pattern path(String form) {
        return Pattern.compile(form, Pattern.DOTALL);
    }
}
