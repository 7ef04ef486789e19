package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.RunningGuests;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The present tree, into which the past is written back.
 *
 * @param api Proxmox's API, through which guests are changed; empty to write their files directly
 * @param release the Proxmox VE that reads the tree; empty if there is none
 * @param bypassesApi whether there is an API, and the user has chosen not to use it
 */
public record RestorationTarget(
        SharedFiles files,
        Optional<ProxmoxApi> api,
        Optional<ProxmoxRelease> release,
        boolean bypassesApi) {
    /** A tree on this machine. */
    public RestorationTarget(SharedFiles files, Optional<ProxmoxApi> api) {
        this(files, api, ProxmoxRelease.installed(), false);
    }

    /** A tree without Proxmox's tools. */
    public static RestorationTarget of(SharedFiles files) {
        return new RestorationTarget(files, Optional.empty());
    }

    /** Whether an apply of SDN moves the permissions of a VNet along to its new zone. */
    public boolean movesSdnAccess() {
        return release.map(ProxmoxRelease::managesSdnAccess).orElse(true);
    }

    /** Tells which volumes of a guest are known to be destroyed. */
    public Predicate<String> destroyedVolumes(GuestPath guest) {
        return volume -> api.filter(known -> known.isDestroyed(guest.node(), volume)).isPresent();
    }

    /**
     * Whether the file of a guest can simply return from where it was moved. Proxmox migrates no
     * guest to a directory that is no node, so an unknown program that did was another one.
     */
    public boolean mayMoveBack(GuestPath guest, ChangeOrigin mover) throws IOException {
        return switch (mover) {
            case OTHER -> !mayRun(guest);
            case UNKNOWN -> lacksNode(guest.node());
            case PROXMOX -> false;
        };
    }

    /** Whether the cluster is known to have no node of this name. */
    public boolean lacksNode(String node) {
        return api.filter(it -> it.lacksNode(node)).isPresent();
    }

    /** Whether the name of a node's directory may be that of a member of the cluster. */
    boolean mayBeMember(String node) throws IOException {
        return api.isPresent()
                ? !lacksNode(node)
                : RestorationPlan.memberNames(files.readIfFile(CorosyncConf.PATH)).contains(node);
    }

    /** Whether a guest may run on the node of its file. A directory that is no node runs none. */
    boolean mayRun(GuestPath guest) throws IOException {
        return mayBeMember(guest.node()) && api.flatMap(it -> it.isRunning(guest)).orElse(true);
    }

    /**
     * Whether a guest's file was only edited by hand, and the guest does not run with the result.
     * The reverse is then an edit of the file, too: the API would plug what was never unplugged.
     */
    public boolean isEditWithoutEffect(GuestPath guest, EditOrigins origins) {
        return origins.byHandSince()
                .filter(time -> api.filter(it -> it.runsSince(guest, time)).isEmpty())
                .isPresent();
    }

    /** Refuses a guest on which a task of Proxmox works, or has failed. */
    public static void requireUnlocked(GuestPath guest, byte[] content) throws RefusedException {
        Optional<String> lock = GuestDefinition.of(content).lock();
        if (lock.isPresent()) {
            throw new RefusedException(
                    "%s is locked (%s)".formatted(ObjectFile.keyOf(guest), lock.get()),
                    "try again when its task has ended");
        }
    }

    /** Refuses a guest that may run: without its configuration, nothing could manage it. */
    public void requireStopped(GuestPath guest) throws IOException {
        Optional<Boolean> isRunning =
                api.isPresent()
                        ? api.get().isRunning(guest)
                        : Optional.of(RunningGuests.on(Path.of("/")).contains(guest.id()));
        if (isRunning.isEmpty()) {
            throw new RefusedException(
                    "%s may be running: %s does not answer"
                            .formatted(ObjectFile.keyOf(guest), guest.node()),
                    "");
        } else if (isRunning.get()) {
            throw new RefusedException(
                    "%s is running on %s".formatted(ObjectFile.keyOf(guest), guest.node()),
                    "only a stopped guest can be removed or moved, or have a disk moved to another slot");
        }
    }
}
