package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.objects.KeyedItems;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** Takes back the change of one setting, and keeps what later changes did to its other items. */
final class SettingReversal {
    private SettingReversal() {}

    /** The value without the change; empty if the setting is not set then. */
    static Optional<String> of(ObjectKey key, SettingChange change, Optional<String> present)
            throws ConflictException {
        if (present.equals(change.after()) || present.equals(change.before())) {
            return change.before();
        } else if (change.form() != ValueForm.LINES) {
            return ofKeyedItems(key, change, present);
        }
        // Proxmox puts each new rule of a firewall at its top.
        List<String> lines =
                ofLines(change, present, key.kind().isFirewall())
                        .orElseThrow(() -> ConflictException.ofSetting(key, change.name()));
        return lines.isEmpty() ? Optional.empty() : Optional.of(ValueForm.LINES.join(lines));
    }

    /** The lines of a value without the change; see {@link SequenceMerge#of}. */
    static Optional<List<String>> ofLines(
            SettingChange change, Optional<String> present, boolean isLaterOnTop) {
        return SequenceMerge.of(
                ValueForm.LINES.itemsOf(change.before()),
                ValueForm.LINES.itemsOf(change.after()),
                ValueForm.LINES.itemsOf(present),
                isLaterOnTop);
    }

    private static Optional<String> ofKeyedItems(
            ObjectKey key, SettingChange change, Optional<String> present)
            throws ConflictException {
        KeyedItems form = new KeyedItems(key.kind(), change.name());
        List<Map<String, String>> versions =
                Stream.of(change.before(), change.after(), present)
                        .flatMap(value -> form.of(value).stream())
                        .toList();
        if (versions.size() < 3 || isOfSeveralDevices(form, versions)) {
            throw ConflictException.ofSetting(key, change.name());
        }
        KeyedMerge merge = KeyedMerge.of(versions.get(0), versions.get(1), versions.get(2));
        // A missing list of nodes means "all", and not "none".
        boolean changesMeaning =
                change.name().equals("nodes")
                        && (merge.items().isEmpty() || versions.contains(Map.of()));
        boolean losesLastItem =
                KnownSettings.of(key.kind(), change.name()).is(Trait.NEVER_EMPTY)
                        && merge.items().isEmpty()
                        && change.before().isPresent();
        if (changesMeaning || losesLastItem || !merge.conflicts().isEmpty()) {
            throw ConflictException.ofSetting(key, change.name());
        }
        return form.join(merge.items());
    }

    /** The options of one volume or host device say nothing about another one in its slot. */
    private static boolean isOfSeveralDevices(KeyedItems form, List<Map<String, String>> versions) {
        return form.device().filter(device -> !device.equals(Device.NET)).isPresent()
                && versions.stream().map(items -> items.get(KeyedItems.DEFAULT)).distinct().count()
                        > 1;
    }
}
