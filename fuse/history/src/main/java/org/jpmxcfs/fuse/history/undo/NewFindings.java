package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.FindingCode;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What a draft would break: the findings of {@code check} that it adds, and what {@code check}
 * cannot see in the result, such as the protection of a guest that it removes.
 */
final class NewFindings {
    private static final int NAMED_MAX = 5;
    private static final Pattern NAME_SEPARATOR = Pattern.compile("[\\s,;:=/]+|(?<![^\\s,])@");

    private final OpenPast past;
    private final long index;
    private final SortedMap<String, byte[]> earlier = new TreeMap<>(); // read when first needed
    private Optional<List<String>> earlierFaults = Optional.empty();
    private Set<ConfigFault> added = Set.of(); // by the last draft

    /** Counts only what was in order before the oldest of the changes that are undone. */
    NewFindings(OpenPast past, List<ChangeHead> undone) {
        this.past = past;
        this.index = undone.stream().mapToLong(ChangeHead::firstIndex).min().orElse(0) - 1;
    }

    /** One line for each. The draft gets a note for each finding that only returns. */
    List<String> of(Draft draft) throws IOException {
        RestorationPlan plan = draft.plan();
        List<String> findings = new ArrayList<>();
        added = Set.of();
        if (plan.actions().isEmpty()) {
            return findings;
        }
        findings.addAll(draft.findings());
        CertificatePair.splitBy(draft).forEach(pair -> findings.add(pair.finding()));
        addFaults(draft, plan, findings);
        findings.addAll(plan.retiredFindings());
        for (RestorationPlan.Action action : plan.actions()) {
            GuestPath guest = GuestPath.parse(action.path());
            if (guest != null && draft.guest(guest.id()).isEmpty()) {
                addRemoval(draft, guest, findings);
            } else if (action.kind() == RestorationPlan.Kind.EXCHANGE) {
                addRemoval(draft, GuestPath.parse(action.presentPath()), findings);
            } else if (action.kind() == RestorationPlan.Kind.CREATE) {
                addFirewall(draft, action.path(), findings);
            } else if (guest != null && action.kind() == RestorationPlan.Kind.REPLACE) {
                addReactivatedCards(draft, guest, action, findings);
            } else if (guest == null && action.present().isPresent()) {
                addSecrets(draft, action, findings);
            }
        }
        return findings;
    }

    /**
     * Whether a finding of the last draft is about nothing that some changes have touched. Their
     * undo should not cause it, so nobody is advised to force that undo.
     */
    boolean hasUnrelated(List<Change> undone) {
        List<ChangedFile> files = undone.stream().flatMap(it -> it.files().stream()).toList();
        return added.stream()
                .anyMatch(fault -> files.stream().noneMatch(file -> concerns(fault, file)));
    }

    /** A file that holds just one object, or none, may be the cause of any finding. */
    static boolean concerns(ConfigFault fault, ChangedFile file) {
        String finding = fault.place() + " " + fault.text();
        return file.objects().stream()
                        .flatMap(NewFindings::namesIn)
                        .anyMatch(name -> name.length() > 1 && finding.contains(name))
                || file.objects().stream().allMatch(object -> object.key().name().isEmpty())
                || file.guest().isPresent();
    }

    /** The words of an object's name, and the values that its settings have lost. */
    private static Stream<String> namesIn(ObjectChange object) {
        return Stream.concat(
                        Stream.of(object.key().name(), object.key().section()),
                        object.settings().stream()
                                .flatMap(it ->
                                        Stream.concat(Stream.of(it.name()), it.before().stream())))
                .flatMap(NAME_SEPARATOR::splitAsStream);
    }

    private void addFaults(Draft draft, RestorationPlan plan, List<String> findings)
            throws IOException {
        // The next guest with that id would inherit the permission.
        List<ConfigFault> faults =
                plan.addedFaults(draft.check()).stream()
                        .filter(it ->
                                !it.finding().hint()
                                        || it.code() == FindingCode.PERMISSION_WITHOUT_GUEST)
                        .toList();
        if (faults.isEmpty()) {
            return;
        }
        if (earlierFaults.isEmpty()) {
            earlierFaults =
                    Optional.of(
                            ConfigCheck.of(earlier(), "").stream()
                                    .map(ConfigFault::identity)
                                    .toList());
        }
        added = Set.copyOf(ConfigFault.without(faults, earlierFaults.get()));
        for (ConfigFault fault : faults) {
            add(fault.place() + ": " + fault.text(), !added.contains(fault), draft, findings);
        }
    }

    private static void add(String finding, boolean returns, Draft draft, List<String> findings) {
        if (returns) {
            draft.note(
                    "the undo also restores a problem that existed before the change: " + finding);
        } else {
            findings.add(finding);
        }
    }

    /** The files that are checked, as they were before the change. */
    private SortedMap<String, byte[]> earlier() throws IOException {
        if (earlier.isEmpty() && index >= past.timeline().baseIndex()) {
            try (PastState then = past.at(index, ProgressListener.NONE)) {
                earlier.putAll(ConfigCheck.read(new SequencedFiles(then::tree, null)));
            }
        }
        return earlier;
    }

