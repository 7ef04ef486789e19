package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.view.FactRecorder.Cause;
import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Follows the lives of guests: the only definition of "the same guest".
 *
 * <ul>
 *   <li>Among the guests that have had an id, the uid decides. The other rules apply without one.
 *       An edit of the file may replace the uid.
 *   <li>A recorded deletion ends a life, whatever guest Proxmox creates next with that id.
 *   <li>An ended life continues if a configuration that it once had comes back: written by hand, by
 *       this program or a state transfer, or by anybody if no deletion was recorded.
 *   <li>A state transfer is a gap in the history. Only there, other UUIDs or MAC addresses show
 *       that the guest was replaced.
 * </ul>
 */
final class GuestRecorder {
    /**
     * A life of a guest, by its id in the view, with its newest path, name and uid.
     *
     * @param uid empty if it has none
     * @param formerUid present if the step has changed the uid, unless that is the first one
     */
    record Life(long id, String path, String name, String uid, Optional<String> formerUid) {
        static final Life NONE = new Life(0, "", "", "", Optional.empty());
    }

    /**
     * A life that has ended.
     *
     * @param change the number of the change that ended it; 0 if that is not retained
     * @param movedAwayMillis when its file was renamed; 0 if it was not
     */
    private record Ended(Life life, long change, boolean isDestroyed, long movedAwayMillis) {}

    private final DerivedDatabase database;
    private final FactRecorder facts;
    private GuestDefinition lastDefinition = new GuestDefinition(""); // a step asks several times

    GuestRecorder(DerivedDatabase database, FactRecorder facts) {
        this.database = database;
        this.facts = facts;
    }

    /**
     * Records the files of one guest in one step. If it was moved, one has it before and the other
     * after. A second file with the same id is no guest, and gets no life.
     *
     * @return the lives by path
     */
    Map<String, Life> record(ObjectKey key, List<FileStep> files, Cause cause) throws IOException {
        Optional<Life> living = living(key);
        Optional<FileStep> from =
                living.flatMap(life ->
                        files.stream().filter(file -> file.path().equals(life.path())).findFirst());
        Optional<FileStep> to =
                Stream.concat(from.stream(), files.stream())
                        .filter(file -> file.after().state() == PathState.FILE)
                        .findFirst();
        if (from.isEmpty() && (living.isPresent() || to.isEmpty())) {
            return Map.of();
        }
        Map<String, Life> lives = new HashMap<>();
        if (from.isPresent()
                && to.isPresent()
                && isPlaceholder(living.get(), key, to.get(), cause)) {
            Life life = replacePlaceholder(living.get(), key, to.get(), cause);
            files.forEach(file -> lives.put(file.path(), life));
            return Map.copyOf(lives);
        }
        if (from.isPresent()
                && to.isPresent()
                && !isReplaced(living.get(), key, from.get(), to.get(), cause)) {
            Life life = update(living.get(), key, from.get(), to.get(), cause);
            lives.put(from.get().path(), life);
            lives.put(to.get().path(), life);
            return Map.copyOf(lives);
        }
        if (from.isPresent()) {
            end(living.get(), key, from.get(), cause);
            lives.put(from.get().path(), living.get());
        }
        if (to.isPresent()) {
            boolean hasUnknownStart =
                    from.isEmpty() && cause.isTransfer() && to.get().before().state().exists();
            Cause start = hasUnknownStart ? cause.withoutChange() : cause;
            lives.put(to.get().path(), begin(key, to.get(), start));
        }
        return Map.copyOf(lives);
    }

    /** The guest with an id that exists, or that the same change has destroyed. */
    Optional<Life> withId(long id, Cause cause) throws IOException {
        return database.first(
                """
                SELECT id, path, guest_name, uid FROM objects
                WHERE name = ? AND kind IN ('vm', 'ct') AND until >= ? ORDER BY until DESC\
                """,
                GuestRecorder::life,
                Long.toString(id),
                cause.change().map(change -> change.id).orElse(OPEN));
    }

    private Optional<Life> living(ObjectKey key) throws IOException {
        return database.first(
                "SELECT id, path, guest_name, uid FROM objects WHERE name = ? AND kind = ? AND until = ?",
                GuestRecorder::life,
                key.name(),
                key.kind().label(),
                OPEN);
    }

    private static Life life(DerivedDatabase.Row row) throws IOException {
        return new Life(row.number(1), row.text(2), row.text(3), row.text(4), Optional.empty());
    }

    // --- which life a configuration belongs to --------------------------------------------------

    private boolean isReplaced(Life life, ObjectKey key, FileStep from, FileStep to, Cause cause)
            throws IOException {
        Optional<String> uid = definition(to.after()).uid();
        if (uid.isPresent() && !life.uid().isEmpty()) {
            // Outside a gap, another uid is an edit, unless it is that of an earlier guest.
            return !uid.get().equals(life.uid())
                    && !new GuestIdentity(definition(from.before())).isProvisional()
                    && (cause.isTransfer() || withUidOf(to.after(), ended(key)).isPresent());
        }
        return cause.isTransfer()
                && definition(from.before()).isAnotherThan(definition(to.after()))
                && !hasHad(life, key, to.after());
    }

