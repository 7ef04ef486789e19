package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.StorageTypes.isSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.NodeAffinity;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** Finds settings that Proxmox's API never writes together, although each is valid by itself. */
final class SettingsCheck {
    private static final String JOBS = "jobs.cfg";
    private static final String RULES = NodeAffinity.PATH;
    private static final String RESOURCES = "ha/resources.cfg";
    private static final String ZONES = "sdn/zones.cfg";
    private static final String VNETS = "sdn/vnets.cfg";
    private static final String NOTIFICATIONS = "notifications.cfg";
    private static final String BUILT_IN_TARGET = "mail-to-root";

    /** What one section of a file may claim, and no second one. */
    private static final List<Claim> CLAIMS =
            List.of(
                    new Claim("domains.cfg", "several realms are the %s", SettingsCheck::asDefault),
                    new Claim(RULES, "%s is in several node affinity rules", SettingsCheck::placed),
                    new Claim("replication.cfg", "several jobs replicate %s", SettingsCheck::copy),
                    new Claim(
                            ZONES,
                            "several zones have vrf-vxlan %s",
                            zone -> zone.values("vrf-vxlan")));

    private record Claim(String path, String words, Function<Section, List<String>> of) {}

    private final ConfigFiles files;
    private final FaultList faults = new FaultList();

    private SettingsCheck(ConfigFiles files) {
        this.files = files;
    }

    static List<ConfigFault> of(ConfigFiles files) {
        SettingsCheck check = new SettingsCheck(files);
        files.sections(JOBS).forEach(check::checkJob);
        check.checkPools();
        CLAIMS.forEach(check::checkClaim);
        Stream.of(RULES, "ha/groups.cfg", "mapping/usb.cfg", "mapping/directory.cfg")
                .forEach(check::checkNodes);
        check.checkAffinities();
        check.checkAvoidedNodes();
        check.checkResources();
        check.checkTargets();
        check.checkTags();
        check.checkSubnets();
        return check.faults.toList();
    }

    private void checkJob(Section job) {
        boolean hasGuests = job.property("vmid").isPresent();
        if (!job.type().equals("vzdump") || !(hasGuests || isSet(job, "pool"))) {
            return;
        }
        String text =
                hasGuests
                        ? "has both %s and vmid, so Proxmox does not run it: remove one"
                        : "has both %s and pool, and Proxmox uses only the pool: remove one";
        for (String other : List.of("all", "exclude", "pool")) {
            if (isSet(job, other) && (hasGuests || !other.equals("pool"))) {
                addConflict(JOBS, job.id(), text.formatted(other));
            }
        }
    }

    private void checkPools() {
        Map<String, Set<String>> pools = new TreeMap<>();
        for (UserFile.Entry pool : files.users(UserFile.EntryType.POOL)) {
            pool.items("vms").forEach(guest -> note(pools, guest, pool.id()));
        }
        addShared(UserFile.PATH, "guest %s is in several pools", pools);
    }

    private void checkClaim(Claim claim) {
        Map<String, Set<String>> holders = new TreeMap<>();
        for (Section section : files.sections(claim.path)) {
            claim.of.apply(section).forEach(thing -> note(holders, thing, section.id()));
        }
        addShared(claim.path, claim.words, holders);
    }

    private static List<String> asDefault(Section realm) {
        return isSet(realm, "default") ? List.of("default") : List.of();
    }

    private static List<String> placed(Section rule) {
        return rule.type().equals("node-affinity") ? resources(rule) : List.of();
    }

    private static List<String> copy(Section job) {
        String guest = job.id().split("-", 2)[0];
        return job.values("target").stream().map(node -> guest + " to " + node).toList();
    }

    /** The guests of an HA rule that is in effect. */
    private static List<String> resources(Section rule) {
        return isSet(rule, "disable") ? List.of() : items(rule, "resources");
    }

    private static List<String> items(Section section, String key) {
        return SectionFile.items(section.property(key).orElse(""));
    }

    private static void note(Map<String, Set<String>> holders, String thing, String holder) {
        holders.computeIfAbsent(thing, _ -> new TreeSet<>()).add(holder);
    }

    private void addShared(String path, String words, Map<String, Set<String>> holders) {
        holders.forEach((thing, names) -> {
            if (names.size() > 1) {
                String text = words.formatted(ProxmoxText.printable(thing));
                FaultPlace place =
                        FaultPlace.of(path, ProxmoxText.printable(String.join(" and ", names)));
                // It stays the same finding while some of the holders come and go.
                add(
                        path,
                        new ConfigFault(
                                FindingCode.CONFLICTING_SETTINGS, place, text, text, path::equals));
            }
        });
    }

    private void checkNodes(String path) {
        for (Section section : files.sections(path)) {
            List<String> nodes = new ArrayList<>();
            items(section, "nodes").forEach(item -> nodes.add(item.split(":", 2)[0]));
            for (String place : section.values("map")) {
                nodes.add(PropertyString.options(place).getOrDefault("node", place));
            }
            Set<String> seen = new HashSet<>();
            nodes.stream()
                    .filter(node -> !seen.add(node))
                    .distinct()
                    .map(node -> "has node %s twice".formatted(ProxmoxText.printable(node)))
                    .forEach(text -> addConflict(path, section.id(), text));
        }
    }