    /** The configuration that the guest with an id had before the change, on whichever node. */
    private Optional<byte[]> earlier(long id) throws IOException {
        return earlier().keySet().stream()
                .map(GuestPath::parse)
                .filter(guest -> guest != null && guest.id() == id)
                .findFirst()
                .map(guest -> earlier.get(guest.toString()));
    }

    /** Adds the secrets that stay behind when their owners are removed. */
    private static void addSecrets(
            Draft draft, RestorationPlan.Action action, List<String> findings) throws IOException {
        for (ObjectChange edit :
                ObjectFile.changes(action.path(), action.present(), action.wanted())) {
            if (edit.effect() != ObjectChange.Effect.REMOVED || edit.key().isBuiltIn()) {
                continue;
            }
            for (String path : SecretOwners.pathsOf(edit.key())) {
                if (SecretOwners.in(path, draft.content(path)).contains(edit.key())) {
                    findings.add(
                            "file %s: the secret of the removed %s would remain in this file, so a new object with the same name would get the old secret"
                                    .formatted(
                                            Printable.path(path),
                                            Printable.line(edit.key().toString())));
                }
            }
        }
    }

    /** The refusal of an undo with findings. */
    static RefusedException refusal(List<String> findings) {
        List<String> named = findings.subList(0, Math.min(NAMED_MAX, findings.size()));
        int more = findings.size() - named.size();
        return new RefusedException(
                "the undo would cause %s (%s%s)"
                        .formatted(
                                findings.size() == 1 ? "a problem" : "problems",
                                String.join(" | ", named),
                                more > 0 ? " | %d more".formatted(more) : ""),
                "");
    }

    private void addRemoval(Draft draft, GuestPath guest, List<String> findings)
            throws IOException {
        Map<String, String> settings = settings(draft.present(guest.toString()));
        String name = ObjectFile.keyOf(guest).toString();
        if (draft.present(guest.toString()).filter(KeepPolicy::isProtected).isPresent()) {
            findings.add(name + ": the guest is protected from removal");
        }
        addFirewall(draft, guest.firewall(), findings);
        if (isSet(settings, "template")) {
            List<Disk> bases = Disk.in(settings);
            for (GuestPath other : draft.guests()) {
                if (Disk.in(settings(draft.content(other.toString()))).stream()
                        .anyMatch(disk -> isLinked(disk, bases))) {
                    findings.add(
                            "%s: this guest is a linked clone of %s, which the undo would remove"
                                    .formatted(ObjectFile.keyOf(other), name));
                }
            }
        }
    }

    /**
     * Adds the MAC addresses that a guest has only in a snapshot, gets again, and shares with
     * another guest. {@code check} counts snapshots, so it has no new finding for them.
     */
    private void addReactivatedCards(
            Draft draft, GuestPath guest, RestorationPlan.Action action, List<String> findings)
            throws IOException {
        for (String card : GuestDefinition.of(action.present().orElseThrow()).networkCards()) {
            if (uses(guest, action.present(), card) || !uses(guest, action.wanted(), card)) {
                continue;
            }
            for (GuestPath other : draft.guests()) {
                if (other.id() != guest.id()
                        && uses(other, draft.content(other.toString()), card)) {
                    boolean returns =
                            uses(guest, earlier(guest.id()), card)
                                    && uses(other, earlier(other.id()), card);
                    add(
                            "%s: %s already uses the same MAC address %s"
                                    .formatted(
                                            ObjectFile.keyOf(guest), ObjectFile.keyOf(other), card),
                            returns,
                            draft,
                            findings);
                }
            }
        }
    }

    /** Whether an active or pending network device has a MAC address, given in lower case. */
    private static boolean uses(GuestPath guest, Optional<byte[]> content, String card) {
        return GuestSettings.read(guest, content).stream()
                .flatMap(GuestSettings::networkDevices)
                .anyMatch(device -> device.toLowerCase(Locale.ROOT).contains(card));
    }

    /** Adds a file if it is the firewall of a guest that does not exist. */
    private void addFirewall(Draft draft, String path, List<String> findings) throws IOException {
        OptionalLong id =
                ObjectFile.read(path, draft.content(path)).stream()
                        .flatMap(file -> file.objects().keySet().stream())
                        .filter(key -> key.kind() == ObjectKind.GUEST_FIREWALL)
                        .flatMapToLong(key -> key.guest().stream())
                        .findFirst();
        if (id.isPresent() && draft.guest(id.getAsLong()).isEmpty()) {
            add(
                    "%s: this firewall file would have no guest, and would apply to any future guest with the id %d"
                            .formatted(path, id.getAsLong()),
                    earlier().containsKey(path) && earlier(id.getAsLong()).isEmpty(),
                    draft,
                    findings);
        }
    }

    /** The volume of a linked clone is named {@code BASE/OWN}. */
    private static boolean isLinked(Disk disk, List<Disk> bases) {
        return bases.stream().anyMatch(base -> disk.volume().startsWith(base.volume() + "/"));
    }

    private static Map<String, String> settings(Optional<byte[]> content) {
        return content.map(bytes -> GuestDefinition.of(bytes).active()).orElse(Map.of());
    }

    private static boolean isSet(Map<String, String> settings, String flag) {
        return PropertyString.booleanOf(settings.getOrDefault(flag, "0")).orElse(false);
    }
}
