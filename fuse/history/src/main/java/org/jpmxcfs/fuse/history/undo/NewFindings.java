package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.FindingCode;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What a draft would break: the findings of {@code check} that it adds, and what {@code check}
 * cannot see in the result, such as the protection and the dependents of what it removes.
 */
final class NewFindings {
    private static final int NAMED_MAX = 5;

    private NewFindings() {}

    /** One line for each. */
    static List<String> of(Draft draft) throws IOException {
        RestorationPlan plan = draft.plan();
        List<String> findings = new ArrayList<>();
        if (plan.actions().isEmpty()) {
            return findings;
        }
        findings.addAll(draft.findings());
        for (ConfigFault fault : plan.addedFaults()) {
            // The next guest with that id would inherit the permission.
            if (!fault.finding().hint() || fault.code() == FindingCode.PERMISSION_WITHOUT_GUEST) {
                findings.add(fault.finding().place() + ": " + fault.finding().text());
            }
        }
        for (RestorationPlan.Action action : plan.actions()) {
            GuestPath guest = GuestPath.parse(action.path());
            if (guest != null && draft.guest(guest.id()).isEmpty()) {
                addRemoval(draft, guest, findings);
            } else if (action.kind() == RestorationPlan.Kind.CREATE) {
                addFirewall(draft, action.path(), findings);
            } else if (guest != null && action.kind() == RestorationPlan.Kind.REPLACE) {
                addReactivatedCards(draft, guest, action, findings);
                if (lacksCores(guest, action.wanted()) && !lacksCores(guest, action.present())) {
                    findings.add(
                            ObjectFile.keyOf(guest)
                                    + ": vcpus exceeds its cores, so it cannot start");
                }
            } else if (guest == null && action.present().isPresent()) {
                findings.addAll(Dependents.of(draft, action));
            }
        }
        return findings;
    }

    static RefusedException refusal(List<String> findings) {
        List<String> named = findings.subList(0, Math.min(NAMED_MAX, findings.size()));
        int more = findings.size() - named.size();
        return new RefusedException(
                "it would add %s (%s%s)"
                        .formatted(
                                findings.size() == 1 ? "a finding" : "findings",
                                String.join(" | ", named),
                                more > 0 ? " | %d more".formatted(more) : ""),
                "resolve that first, or give 'jpmxcfs undo' the option --force");
    }

    private static void addRemoval(Draft draft, GuestPath guest, List<String> findings)
            throws IOException {
        Map<String, String> settings = settings(draft.present(guest.toString()));
        String name = ObjectFile.keyOf(guest).toString();
        if (isSet(settings, "protection")) {
            findings.add(name + ": it is protected from removal");
        }
        addFirewall(draft, guest.firewall(), findings);
        if (isSet(settings, "template")) {
            List<Disk> bases = Disk.in(settings);
            for (GuestPath other : draft.guests()) {
                if (Disk.in(settings(draft.content(other.toString()))).stream()
                        .anyMatch(disk -> isLinked(disk, bases))) {
                    findings.add(
                            "%s: it is a linked clone of %s"
                                    .formatted(ObjectFile.keyOf(other), name));
                }
            }
        }
    }

    /** Whether a VM has more vcpus than cores. The API accepts that, and QEMU does not. */
    private static boolean lacksCores(GuestPath guest, Optional<byte[]> content) {
        Map<String, String> settings =
                GuestSettings.read(guest, content).map(GuestSettings::all).orElse(Map.of());
        return count(settings, "vcpus") > count(settings, "sockets") * count(settings, "cores");
    }

    private static long count(Map<String, String> settings, String name) {
        String value = settings.getOrDefault(name, "");
        return value.matches("[1-9]\\d{0,8}") ? Long.parseLong(value) : 1;
    }

    /**
     * Adds the MAC addresses that a guest has only in a snapshot, gets again, and shares with
     * another guest. {@code check} counts snapshots, so it has no new finding for them.
     */
    private static void addReactivatedCards(
            Draft draft, GuestPath guest, RestorationPlan.Action action, List<String> findings)
            throws IOException {
        for (String card : GuestDefinition.of(action.present().orElseThrow()).networkCards()) {
            if (uses(guest, action.present(), card) || !uses(guest, action.wanted(), card)) {
                continue;
            }
            for (GuestPath other : draft.guests()) {
                if (other.id() != guest.id()
                        && uses(other, draft.content(other.toString()), card)) {
                    findings.add(
                            "%s: %s uses its network card %s"
                                    .formatted(
                                            ObjectFile.keyOf(guest),
                                            ObjectFile.keyOf(other),
                                            card));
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
    private static void addFirewall(Draft draft, String path, List<String> findings)
            throws IOException {
        ObjectFile.read(path, draft.content(path)).stream()
                .flatMap(file -> file.objects().keySet().stream())
                .filter(key -> key.kind() == ObjectKind.GUEST_FIREWALL)
                .flatMapToLong(key -> key.guest().stream())
                .filter(id -> draft.guest(id).isEmpty())
                .findFirst()
                .ifPresent(
                        id ->
                                findings.add(
                                        "%s: it would apply to the next guest with the id %d"
                                                .formatted(path, id)));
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
