package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * Names what keeps the tab from undoing a whole change. The words come only from what the user's
 * rows show, so they are the same whatever a hidden part is.
 */
record UndoObstacle(TabUser user, AllowList allowed, HistoryView view) {
    /** The first obstacle; empty if the change is only of visible settings, and of no guest. */
    Optional<String> of(Change change) throws IOException {
        if (change.head().takeover().isPresent()) {
            return Optional.of(
                    "it is the difference that a gap has left, which may mix several changes");
        } else if (allowed.showsAllOf(change)
                && change.files().stream().noneMatch(ChangedFile::isOfGuest)) {
            return Optional.empty();
        }
        List<ChangedObject> guestsFirst =
                allowed.objectsOf(change).stream()
                        .filter(object -> !object.isRoutine() || object.file().isOfGuest())
                        .sorted(Comparator.comparing(object -> !object.file().isOfGuest()))
                        .toList();
        for (ChangedObject object : guestsFirst) {
            Optional<String> obstacle = ofObject(change.head(), object);
            if (obstacle.isPresent()) {
                return obstacle;
            }
        }
        return Optional.of(
                user.auditsEverything() && user.readsLog()
                        ? "it also changed something that the tab does not show"
                        : "it also changed something that you have no permission to see");
    }

    private Optional<String> ofObject(ChangeHead head, ChangedObject object) throws IOException {
        String title = InterfaceWords.title(object);
        if (TabRows.isUnreadable(view, head, object)) {
            return Optional.of("the content of %s is redacted or unreadable".formatted(title));
        } else if (object.file().isOfGuest()) {
            return Optional.of(ofGuest(object, title));
        } else if (object.has(Event.PasswordChanged.class)) {
            return Optional.of("it changed the password of " + title);
        } else if (object.has(Event.SecretChanged.class)) {
            return Optional.of("it changed a key or secret (%s)".formatted(title));
        } else if (object.has(Event.HaRequested.class)) {
            return Optional.of("it is a request to HA");
        } else if (object.has(Event.SdnApplied.class)) {
            return Optional.of("it applied the SDN configuration");
        } else if (object.sections().isEmpty()) {
            return Optional.of(
                    "it changed %s, but no setting that the tab can read".formatted(title));
        }
        return object.sections().stream().flatMap(it -> maskedValueIn(it).stream()).findFirst();
    }

    private String ofGuest(ChangedObject guest, String title) throws IOException {
        if (guest.mayHave(Event.Destroyed.class)) {
            return "it destroyed %s, and the tab cannot restore a guest".formatted(title);
        } else if (guest.has(Event.MovedAside.class)) {
            return "it moved the configuration of %s aside".formatted(title);
        } else if (view.guests().of(guest.file().guest().orElseThrow()).isDestroyed()) {
            return title + " was destroyed later";
        } else if (guest.has(Event.SnapshotTaken.class) || guest.has(Event.SnapshotDeleted.class)) {
            return "it changed the snapshots of " + title;
        }
        String action = TabRows.actionOf(guest);
        return action.equals(TabRows.CHANGED)
                ? "it changed %s, which has to be undone separately".formatted(title)
                : "%s was %s, which is not an edit of settings".formatted(title, action);
    }

    /** Names the first setting of a visible object whose value the browser may not get. */
    static Optional<String> maskedValueIn(ObjectChange object) {
        return object.settings().stream()
                .filter(it ->
                        !AllowList.showsValues(
                                new ObjectChange(object.key(), object.effect(), List.of(it))))
                .findFirst()
                .map(it -> ofMasked(object.key().kind(), it.name()));
    }

    /** Why the value of a setting is masked, wholly or in part. */
    static String ofMasked(ObjectKind kind, String setting) {
        return Disclosure.TAB.shows(kind, setting) || KnownSettings.of(kind, setting).hasSecret()
                ? "the setting %s holds a secret".formatted(setting)
                : "the setting %s is unknown to the tab".formatted(setting);
    }
}
