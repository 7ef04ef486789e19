package org.jpmxcfs.fuse.tab;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * The plan to undo a change of a guest. The browser sends its requests to Proxmox, which checks the
 * user's privileges for each.
 *
 * @param route of the guest in Proxmox's API
 * @param digest of the configuration that the plan was made for
 * @param settings what the requests change
 * @param requests the parameters for the guest's route {@code config}, in the order to send them
 * @param forRoot the settings that only the command can set back
 * @param command does the whole undo in a root shell on the node {@code source}
 * @param notes sentences about what does not come back
 * @param undone whether the change is set back already, if only as a pending change; there are no
 *     requests then
 * @param only the settings that were asked for; empty for the whole change
 * @param reason why the tab cannot set back those {@code forRoot}; empty if there are none
 */
public record TabUndo(
        String source,
        String route,
        String digest,
        List<Setting> settings,
        List<Map<String, String>> requests,
        List<Setting> forRoot,
        String command,
        List<String> notes,
        boolean undone,
        List<String> only,
        String reason) {

    /** The settings and requests of an update, divided by who may send them. */
    record Parts(
            List<Setting> settings,
            List<Map<String, String>> requests,
            List<Setting> forRoot,
            String reason) {
        static Parts of(GuestUpdate update, TabUser user) {
            ObjectKind kind = update.present().key().kind();
            List<Setting> settings = new ArrayList<>();
            List<Setting> forRoot = new ArrayList<>();
            Set<String> reasons = new LinkedHashSet<>();
            for (SettingChange change : update.changes()) {
                if (Disk.isUnused(change.name())) {
                    continue; // Proxmox keeps that list itself
                }
                Optional<String> obstacle = obstacle(update, change, user);
                obstacle.ifPresent(reasons::add);
                (obstacle.isEmpty() ? settings : forRoot)
                        .add(
                                TabRows.setting(
                                        update.present().key(),
                                        Disclosure.TAB.of(kind, change),
                                        true));
            }
            List<String> names = settings.stream().map(Setting::name).toList();
            return new Parts(
                    settings,
                    update.parameters(change -> names.contains(change.name())),
                    forRoot,
                    String.join("; ", reasons));
        }
    }

    /** Why a user cannot send a setting. */
    private static Optional<String> obstacle(
            GuestUpdate update, SettingChange change, TabUser user) {
        ObjectKind kind = update.present().key().kind();
        String name = change.name();
        if (update.changesSlot()) {
            return Optional.of("the undo would move a volume to another disk slot");
        } else if (update.exchangesDisk()) {
            return Optional.of("the undo would replace one volume with another");
        } else if (!GuestUpdate.isForApi(change) || !Disclosure.TAB.shows(kind, name)) {
            return Optional.of(
                    Disclosure.TAB.of(kind, change).equals(change)
                            ? "Proxmox's API cannot set " + name
                            : UndoObstacle.ofMasked(kind, name));
        }
        SettingRow row = KnownSettings.of(kind, name);
        boolean needsRoot =
                Stream.concat(change.before().stream(), change.after().stream())
                        .anyMatch(it -> row.needsRoot(it) || Disk.hostPath(name, it).isPresent());
        return Optional.of("Proxmox allows only root@pam to set %s".formatted(name))
                .filter(_ -> needsRoot && !user.isRoot());
    }
}
