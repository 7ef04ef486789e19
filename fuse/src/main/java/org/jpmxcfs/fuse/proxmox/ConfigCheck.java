package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Named;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/** Finds what the configuration in a tree names and does not exist, or what it has twice. */
public final class ConfigCheck {
    /** These name machines outside the cluster, too. */
    private static final Set<String> OF_OTHERS = Set.of("priv/authorized_keys", "priv/known_hosts");

    private static final String RULES = "firewall/cluster.fw";
    private static final int LISTED_MAX = 10;

    private final SortedMap<String, byte[]> files;
    private final Map<GuestPath, GuestDefinition> guests = new LinkedHashMap<>();
    private final Set<String> directories = new TreeSet<>(); // the names in nodes/
    private final Map<String, String> pools = new HashMap<>(); // their guests, by name
    private final Map<Target, Set<String>> known = new EnumMap<>(Target.class);
    private final Set<Named> missing = new HashSet<>();
    private final List<Finding> findings = new ArrayList<>();

    /** Something to look at in a file; a hint may be intended. */
    public record Finding(String place, String text, boolean hint) {
        public String line() {
            return (hint ? "hint: " : "") + place + ": " + text;
        }
    }

    /** All findings in a tree, with their JSON form. */
    public record Findings(List<Finding> findings) {}

    private ConfigCheck(SortedMap<String, byte[]> files) {
        this.files = files;
        findKnown();
        findMissing();
        findTwins();
        checkMembers();
        checkWitness();
        checkFirewall();
        checkBackups();
    }

    /** The files of a tree that are checked; keys, passwords and locks are not read. */
    public static SortedMap<String, byte[]> read(SharedFiles tree) throws IOException {
        return tree.contents(List.of(""), path -> !TreePaths.isSecret(path));
    }

    /** Checks the contents that {@link #read} returns. */
    public static List<Finding> of(SortedMap<String, byte[]> files) {
        return new ConfigCheck(files).findings;
    }

    /** The changes that remove what has no purpose without the missing things. */
    public static List<FileEdit> fixes(SharedFiles tree) throws IOException {
        Set<Named> missing = new ConfigCheck(read(tree)).missing;
        return References.edits(tree, References.Change.without(missing)).stream()
                // Whether a storage or a zone is still wanted, only an administrator knows.
                .filter(edit -> !Reference.DEFINITIONS.containsKey(edit.path()))
                .toList();
    }

    private String text(String path) {
        return Names.ofBytes(files.getOrDefault(path, new byte[0]));
    }

    private List<Section> sections(String path) {
        return SectionFile.of(text(path)).sections();
    }

    private void add(String place, String text, Object... values) {
        findings.add(new Finding(place, text.formatted(values), false));
    }

    private Set<String> known(Target target) {
        return known.computeIfAbsent(target, key -> new HashSet<>());
    }

    private void findKnown() {
        for (String path : files.keySet()) {
            GuestPath guest = GuestPath.parse(path);
            if (guest != null) {
                guests.put(guest, GuestDefinition.of(files.get(path)));
                known(Target.GUEST).add(Long.toString(guest.id()));
            }
            if (path.startsWith(GuestPath.NODES)) {
                directories.add(path.split("/")[1]);
            }
            Target target = Reference.DEFINITIONS.get(path);
            if (target != null) {
                sections(path).forEach(section -> known(target).add(section.id()));
            }
        }
        known(Target.NODE).addAll(directories);
        known(Target.STORAGE).add("local"); // Proxmox has it without a definition, too
        known(Target.USER).add("root@pam");
        for (Section line : SectionFile.ofLines(text("user.cfg")).sections()) {
            String[] fields = line.lines().get(0).strip().split(":");
            switch (fields.length > 1 ? fields[0] : "") {
                case "user" -> known(Target.USER).add(fields[1]);
                case "group" -> known(Target.USER).add("@" + fields[1]);
                case "pool" -> pools.put(fields[1], fields.length > 3 ? fields[3] : "");
                default -> {} // other lines define nothing
            }
        }
        known(Target.POOL).addAll(pools.keySet());
        for (Section node : sections("sdn/fabrics.cfg")) {
            if (node.has("role", "external")) {
                known(Target.NODE).add(node.id().substring(node.id().indexOf('_') + 1));
            }
        }
    }

