package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.GuestValues;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;

/**
 * The way from a guest's present settings to the wanted ones, as requests to Proxmox's API and a
 * rest that only a write of the file can do.
 */
public record GuestUpdate(GuestPath guest, GuestSettings present, GuestSettings wanted)
        implements ApiUpdate {

    /** Proxmox edits no container that lacks this. */
    private static final String ARCH = "arch";

    /** Proxmox's words for a setting or a value outside its schema. */
    private static final Pattern OUTSIDE_SCHEMA =
            Pattern.compile(
                    "[Uu]nknown option|not defined in schema|invalid format|type check|" + IGNORED);

    /** Empty unless both contents exist and can be read as a guest. */
    public static Optional<GuestUpdate> of(
            GuestPath guest, Optional<byte[]> present, Optional<byte[]> wanted) {
        return GuestSettings.read(guest, present)
                .flatMap(from ->
                        GuestSettings.read(guest, wanted)
                                .map(to -> new GuestUpdate(guest, from, to)));
    }

    /** Whether the API has something to do. A damaged file is beyond what it can do. */
    boolean needsApi() {
        return !requests().isEmpty()
                && !exchangesDisk()
                && !isEmptied()
                && present.file().otherLines().equals(wanted.file().otherLines());
    }

    private boolean isEmptied() {
        return present.all().isEmpty()
                || (guest.type() != GuestType.QEMU
                        && present.get(ARCH).isEmpty()
                        && wanted.get(ARCH).isPresent());
    }

    @Override
    public List<ProxmoxRequest> requests() {
        return parameters(GuestUpdate::isForPvesh).stream().map(this::request).toList();
    }

    private ProxmoxRequest request(Map<String, String> parameters) {
        return new ProxmoxRequest(
                ProxmoxRequest.Method.SET, ProxmoxApi.route(guest) + "/config", parameters);
    }

    @Override
    public Optional<String> digest() {
        return present.file().content().map(ProxmoxApi::digest);
    }

    @Override
    public Optional<byte[]> completed(Optional<byte[]> left) {
        Optional<byte[]> result =
                GuestSettings.read(guest, left).map(read -> withRest(read).content()).orElse(left);
        // The API cannot set a uid that the guest gets back.
        GuestIdentity planned = identityOf(wanted);
        return planned.uid().isEmpty() || planned.uid().equals(identityOf(present).uid())
                ? result
                : result.map(planned::uidWrittenInto);
    }

    private static GuestIdentity identityOf(GuestSettings settings) {
        return GuestIdentity.in(settings.file().content().orElseThrow());
    }

    @Override
    public List<String> missedIn(Optional<byte[]> read) {
        return GuestSettings.read(guest, read)
                .map(this::missedIn)
                .orElseGet(() -> changes().stream().map(SettingChange::name).toList());
    }

    @Override
    public List<String> remarksOn(Optional<byte[]> read) {
        Optional<GuestSettings> result = GuestSettings.read(guest, read);
        List<String> pending = result.map(this::pendingIn).orElse(List.of());
        List<String> dropped = result.map(this::droppedIn).orElse(List.of());
        List<String> remarks = new ArrayList<>();
        if (!pending.isEmpty()) {
            remarks.add(
                    "%s: %s %s pending until the guest restarts"
                            .formatted(
                                    present.key(),
                                    String.join(", ", pending),
                                    pending.size() == 1 ? "is" : "are"));
        }
        if (!dropped.isEmpty()) {
            remarks.add(
                    "%s: when saving the file, Proxmox also removed %s"
                            .formatted(present.key(), Printable.line(String.join(", ", dropped))));
        }
        return remarks;
    }

    @Override
    public Optional<byte[]> takenBack(Optional<byte[]> left, Optional<byte[]> now) {
        Optional<GuestSettings> read = GuestSettings.read(guest, now);
        if (read.isEmpty()) {
            return now;
        } else if (Versions.isSame(left, now)) {
            return present.file().content();
        }
        GuestSettings result = read.get();
        for (SettingChange change : changes()) {
            String name = change.name();
            if (GuestValues.isSame(name, result.get(name), change.after())) {
                result = result.with(name, change.before());
            }
        }
        return result.file().content();
    }

    /** Proxmox can neither set nor remove a line that it cannot read. */
    @Override
    public boolean isBeyondApi(String rejection, Optional<byte[]> earlier) {
        return OUTSIDE_SCHEMA.matcher(rejection).find();
    }

    /** Reverts the pending changes of a refused request, which the next edit would apply. */
    @Override
    public List<ProxmoxRequest> cleanUp(Optional<byte[]> left) {
        List<String> leftovers =
                GuestSettings.read(guest, left).map(this::pendingIn).orElse(List.of()).stream()
                        .filter(setting -> !present.isPending(setting))
                        .toList();
        return leftovers.isEmpty()
                ? List.of()
                : List.of(request(Map.of("revert", String.join(",", leftovers))));
    }

    public List<SettingChange> changes() {
        return present.changesTo(wanted);
    }

    /** Whether the present or the wanted value of a setting waits for a restart of the guest. */
    public boolean isPending(String setting) {
        return present.isPending(setting) || wanted.isPending(setting);
    }

    /**
     * Whether a volume goes from one slot to another. A running guest could have it in both: its
     * removal may stay pending while its attachment does not.
     */
    public boolean changesSlot() {
        List<Disk> active = Disk.in(present.active()).stream().filter(Disk::isAttached).toList();
        return changes().stream()
                .flatMap(change -> Disk.of(change.name(), change.after()).stream())
                .filter(disk -> disk.isAttached() && present.active(disk.setting()).isEmpty())
                .anyMatch(
                        disk -> active.stream().anyMatch(it -> it.volume().equals(disk.volume())));
    }

    /**
     * Whether a disk gets another source, which reverses an edit of the file. The API would unplug
     * the disk, and list a volume that does not exist as unused.
     */
    public boolean exchangesDisk() {
        return changes().stream()
                .filter(change -> !change.after().equals(present.active(change.name())))
                .filter(change ->
                        !Disk.isUnused(change.name())
                                || Disk.of(change.name(), change.before())
                                        .filter(wanted::names)
                                        .isEmpty())
                .anyMatch(GuestDisks::isExchange);
    }

    /** A storage that the guest starts to use may be one that the same plan brings back. */
    @Override
    public Set<String> prerequisites() {
        return gainedStorages().findAny().isEmpty() ? Set.of() : Set.of(StorageTypes.PATH);
    }

    /** The storages that only the wanted settings use. */
    public Stream<String> gainedStorages() {
        Set<String> used = present.storages();
        return wanted.storages().stream().filter(id -> !used.contains(id)).sorted();
    }

    /**
     * Whether a change may be sent to the API. It takes no raw or repeated settings, others could
     * read a secret among the arguments of its tool, and removing an unused disk there destroys the
     * disk.
     */
    public static boolean isForApi(SettingChange change) {
        String name = change.name();
        return !Disk.isUnused(name)
                && !name.startsWith(OptionsFile.RAW_PREFIX)
                && !name.equals(GuestIdentity.META)
                && (name.equals(ConfigObject.DESCRIPTION)
                        || !change.after().orElse("").contains("\n"))
                && Stream.concat(change.before().stream(), change.after().stream())
                        .noneMatch(value -> SecretSettings.isSecret(name, value));
    }

    /** A description needs no hotplug, so it is written directly if {@code pvesh} may garble it. */
    private static boolean isForPvesh(SettingChange change) {
        boolean mayBeGarbled =
                change.name().equals(ConfigObject.DESCRIPTION)
                        && !ProxmoxApi.isAscii(change.after().orElse(""));
        return isForApi(change) && !mayBeGarbled;
    }

    /** The parameters of the requests for some of the changes, in the order to send them. */
    public List<Map<String, String>> parameters(Predicate<SettingChange> isSent) {
        return new GuestRequests(present, wanted)
                .of(changes().stream().filter(GuestUpdate::isForApi).filter(isSent).toList());
    }

    /** The file as the API has left it, with the changes that were not for the API. */
    public ObjectFile withRest(GuestSettings updated) {
        GuestSettings result = updated;
        for (SettingChange change : changes()) {
            if (!isForPvesh(change) && !Disk.isUnused(change.name())) {
                result = result.with(change.name(), change.after());
            }
        }
        for (Disk disk : Disk.in(wanted.all())) {
            if (!disk.isAttached() && !result.names(disk)) {
                result = result.withUnused(disk, wanted);
            }
        }
        ObjectFile file = result.file();
        for (ObjectChange change : present.file().changesTo(wanted.file())) {
            Optional<ConfigObject> snapshot = wanted.file().find(change.key());
            if (change.key().isSnapshot()) {
                file =
                        snapshot.isPresent()
                                ? file.with(snapshot.get())
                                : file.without(change.key());
            }
        }
        if (changesParent()) {
            file =
                    file.with(
                            wanted.key(),
                            GuestSettings.PARENT,
                            wanted.active(GuestSettings.PARENT));
        }
        return file;
    }

    /** Whether requests would leave the guest half repaired: it is emptied, or snapshots differ. */
    public boolean needsFile() {
        return isEmptied()
                || changesParent()
                || present.file().changesTo(wanted.file()).stream()
                        .anyMatch(it ->
                                it.key().isSnapshot()
                                        && it.effect() != ObjectChange.Effect.CHANGED);
    }

    private boolean changesParent() {
        return !present.active(GuestSettings.PARENT).equals(wanted.active(GuestSettings.PARENT));
    }

    /** The settings outside the plan that are gone: a save drops what Proxmox cannot read. */
    private List<String> droppedIn(GuestSettings read) {
        return wanted.all().keySet().stream()
                .filter(name -> !Disk.isUnused(name) && !name.equals(GuestSettings.BOOT))
                .filter(name ->
                        read.get(name).isEmpty() && present.get(name).equals(wanted.get(name)))
                .toList();
    }

    /** The settings that are not as wanted in a version that was read back, changed or not. */
    public List<String> missedIn(GuestSettings read) {
        List<String> dropped = droppedIn(read);
        return wanted.changesTo(read).stream()
                .map(SettingChange::name)
                .filter(name -> !dropped.contains(name))
                .filter(name -> !Disk.isUnused(name)) // Proxmox chooses their numbers
                .filter(name -> !isNewDefault(name))
                .filter(name -> !GuestValues.isSame(name, read.get(name), wanted.get(name)))
                .toList();
    }

    /** Whether it is an unknown setting that only Proxmox's save can have added. */
    private boolean isNewDefault(String name) {
        return KnownSettings.find(present.key().kind(), name).isEmpty()
                && present.get(name).isEmpty()
                && wanted.get(name).isEmpty();
    }

    /** The changed settings that wait for a restart in a version that was read back. */
    public List<String> pendingIn(GuestSettings read) {
        Stream<String> sideEffects =
                Stream.of(GuestSettings.BOOT).filter(name -> !present.isPending(name));
        return Stream.concat(changes().stream().map(SettingChange::name), sideEffects)
                .distinct()
                .filter(read::isPending)
                .toList();
    }
}
