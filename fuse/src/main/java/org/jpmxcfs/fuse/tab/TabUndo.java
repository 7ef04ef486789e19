package org.jpmxcfs.fuse.tab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.reversal.Disk;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.reversal.GuestUpdate;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The plan to undo a change of a guest. The browser sends its requests to Proxmox, which checks the
 * user's privileges for each.
 *
 * @param route of the guest in Proxmox's API
 * @param digest of the configuration that the plan was made for
 * @param settings what the requests change
 * @param requests the parameters for the guest's route {@code config}, in the order to send them
 * @param forRoot the settings that only the command can set back
 * @param command undoes the whole change in a root shell on the node {@code source}
 * @param notes sentences about what does not come back
 */
public record TabUndo(
        String source,
        String route,
        String digest,
        List<Setting> settings,
        List<Map<String, String>> requests,
        List<Setting> forRoot,
        String command,
        List<String> notes) {

    /** A refusal of one of these can leave the rest of its request behind as pending changes. */
    private static final Pattern DEVICE =
            Pattern.compile(
                    "(dev|efidisk|hostpci|ide|mp|net|parallel|rng|sata|scsi|serial|tpmstate|usb"
                            + "|virtio|virtiofs)\\d+|rootfs");

    /** Lines of a configuration that Proxmox accepts from root@pam only. */
    private static final Pattern OF_ROOT =
            Pattern.compile(
                    """
                    (args|hookscript|parallel\\d+|dev\\d+):.*
                    | serial\\d+:(?!socket$).*
                    | hostpci\\d+:(?!.*\\bmapping=).*
                    | usb\\d+:(?!.*\\b(mapping=|spice)).*
                    | (mp|ide|sata|scsi|virtio)\\d+:/.*""",
                    Pattern.COMMENTS | Pattern.DOTALL);

    private static final List<String> LISTS = List.of("revert", GuestSettings.DELETE);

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
                                && AllowList.isListed(kind, change.name())
                                && (user.isRoot() || !needsRoot(change));
                (isSent ? settings : forRoot)
                        .add(TabRows.setting("", AllowList.masked(kind, change)));
            }
            List<String> names = settings.stream().map(Setting::name).toList();
            return new Parts(settings, requestsFor(names, update.parameters()), forRoot);
        }
    }

    static String routeOf(GuestPath guest) {
        return "/nodes/%s/%s/%d".formatted(guest.node(), guest.type().label(), guest.id());
    }

    private static boolean needsRoot(SettingChange change) {
        return Stream.concat(change.before().stream(), change.after().stream())
                .anyMatch(value -> OF_ROOT.matcher(change.name() + ':' + value).matches());
    }

    /**
     * A request for each device, and one for all other settings. Devices are removed first, which
     * frees their volumes; the others come last, since the boot order names devices.
     */
    private static List<Map<String, String>> requestsFor(
            List<String> names, Map<String, String> parameters) {
        List<Map<String, String>> requests = new ArrayList<>();
        Map<String, String> others = new TreeMap<>();
        for (String name : names) {
            boolean isDevice = DEVICE.matcher(name).matches();
            Map<String, String> request = isDevice ? new TreeMap<>() : others;
            if (parameters.containsKey(name)) {
                request.put(name, parameters.get(name));
            }
            for (String list : LISTS) {
                if (List.of(parameters.getOrDefault(list, "").split(",", -1)).contains(name)) {
                    request.merge(list, name, (first, next) -> first + "," + next);
                }
            }
            if (isDevice) {
                requests.add(request.containsKey(name) ? requests.size() : 0, request);
            }
        }
        if (!others.isEmpty()) {
            requests.add(others);
        }
        return requests;
    }
}