    private void findMissing() {
        List<String> paths = new ArrayList<>(References.files());
        guests.keySet().forEach(guest -> paths.add(guest.toString()));
        paths.removeAll(OF_OTHERS);
        paths.removeIf(path -> !files.containsKey(path));
        for (String path : paths) {
            String label = Printable.path(path);
            try {
                for (Section part :
                        References.read(path, Optional.of(files.get(path))).sections()) {
                    for (Named named : References.names(path, part)) {
                        if (!isKnown(named)) {
                            missing.add(named);
                            add(
                                    label + ", " + Printable.name(part.id()),
                                    "names %s %s, which does not exist",
                                    named.target().name().toLowerCase(Locale.ROOT),
                                    Printable.name(named.name()));
                        }
                    }
                }
            } catch (UserException unreadable) {
                add(label, "%s", unreadable.getMessage().replace(label + ", ", ""));
            }
        }
    }

    private boolean isKnown(Named named) {
        boolean isUser = named.target() == Target.USER; // maybe with a token
        return known(named.target())
                .contains(isUser ? named.name().split("!", 2)[0] : named.name());
    }

    /** Two guests with one disk damage it; with one address they lose connections. */
    private void findTwins() {
        Map<String, Set<String>> owners = new TreeMap<>();
        Set<String> shared = new HashSet<>();
        for (Section storage : sections("storage.cfg")) {
            if (StorageTypes.isShared(storage)) {
                shared.add(storage.id());
            }
        }
        for (Map.Entry<GuestPath, GuestDefinition> guest : guests.entrySet()) {
            GuestDefinition config = guest.getValue();
            Set<String> own = new HashSet<>();
            config.networkCards().forEach(card -> own.add("network card " + card));
            config.uuids().forEach(uuid -> own.add("UUID " + uuid));
            for (String disk : config.disks()) {
                boolean isShared = shared.contains(disk.split(":")[0]);
                own.add("disk " + disk + (isShared ? "" : " on " + guest.getKey().node()));
            }
            String id = Long.toString(guest.getKey().id());
            own.forEach(what -> owners.computeIfAbsent(what, key -> new TreeSet<>()).add(id));
        }
        owners.forEach(
                (what, ids) -> {
                    if (ids.size() > 1) {
                        String twins = "guests " + String.join(", ", ids);
                        add(twins, "have the same %s", Printable.name(what));
                    }
                });
    }

    private void checkMembers() {
        if (!files.containsKey(CorosyncConf.PATH)) {
            return;
        }
        Conf read = Conf.of(files.get(CorosyncConf.PATH));
        if (read.parsed().isEmpty()) {
            add(CorosyncConf.PATH, "%s", read.fault());
            return;
        }
        List<ConfiguredCluster.Node> nodes = read.parsed().get().nodes();
        Set<String> members = new TreeSet<>();
        Set<Integer> ids = new HashSet<>();
        for (ConfiguredCluster.Node node : nodes) {
            members.add(Names.ofText(node.name()));
            ids.add(node.id());
        }
        if (Math.min(members.size(), ids.size()) < nodes.size()) {
            add(CorosyncConf.PATH, "two nodes have the same name or id");
        }
        String conf = text(CorosyncConf.PATH);
        List<Integer> given = numbers("quorum_votes", conf);
        int votes = nodes.size() - given.size() + given.stream().mapToInt(vote -> vote).sum();
        for (int expected : numbers("expected_votes", conf)) {
            if (expected != votes && !conf.contains("device {")) {
                String text = "expected_votes is %d, and the nodes have %d";
                add(CorosyncConf.PATH, text, expected, votes);
            }
        }
        if (numbers("two_node", conf).contains(1) && nodes.size() != 2) {
            add(
                    CorosyncConf.PATH,
                    "two_node is set, and the cluster has %s",
                    Plural.of(nodes.size(), "node"));
        }
        for (String node : directories) {
            if (!members.remove(node)) {
                add(
                        Printable.path(GuestPath.NODES + node),
                        "is no member of the cluster; if it is gone for good, run 'jpmxcfs node remove %s'",
                        Printable.name(node));
            }
        }
        for (String node : members) {
            String text = "%s has no directory in nodes/: it has never served under this name";
            add(CorosyncConf.PATH, text, Printable.name(node));
        }
    }

