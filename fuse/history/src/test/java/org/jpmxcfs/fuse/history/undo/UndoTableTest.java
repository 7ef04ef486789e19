package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.HaRequest;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.junit.jupiter.api.Test;

/** Compares the table of the manual with that of the code. */
class UndoTableTest {
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| (?!event |-)([^|]+) \\| ([^|]+) \\| (.+) \\|$");
    private static final Pattern COMMAND = Pattern.compile("'(qm|pct|pve[a-z]+|jpmxcfs) ");
    private static final ObjectKey GUEST = new ObjectKey(ObjectKind.VM, "103");
    private static final Disk DISK = new Disk("scsi0", "nas:vm-103-disk-0", "nas:vm-103-disk-0");
    private static final SettingChange SETTING = setting("cores", "2");
    private static final ObjectChange SECTION = section(SETTING);

    /** One event of each kind. */
    private static final List<Event> EVENTS =
            List.of(
                    new Event.Edited(SECTION),
                    new Event.Created(Optional.empty()),
                    new Event.Removed(),
                    new Event.SectionCreated(SECTION),
                    new Event.SectionRemoved(SECTION),
                    new Event.Renamed("alias", "a", "b"),
                    new Event.CleanedUp(SECTION, Optional.empty(), Optional.empty()),
                    new Event.Lookalike(new Event.Destroyed()),
                    new Event.UidChanged(Optional.of("a"), Optional.empty()),
                    new Event.GuestCreated(Optional.empty()),
                    new Event.Cloned("100", Optional.empty()),
                    new Event.Restored(false, Optional.empty()),
                    new Event.Destroyed(),
                    new Event.DestructionBegun(),
                    new Event.MovedAside("saved"),
                    new Event.Migrated("a", "b"),
                    new Event.SnapshotTaken("s1"),
                    new Event.SnapshotDeleted("s1"),
                    new Event.RolledBack(Optional.empty()),
                    new Event.MadeTemplate(),
                    new Event.PendingSet(SETTING),
                    new Event.PendingReverted(SETTING),
                    new Event.PendingApplied(List.of(SETTING)),
                    new Event.CloudInitRegenerated(),
                    new Event.Bookkeeping(section(setting("lock", "backup"))),
                    new Event.DiskAdded(DISK),
                    new Event.DiskAttached(DISK),
                    new Event.DiskDetached(DISK),
                    new Event.DiskResized(DISK, DISK),
                    new Event.DiskMoved(DISK, DISK, true),
                    new Event.DiskReplaced(DISK, DISK),
                    new Event.DiskReassigned(GUEST, DISK, GUEST, DISK),
                    new Event.DiskDestroyed(DISK),
                    new Event.DiskRemoved(DISK),
                    new Event.PasswordChanged(Effect.CHANGED),
                    new Event.SecretChanged("secret", Effect.REMOVED),
                    new Event.SdnApplied(),
                    new Event.PasswordRehashed(),
                    new Event.HaRequested(HaRequest.of("arm-ha")),
                    new Event.NodeJoined(),
                    new Event.NodeLeft(),
                    new Event.FileChanged(Effect.CHANGED),
                    new Event.FileMoved("old"),
                    new Event.Unchanged());

    @Test
    void shouldHaveASampleOfEachKindOfEvent() {
        assertEquals(
                Set.of(Event.class.getPermittedSubclasses()),
                EVENTS.stream().map(Event::getClass).collect(Collectors.toSet()));
    }

    @Test
    void shouldTreatEachEventAsTheManualSays() throws IOException {
        Map<String, Verdict> verdicts = verdicts();
        Map<String, String> treatments = new TreeMap<>();
        String page = Files.readString(Path.of("../../docs/undo.md"));
        ROW.matcher(page.substring(page.indexOf("## What is reversed")))
                .results()
                .forEach(row -> {
                    for (String event : row.group(1).split(", ", -1)) {
                        treatments.put(event, row.group(2));
                    }
                });

        assertEquals(new TreeSet<>(verdicts.keySet()), treatments.keySet());
        verdicts.forEach((event, verdict) -> {
            assertEquals(treatments.get(event), words(verdict.treatment().name()), event);
            assertFalse(COMMAND.matcher(verdict.remedy()).find(), event + ": " + verdict);
        });
    }

    /** By the names that the manual gives the events. */
    private static Map<String, Verdict> verdicts() {
        Map<String, Verdict> verdicts = new HashMap<>();
        for (Event event : EVENTS) {
            String name = event.getClass().getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "_");
            verdicts.put(words(name), verdict(event, "notes.txt"));
        }
        Event change = new Event.FileChanged(Effect.CHANGED);
        ObjectChange secret = section(setting("cipassword", SecretSettings.MASK));
        verdicts.put(
                "restored (over a guest)", verdict(new Event.Restored(true, Optional.empty()), ""));
        verdicts.put("edited (a secret)", verdict(new Event.Edited(secret), ""));
        verdicts.put("removed (with a secret)", verdict(new Event.Removed(), "", secret));
        verdicts.put("destroyed (with a secret)", verdict(new Event.Destroyed(), "", secret));
        verdicts.put("file changed (of secrets)", verdict(change, "priv/tfa.cfg"));
        verdicts.put("file changed (runtime state)", verdict(change, "sdn/pve-ipam-state.json"));
        return verdicts;
    }

    private static Verdict verdict(Event event, String path, ObjectChange... sections) {
        Optional<String> at = Optional.of(path);
        ChangedFile file = new ChangedFile(at, at, 1, 2, false, Optional.empty(), List.of(), true);
        ChangedObject object =
                new ChangedObject(GUEST, file, List.of(sections), List.of(event), List.of(), false);
        ChangeHead head =
                new ChangeHead(
                        2,
                        Optional.empty(),
                        2,
                        0,
                        1,
                        "a",
                        Author.UNKNOWN,
                        ChangeOrigin.OTHER,
                        Optional.empty(),
                        Optional.empty(),
                        "");
        return new UndoTable(head, object, false, BackgroundPaths.isState(path)).verdictOn(event);
    }

    private static String words(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static SettingChange setting(String name, String value) {
        return new SettingChange(name, ValueForm.TEXT, Optional.of(value), Optional.of(value));
    }

    private static ObjectChange section(SettingChange setting) {
        return new ObjectChange(GUEST, Effect.CHANGED, List.of(setting));
    }
}