    /**
     * Whether a guest that this change has created turns out to be an earlier one. A restore adopts
     * the uid of its backup at its end, and a copy begins with an empty file.
     */
    private boolean isPlaceholder(Life life, ObjectKey key, FileStep to, Cause cause)
            throws IOException {
        return cause.change().isPresent()
                && database.number(
                                "SELECT s.change FROM objects o JOIN steps s ON s.entry = o.since WHERE o.id = ?",
                                life.id())
                        == cause.change().get().id
                && (isByHand(cause.change().get())
                                ? continuedBy(key, to.after(), cause.change().get())
                                : withUidOf(to.after(), ended(key)))
                        .isPresent();
    }

    private static boolean isByHand(OpenChange change) {
        return SaveTrace.originOf(change.by, change.traces) == ChangeOrigin.OTHER;
    }

    private Optional<Life> withUidOf(Version version, List<Ended> ended) {
        Optional<String> uid = definition(version).uid();
        return ended.stream()
                .map(Ended::life)
                .filter(life -> uid.equals(Optional.of(life.uid())))
                .findFirst();
    }

    private GuestDefinition definition(Version version) {
        byte[] content = version.file().flatMap(ObjectFile::content).orElse(new byte[0]);
        if (!lastDefinition.text().equals(Names.ofBytes(content))) {
            lastDefinition = GuestDefinition.of(content);
        }
        return lastDefinition;
    }

    /**
     * The ended life that a new file continues; of several, that which an undo names, else the
     * last.
     */
    private Optional<Life> continuedBy(ObjectKey key, Version created, OpenChange change)
            throws IOException {
        List<Ended> ended = ended(key);
        Optional<Life> identified = withUidOf(created, ended);
        if (identified.isPresent()) {
            return identified;
        }
        // An editor has just renamed the file, in order to create it again.
        if (!ended.isEmpty()
                && ended.getFirst().movedAwayMillis() != 0
                && Math.abs(change.seconds * 1_000 - ended.getFirst().movedAwayMillis())
                        <= HistoryView.PAUSE_SECONDS_MAX * 1_000) {
            return Optional.of(ended.getFirst().life());
        }
        if (definition(created).uid().isPresent()) {
            ended = ended.stream().filter(one -> one.life().uid().isEmpty()).toList();
        }
        Optional<UndoRange> undo = UndoRange.of(change.by);
        boolean bringsBack =
                undo.isPresent() || change.isTransfer || Programs.isThisProgram(change.by);
        boolean isNamed =
                created.objects()
                        .map(all -> all.get(key))
                        .flatMap(ConfigObject::guestName)
                        .isPresent();
        Optional<Life> found = Optional.empty();
        for (Ended one : ended) {
            boolean isPreferred =
                    found.isEmpty()
                            || undo.filter(range -> range.contains(one.change())).isPresent();
            // A script that writes a new guest line by line may begin with lines of the old one.
            boolean isCopy = isByHand(change) && (isNamed || one.life().name().isEmpty());
            if (isPreferred
                    && (bringsBack || isCopy || !one.isDestroyed())
                    && hasHad(one.life(), key, created)) {
                found = Optional.of(one.life());
            }
        }
        return found;
    }

    /** The ended lives with an id, the last one first. */
    private List<Ended> ended(ObjectKey key) throws IOException {
        return database.list(
                """
                SELECT o.id, o.path, o.guest_name, o.uid, c.number, o.is_destroyed, o.moved_away_millis
                FROM objects o LEFT JOIN steps s ON s.entry = o.until
                LEFT JOIN change_log c ON c.id = s.change
                WHERE o.name = ? AND o.kind = ? AND o.until != ? ORDER BY o.until DESC\
                """,
                row -> new Ended(life(row), row.number(5), row.flag(6), row.number(7)),
                key.name(),
                key.kind().label(),
                OPEN);
    }

    /**
     * Whether a life has had each setting of a configuration at some time. An undo may leave out
     * destroyed disks, and adapts the boot order and the unused disks to that.
     */
    private boolean hasHad(Life life, ObjectKey key, Version version) throws IOException {
        Map<String, String> settings =
                new LinkedHashMap<>(
                        version.objects()
                                .map(all -> all.get(key))
                                .map(ConfigObject::settings)
                                .orElse(Map.of()));
        settings.keySet().removeIf(name -> name.equals("boot") || Disk.isUnused(name));
        return !settings.isEmpty() && facts.hasHad(life.id(), new ConfigObject(key, settings));
    }

    // --- what is written ------------------------------------------------------------------------

