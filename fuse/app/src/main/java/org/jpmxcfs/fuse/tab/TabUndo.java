package org.jpmxcfs.fuse.tab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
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
        List<String> only) {

    /** Lines of a configuration that Proxmox accepts from root@pam only. */
    private static final Pattern OF_ROOT =
            Pattern.compile(
                    """
                    (args|hookscript|parallel\\d+|dev\\d+):.*
                    | serial\\d+:(?!socket$).*
                    | hostpci\\d+:(?!.*\\bmapping=).*
                    | usb\\d+:(?!.*\\b(mapping=|spice)).*""",
                    Pattern.COMMENTS | Pattern.DOTALL);

    /** The settings and requests of an update, divided by who may send them. */
    record Parts(
            List<Setting> settings, List<Map<String, String>> requests, List<Setting> forRoot) {
        static Parts of(GuestUpdate update, TabUser user) {
            ObjectKind kind = update.present().key().kind();
            List<Setting> settings = new ArrayList<>();
            List<Setting> forRoot = new ArrayList<>();
            for (SettingChange change : update.changes()) {
                if (Disk.isUnused(change.name())) {
                    continue; // Proxmox keeps that list itself
                }
                boolean isSent =
                        GuestUpdate.isForApi(change)
                                && !update.changesSlot()
                                && !update.exchangesDisk()
                                && Disclosure.TAB.shows(kind, change.name())
                                && (user.isRoot() || !needsRoot(change));
                (isSent ? settings : forRoot)
                        .add(
                                TabRows.setting(
                                        update.present().key(), Disclosure.TAB.of(kind, change)));
            }
            List<String> names = settings.stream().map(Setting::name).toList();
            return new Parts(
                    settings, update.parameters(change -> names.contains(change.name())), forRoot);
        }
    }

    private static boolean needsRoot(SettingChange change) {
        return Stream.concat(change.before().stream(), change.after().stream())
                .anyMatch(
                        value ->
                                OF_ROOT.matcher(change.name() + ':' + value).matches()
                                        || Disk.hostPath(change.name(), value).isPresent());
    }
}
