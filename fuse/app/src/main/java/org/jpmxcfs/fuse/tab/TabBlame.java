package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * The settings of a guest that the user may read, each with the change that set or removed it.
 *
 * @param source the node whose history it is
 * @param removed with their last values. A section or object that is gone has one line without a
 *     value.
 */
public record TabBlame(String source, List<Line> settings, List<Line> removed) {
    /**
     * A setting, or one line of it. The other fields are as in {@link TabChanges.Row}; they are 0
     * or empty if the value is older than the history or the guest.
     *
     * @param appliedBy the user who put a pending value into effect; empty for other values
     * @param label the name in Proxmox's web UI, as {@code shownValue} the value
     */
    public record Line(
            String name,
            String value,
            long number,
            String changeName,
            long time,
            String user,
            String appliedBy,
            String label,
            String shownValue) {}

    static TabBlame of(String source, HistoryView view, GuestLife guest, AllowList allowed)
            throws IOException {
        Subject.OfGuest subject = new Subject.OfGuest(guest);
        List<Line> present = new ArrayList<>();
        for (Blame blame : view.blame(subject)) {
            boolean isInOwnFile = blame.key().kind().isGuest() || blame.key().kind().isFirewall();
            if (isSetting(blame)
                    && (isInOwnFile || allowed.mayRead(blame.key(), view.lastIndex()))) {
                present.add(line(blame, subject, allowed));
            }
        }

        // A former value is shown only if the row of its removal shows it.
        List<Line> removed = new ArrayList<>();
        Map<Long, List<ObjectChange>> shownByChange = new HashMap<>();
        for (Blame blame : view.removed(subject, OptionalLong.empty())) {
            long number = blame.appliedBy().or(blame::setBy).map(ChangeHead::number).orElse(0L);
            if (!shownByChange.containsKey(number)) {
                shownByChange.put(number, shownOf(view.change(number), allowed));
            }
            if (isSetting(blame) && hasRemoval(shownByChange.get(number), blame)) {
                removed.add(line(blame, subject, allowed));
            }
        }
        return new TabBlame(source, present, removed);
    }

    private static boolean isSetting(Blame blame) {
        return !blame.isInternal() && !TabRows.isBookkeeping(blame.key(), blame.setting());
    }

    private static List<ObjectChange> shownOf(Optional<Change> change, AllowList allowed)
            throws IOException {
        return change.isEmpty()
                ? List.of()
                : allowed.objectsOf(change.get()).stream()
                        .flatMap(object -> object.sections().stream())
                        .toList();
    }

    private static boolean hasRemoval(List<ObjectChange> sections, Blame removed) {
        return sections.stream()
                .filter(section -> section.key().equals(removed.key()))
                .anyMatch(section ->
                        removed.isWhole()
                                || section.setting(removed.setting())
                                        .flatMap(SettingChange::before)
                                        .isPresent());
    }

    private static Line line(Blame blame, Subject.OfGuest subject, AllowList allowed) {
        // A firewall or permission may be left over from an earlier guest with the same id.
        Optional<ChangeHead> head =
                blame.setBy().filter(change -> change.number() >= subject.guest().firstIndex());
        String name = blame.label(subject).strip();
        String value = "";
        TabChanges.Setting shown = TabChanges.Setting.plain(name, null, null);
        if (blame.isUid()) {
            value = blame.value();
        } else if (!blame.isWhole()) {
            value = Disclosure.TAB.of(blame.key().kind(), blame.setting(), blame.value());
            ValueForm form = ValueForm.of(blame.key().kind(), blame.setting());
            shown =
                    TabRows.setting(
                            blame.key(),
                            new SettingChange(
                                    blame.setting(), form, Optional.empty(), Optional.of(value)),
                            false);
        }
        return new Line(
                name,
                TabRows.shortened(value),
                head.map(ChangeHead::number).orElse(0L),
                head.map(ChangeHead::label).orElse(""),
                head.filter(change -> !Coverage.isUnexplained(change))
                        .map(TabRows::seconds)
                        .orElse(0L),
                head.map(allowed::author).orElse(""),
                blame.appliedBy().map(allowed::author).orElse(""),
                blame.key().kind() == ObjectKind.PERMISSION ? shown.label() : label(name, shown),
                Objects.requireNonNullElse(shown.shownAfter(), TabRows.shortened(value)));
    }

    /** Keeps the section before the name of a setting, as in {@code firewall rules}. */
    private static String label(String name, TabChanges.Setting setting) {
        return name.endsWith(setting.name())
                ? name.substring(0, name.length() - setting.name().length()) + setting.label()
                : name;
    }
}