    // That a guest came, went or moved is certain also if its file cannot be read.
    private Life begin(ObjectKey key, FileStep file, Cause cause) throws IOException {
        Optional<Life> continued =
                cause.change().isPresent()
                        ? continuedBy(key, file.after(), cause.change().get())
                        : Optional.empty();
        Life life =
                continued.isPresent()
                        ? continued.get()
                        : new Life(
                                facts.insertObject(key, file.path(), cause),
                                file.path(),
                                "",
                                "",
                                Optional.empty());
        if (continued.isPresent()) {
            database.run("UPDATE objects SET until = ? WHERE id = ?", OPEN, life.id());
        }
        Map<ObjectKey, ConfigObject> after =
                file.after().objects().orElse(Map.of(key, new ConfigObject(key, Map.of())));
        record(life, Map.of(), after, cause);
        record(life, Map.of(), location(key, file), cause);
        if (continued.isPresent()) {
            facts.keepAuthors(life.id(), cause.entry());
        }
        return named(life, file, after.get(key), cause);
    }

    private Life replacePlaceholder(Life placeholder, ObjectKey key, FileStep file, Cause cause)
            throws IOException {
        database.run(
                "DELETE FROM edits WHERE change = ? AND object = ?",
                cause.change().orElseThrow().id,
                placeholder.id());
        database.run("DELETE FROM facts WHERE object = ?", placeholder.id());
        database.run("DELETE FROM uids WHERE object = ?", placeholder.id());
        database.run("DELETE FROM objects WHERE id = ?", placeholder.id());
        Life life = begin(key, file, cause);
        database.run(
                "UPDATE files SET guest = ? WHERE guest = ? AND guest != 0",
                life.id(),
                placeholder.id());
        return life;
    }

    private Life update(Life life, ObjectKey key, FileStep from, FileStep to, Cause cause)
            throws IOException {
        Map<ObjectKey, ConfigObject> before = facts.objects(from.path(), from.before());
        Map<ObjectKey, ConfigObject> after = to.after().objects().orElse(before);
        record(life, before, after, cause.in(from).in(to));
        record(life, location(key, from), location(key, to), cause);
        return named(life, to, after.get(key), cause);
    }

    private void end(Life life, ObjectKey key, FileStep file, Cause cause) throws IOException {
        Map<ObjectKey, ConfigObject> before = facts.objects(file.path(), file.before());
        if (file.before().objects().isEmpty()) {
            // These are only the last known settings, so the change does not list them.
            Map<ObjectKey, ConfigObject> bare = Map.of(key, new ConfigObject(key, Map.of()));
            record(life, before, bare, cause.withoutChange());
            before = bare;
        }
        record(life, before, Map.of(), cause);
        record(life, location(key, file), Map.of(), cause);
        boolean isMovedAway = file.after().state() == PathState.MOVED_AWAY;
        database.run(
                "UPDATE objects SET until = ?, is_destroyed = ?, moved_away_millis = ? WHERE id = ?",
                cause.entry(),
                !isMovedAway && !cause.isTransfer(),
                isMovedAway ? cause.change().orElseThrow().seconds * 1_000 : 0,
                life.id());
    }

    private void record(
            Life life,
            Map<ObjectKey, ConfigObject> before,
            Map<ObjectKey, ConfigObject> after,
            Cause cause)
            throws IOException {
        for (ObjectChange change : ObjectChange.between(before, after)) {
            facts.record(life.id(), change, cause);
        }
    }

    private static Map<ObjectKey, ConfigObject> location(ObjectKey guest, FileStep file) {
        ObjectKey key = guest.withSection(GuestLife.LOCATION);
        String node = GuestPath.parse(file.path()).node();
        return Map.of(key, new ConfigObject(key, Map.of(GuestLife.NODE, node)));
    }

    /**
     * A guest keeps its name while its file has none: Proxmox empties it before it deletes it. It
     * keeps its uid while an editor has emptied the file.
     */
    private Life named(Life life, FileStep file, ConfigObject guest, Cause cause)
            throws IOException {
        String name = guest.guestName().orElse(life.name());
        GuestDefinition config = definition(file.after());
        String uid = config.text().isEmpty() ? life.uid() : config.uid().orElse("");
        boolean isEdit = !uid.equals(life.uid()) && (!life.uid().isEmpty() || hasLostUid(life));
        Life next =
                new Life(
                        life.id(),
                        file.path(),
                        name,
                        uid,
                        Optional.of(life.uid()).filter(_ -> isEdit));
        if (!next.equals(life)) {
            database.run(
                    "UPDATE objects SET path = ?, guest_name = ?, uid = ? WHERE id = ?",
                    file.path(),
                    name,
                    uid,
                    life.id());
        }
        if (!uid.equals(life.uid())) {
            recordUid(next, cause.entry());
        }
        return next;
    }

    private void recordUid(Life life, long entry) throws IOException {
        database.run(
                "UPDATE uids SET until = ? WHERE object = ? AND until = ?", entry, life.id(), OPEN);
        if (!life.uid().isEmpty()) {
            database.run(
                    "INSERT INTO uids VALUES (?, ?, ?, ?)", life.id(), OPEN, entry, life.uid());
        }
    }

    private boolean hasLostUid(Life life) throws IOException {
        return database.number(
                        "SELECT 1 FROM files WHERE guest = ? AND guest != 0 AND uid_now = ''",
                        life.id())
                != 0;
    }
}