    private void checkAffinities() {
        List<Section> negative = withAffinity("negative");
        for (Section together : withAffinity("positive")) {
            Set<String> guests = Set.copyOf(resources(together));
            for (Section apart : negative) {
                if (resources(apart).stream().filter(guests::contains).distinct().count() > 1) {
                    addConflict(
                            RULES,
                            together.id() + " and " + apart.id(),
                            "keep the same guests together and apart, so HA ignores both");
                }
            }
        }
    }

    private void checkAvoidedNodes() {
        Set<String> members = files.members();
        Set<String> nodes = members.isEmpty() ? files.nodeDirectories() : members;
        Predicate<String> sources = ConfigFiles.oneOf(RULES, CorosyncConf.PATH);
        for (Section rule : files.sections(RULES)) {
            if (NodeAffinity.avoidsAll(rule, nodes)) {
                add(
                        FindingCode.CONFLICTING_SETTINGS,
                        RULES,
                        rule.id(),
                        "avoids all nodes, so HA ignores it",
                        sources.or(path -> members.isEmpty() && path.startsWith(GuestPath.NODES)));
            }
            if (NodeAffinity.ranksAvoided(rule)) {
                addConflict(RULES, rule.id(), "is negative and has priorities, so HA ignores it");
            }
        }
    }

    private List<Section> withAffinity(String affinity) {
        return files.sections(RULES).stream()
                .filter(it -> it.type().equals("resource-affinity") && it.has("affinity", affinity))
                .toList();
    }

    /** A guest that does not exist at all is a dangling reference already. */
    private void checkResources() {
        Set<String> unmanaged = new HashSet<>();
        files.guests().forEach(guest -> unmanaged.add(guest.id()));
        files.sections(RESOURCES).forEach(resource -> unmanaged.remove(resource.id()));
        for (Section rule : files.sections(RULES)) {
            for (String resource : resources(rule)) {
                String id = resource.substring(resource.indexOf(':') + 1);
                if (unmanaged.contains(id)) {
                    String text = "names guest %s, which is no resource of HA".formatted(id);
                    add(
                            FindingCode.DANGLING_REFERENCE,
                            RULES,
                            rule.id(),
                            text,
                            ConfigFiles.oneOf(RULES, RESOURCES).or(ConfigFiles.guests(Set.of(id))));
                }
            }
        }
    }

    private void checkTargets() {
        Set<String> known =
                files.sections(NOTIFICATIONS).stream().map(Section::id).collect(Collectors.toSet());
        for (Section matcher : files.sections(NOTIFICATIONS)) {
            for (String target : matcher.values("target")) {
                if (!known.contains(target) && !target.equals(BUILT_IN_TARGET)) {
                    add(
                            FindingCode.DANGLING_REFERENCE,
                            NOTIFICATIONS,
                            matcher.id(),
                            "names target %s, which does not exist"
                                    .formatted(ProxmoxText.printable(target)),
                            NOTIFICATIONS::equals);
                }
            }
        }
    }

    /** A VLAN tag is unique in its zone, a VXLAN id in the cluster. */
    private void checkTags() {
        Set<String> overlays =
                files.sections(ZONES).stream()
                        .filter(zone -> zone.type().equals("vxlan") || zone.type().equals("evpn"))
                        .map(Section::id)
                        .collect(Collectors.toSet());
        checkClaim(new Claim(VNETS, "several VNets have %s", vnet -> tags(vnet, overlays)));
    }

    private static List<String> tags(Section vnet, Set<String> overlays) {
        String zone = vnet.property("zone").orElse("");
        return vnet.values("tag").stream()
                .map(tag ->
                        overlays.contains(zone) ? "VXLAN id " + tag : "tag " + tag + " of " + zone)
                .toList();
    }

    private void checkSubnets() {
        Map<String, Section> vnets = new HashMap<>();
        files.sections(VNETS).forEach(vnet -> vnets.put(vnet.id(), vnet));
        for (Section subnet : files.sections(Subnet.PATH)) {
            subnet.property("vnet").map(vnets::get).ifPresent(vnet -> checkSubnet(subnet, vnet));
        }
    }

    private void checkSubnet(Section subnet, Section vnet) {
        if (isSet(vnet, "vlanaware")) {
            addSubnetConflict(subnet, vnet, "is VLAN aware");
        }
        if (Subnet.of(subnet.id()).filter(it -> !vnet.has("zone", it.zone())).isPresent()) {
            addSubnetConflict(subnet, vnet, "is in another zone");
        }
    }

    private void addSubnetConflict(Section subnet, Section vnet, String reason) {
        add(
                FindingCode.CONFLICTING_SETTINGS,
                Subnet.PATH,
                subnet.id(),
                "belongs to vnet %s, which %s".formatted(ProxmoxText.printable(vnet.id()), reason),
                ConfigFiles.oneOf(Subnet.PATH, VNETS));
    }

    private void addConflict(String path, String section, String text) {
        add(FindingCode.CONFLICTING_SETTINGS, path, section, text, path::equals);
    }

    private void add(
            FindingCode code, String path, String section, String text, Predicate<String> sources) {
        FaultPlace place = FaultPlace.of(path, ProxmoxText.printable(section));
        add(path, new ConfigFault(code, place, text, place.text() + text, sources));
    }

    private void add(String path, ConfigFault fault) {
        faults.add(path, fault.code(), () -> fault);
    }
}