    /** A witness that is a guest goes with the node that it is to replace. */
    private void checkWitness() {
        List<Member> members;
        try {
            members = CorosyncConf.parse(Names.toBytes(text(CorosyncConf.PATH))).members();
        } catch (CorosyncException none) {
            return; // the cluster uses Corosync, or there is none
        }
        for (Member member : members) {
            if (member.kind() != Member.Kind.WITNESS) {
                continue;
            }
            Pattern address = Pattern.compile("\\bip6?=" + Pattern.quote(member.address()) + "\\b");
            for (Map.Entry<GuestPath, GuestDefinition> guest : guests.entrySet()) {
                GuestDefinition config = guest.getValue();
                if (config.name().equals(member.name()) || address.matcher(config.text()).find()) {
                    add(
                            "guest " + guest.getKey().id(),
                            "seems to be the witness %s, which would be gone with its node: move that to a machine outside the cluster",
                            member.name());
                }
            }
        }
    }

    private static List<Integer> numbers(String key, String conf) {
        return Pattern.compile("\\b" + key + ":\\s*(\\d{1,6})\\b")
                .matcher(conf)
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .toList();
    }

    private void checkFirewall() {
        FirewallFile cluster = FirewallFile.of(text(RULES), Optional.empty());
        for (String path : files.keySet()) {
            if (path.endsWith(".fw")) {
                Optional<FirewallFile> other =
                        Optional.of(cluster).filter(c -> !path.equals(RULES));
                String place = Printable.path(path) + ", line ";
                FirewallFile.of(text(path), other)
                        .ignored()
                        .forEach(
                                (line, why) ->
                                        add(
                                                place + line,
                                                "Proxmox ignores it: %s",
                                                Printable.name(why)));
            }
        }
    }

    private void checkBackups() {
        Set<String> unsaved = new TreeSet<>(known(Target.GUEST));
        for (Section job : sections("jobs.cfg")) {
            if (!job.type().equals("vzdump") || job.has("enabled", "0")) {
                continue;
            }
            Set<String> chosen = new HashSet<>();
            if (job.has("all", "1")) {
                chosen.addAll(known(Target.GUEST));
            }
            chosen.addAll(SectionFile.items(job.property("vmid").orElse("")));
            chosen.addAll(SectionFile.items(job.property("pool").map(pools::get).orElse("")));
            SectionFile.items(job.property("exclude").orElse("")).forEach(chosen::remove);
            Set<String> others = new HashSet<>(directories);
            others.removeIf(node -> job.allows("node", node));
            for (GuestPath guest : guests.keySet()) {
                String id = Long.toString(guest.id());
                if (chosen.contains(id) && !others.contains(guest.node())) {
                    unsaved.remove(id);
                }
            }
        }
        if (!unsaved.isEmpty() && !text("vzdump.cron").contains(" vzdump ")) {
            String listed = String.join(", ", unsaved.stream().limit(LISTED_MAX).toList());
            String rest = unsaved.size() > LISTED_MAX ? " and more" : "";
            String text = "no backup job covers %s: %s%s";
            findings.add(
                    new Finding(
                            "jobs.cfg",
                            text.formatted(Plural.of(unsaved.size(), "guest"), listed, rest),
                            true));
        }
    }
}
