package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * The present settings of a guest that the user may read, each with the change that set it.
 *
 * @param source the node whose history it is
 */
public record TabBlame(String source, List<Line> settings) {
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
        Subject subject = new Subject.OfGuest(guest);
        List<Line> lines = new ArrayList<>();
        for (Blame blame : view.blame(subject)) {
            boolean isInOwnFile = blame.key().kind().isGuest() || blame.key().kind().isFirewall();
            if (blame.isInternal()
                    || TabRows.isBookkeeping(blame.key(), blame.setting())
                    || !(isInOwnFile || allowed.mayRead(blame.key()))) {
                continue;
            }
            // A firewall or permission may be left over from an earlier guest with the same id.
            Optional<ChangeHead> head =
                    blame.setBy().filter(change -> change.number() >= guest.firstIndex());
            String value = Disclosure.TAB.of(blame.key().kind(), blame.setting(), blame.value());
            ValueForm form = ValueForm.of(blame.key().kind(), blame.setting());
            TabChanges.Setting shown =
                    TabRows.setting(
                            blame.key(),
                            new SettingChange(
                                    blame.setting(), form, Optional.empty(), Optional.of(value)),
                            false);
            lines.add(
                    new Line(
                            blame.label(subject),
                            TabRows.shortened(value),
                            head.map(ChangeHead::number).orElse(0L),
                            head.map(ChangeHead::label).orElse(""),
                            head.filter(change -> !Coverage.isUnexplained(change))
                                    .map(TabRows::seconds)
                                    .orElse(0L),
                            head.map(allowed::author).orElse(""),
                            blame.appliedBy().map(allowed::author).orElse(""),
                            label(blame.label(subject), shown),
                            Objects.requireNonNullElse(
                                    shown.shownAfter(), TabRows.shortened(value))));
        }
        return new TabBlame(source, lines);
    }

    /** Keeps the section before the name of a setting, as in {@code firewall rules}. */
    private static String label(String name, TabChanges.Setting setting) {
        return name.endsWith(setting.name())
                ? name.substring(0, name.length() - setting.name().length()) + setting.label()
                : name;
    }
}
