package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.view.FactRecorder.Cause;
import org.jpmxcfs.fuse.history.view.GuestRecorder.Life;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Writes the objects that a step changed to the view.
 *
 * <p>While a file cannot be read, its objects keep their last settings. What differs in its next
 * readable version has no known author.
 */
final class ObjectRecorder {

    private final DerivedDatabase database;
    private final FactRecorder facts;
    private final GuestRecorder guests;

    ObjectRecorder(DerivedDatabase database, ViewIds ids) {
        this.database = database;
        this.facts = new FactRecorder(database, ids);
        this.guests = new GuestRecorder(database, facts);
    }

    /** Records files of one entry. Returns the guests that paths belong to. */
    Map<String, Life> record(List<FileStep> files, Cause cause) throws IOException {
        Map<ObjectKey, List<FileStep>> byGuest = new LinkedHashMap<>();
        for (FileStep file : files) {
            GuestPath guest = GuestPath.parse(file.path());
            if (guest != null) {
                byGuest.computeIfAbsent(ObjectFile.keyOf(guest), _ -> new ArrayList<>()).add(file);
            } else if (file.after().objects().isPresent()) {
                recordFile(file, cause);
            }
        }
        Map<String, Life> lives = new HashMap<>();
        for (Map.Entry<ObjectKey, List<FileStep>> guest : byGuest.entrySet()) {
            lives.putAll(guests.record(guest.getKey(), guest.getValue(), cause));
        }
        for (FileStep file : files) {
            Matcher firewall = FirewallFile.OF_GUEST.matcher(file.path());
            if (firewall.matches()) {
                guests.withId(Long.parseLong(firewall.group(1)), cause)
                        .ifPresent(life -> lives.put(file.path(), life));
            } else if (file.isOfRequests()) {
                endRequests(cause);
                guestOfRequests(file, cause).ifPresent(life -> lives.put(file.path(), life));
            }
        }
        return lives;
    }

    /** The view does not see the manager take a request, and the same one may come again. */
    private void endRequests(Cause cause) throws IOException {
        database.run(
                "UPDATE facts SET until = since WHERE until = ? AND (object, key) IN (SELECT object, key FROM edits WHERE change = ?)",
                ViewSchema.OPEN,
                cause.entry());
    }

    /** The guest that all requests of a step are for. Proxmox adds one request at a time. */
    private Optional<Life> guestOfRequests(FileStep file, Cause cause) throws IOException {
        List<OptionalLong> ids =
                file.after().objects().orElse(Map.of()).values().stream()
                        .flatMap(queue -> queue.settings().keySet().stream())
                        .map(request -> EntryFile.HA_REQUESTS.keyOf(request).guest())
                        .distinct()
                        .toList();
        return ids.size() == 1 && ids.getFirst().isPresent()
                ? guests.withId(ids.getFirst().getAsLong(), cause)
                : Optional.empty();
    }

    private void recordFile(FileStep file, Cause cause) throws IOException {
        Map<ObjectKey, ConfigObject> before = facts.objects(file.path(), file.before());
        for (ObjectChange change :
                ObjectChange.between(before, file.after().objects().orElseThrow())) {
            ObjectKey key = change.key();
            long id =
                    database.number(
                            "SELECT id FROM objects WHERE name = ? AND kind = ? AND +path = ?",
                            key.name(),
                            key.kind().label(),
                            file.path());
            facts.record(
                    id == 0 ? facts.insertObject(key, file.path(), cause) : id,
                    change,
                    cause.in(file));
            if (cause.change().isPresent()) {
                Memberships.record(database, change, cause.entry());
            }
        }
    }
}
