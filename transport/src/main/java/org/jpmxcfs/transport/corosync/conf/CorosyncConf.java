package org.jpmxcfs.transport.corosync.conf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.Section.Setting;
import org.jpmxcfs.transport.pki.NodeName;

/**
 * A {@code corosync.conf}: which nodes belong to the cluster, in a file that Proxmox's own tools
 * read and write too. All other text (sections, keys, comments, their order and spacing) is kept
 * byte for byte; an edit changes only the lines that it concerns. Immutable.
 *
 * <p>Each node has one vote and a majority decides. Keys that would change that rule for Corosync,
 * such as {@code two_node} or a quorum device, have no effect, see {@link #withoutEffect}: the
 * cluster is then more careful than the file asks for.
 */
public final class CorosyncConf {
    public static final String PATH = "corosync.conf";

    /** TCP port on which a node listens for its peers, unless {@code jpmxcfs_port} says another. */
    public static final int DEFAULT_PORT = 5410;

    /** Most members of a Raft cluster. A file may name more, since Corosync has no such limit. */
    public static final int NODES_MAX = Limits.MEMBERS_MAX;

    /** Most letters of a cluster's name, as in Proxmox. */
    public static final int CLUSTER_NAME_MAX = 15;

    static final String NODE_LIST = "nodelist";
    static final String NODE = "node";

    /**
     * Section of members without a mount, each in a section that is named after its kind. Corosync
     * and Proxmox ignore it.
     */
    private static final String OWN = "jpmxcfs";

    /** Proxmox does not see members without a mount, and gives a new node the lowest free id. */
    private static final long MOUNTLESS_ID_MIN = 1000;

    private static final String PORT = "jpmxcfs_port";

    /** Marks the section of a node that is no member any more; see {@link #withSeparated}. */
    private static final String SEPARATED = "jpmxcfs_separated";

    private static final String INTERFACE = "interface";

    /** Corosync's {@code knet_link_priority} of a link that has none; the highest is used. */
    private static final long DEFAULT_PRIORITY = 1;

    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9._:-]+");

    /** Switches of votequorum(5) by which fewer nodes than a majority can decide. */
    private static final Set<String> QUORUM_SWITCHES =
            Set.of(
                    "two_node",
                    "wait_for_all",
                    "last_man_standing",
                    "auto_tie_breaker",
                    "allow_downscale");

    private static final long VERSION_MAX = 1L << 53; // exact also where a reader takes doubles
    private static final String VERSION = "config_version";

    private final List<String> lines;
    private final Section file;
    private final List<Member> members;
    private final LinkTable links;
    private final String clusterName;
    private final Setting version;

    private CorosyncConf(List<String> lines) throws CorosyncException {
        this.lines = List.copyOf(lines);
        file = Section.read(lines);
        Section totem = file.only("totem");
        clusterName = totem.require("cluster_name").value();
        version = totem.require(VERSION);
        number(version, 0, VERSION_MAX);
        members = readMembers(file);
        links = readLinks(totem);
    }

    private static List<Member> readMembers(Section file) throws CorosyncException {
        Section list = file.only(NODE_LIST);
        Map<String, Integer> linesOfUnique = new HashMap<>(); // by name, id and address
        List<Member> members = new ArrayList<>();
        for (Section node : memberSections(file)) {
            members.add(readMember(node, linesOfUnique));
        }
        if (list.all(NODE).stream().allMatch(CorosyncConf::isSeparated)) {
            throw CorosyncException.at(list.firstLine(), "section 'nodelist' lists no nodes");
        }
        return List.copyOf(members);
    }

    private LinkTable readLinks(Section totem) throws CorosyncException {
        long[] priorities = new long[LinkAddress.LINKS_MAX];
        Arrays.fill(priorities, DEFAULT_PRIORITY);
        for (Section section : totem.all(INTERFACE)) {
            Setting priority = Section.last(List.of(section), "knet_link_priority");
            long link = linkOf(section);
            if (link < priorities.length && priority.isNumber()) {
                priorities[(int) link] = priority.number();
            }
        }
        Map<Integer, List<LinkAddress>> byMember = new HashMap<>();
        Iterator<Section> sections = memberSections(file).iterator();
        for (Member member : members) {
            List<LinkAddress> addresses = new ArrayList<>();
            addressesOf(sections.next())
                    .forEach((link, at) ->
                            addresses.add(new LinkAddress(link, at.value(), member.port())));
            // The sort is stable: of links with one priority, the lowest comes first.
            addresses.sort(Comparator.comparingLong(address -> -priorities[address.link()]));
            byMember.put(member.id(), List.copyOf(addresses));
        }
        return new LinkTable(byMember);
    }

    private static long linkOf(Section totemInterface) {
        return Section.last(List.of(totemInterface), "linknumber").number();
    }

    /**
     * The addresses of a member by link. Only the first must be valid, since versions that read no
     * others have accepted such files.
     */
    private static SortedMap<Integer, Setting> addressesOf(Section node) throws CorosyncException {
        SortedMap<Integer, Setting> found = new TreeMap<>();
        for (int link = 1; link < LinkAddress.LINKS_MAX; link++) {
            Setting address = Section.last(List.of(node), addressKey(link));
            if (isAddress(address.value())) {
                found.put(link, address);
            }
        }
        if (found.isEmpty() || node.find(addressKey(0)) != null) {
            found.put(0, node.require(addressKey(0)));
        }
        return found;
    }

    private static String addressKey(int link) {
        return "ring" + link + "_addr";
    }

    private static List<Section> memberSections(Section file) throws CorosyncException {
        List<Section> found = new ArrayList<>(file.only(NODE_LIST).all(NODE));
        found.removeIf(CorosyncConf::isSeparated);
        for (Section own : file.all(OWN)) {
            own.sections().stream().filter(section -> kindOf(section) != null).forEach(found::add);
        }
        return found;
    }

    private static boolean isSeparated(Section node) {
        return valueOf(node, SEPARATED).equals("1");
    }

    private static String valueOf(Section node, String key) {
        return Section.last(List.of(node), key).value();
    }

    private static List<Section> separatedSections(Section file) {
        return file.all(NODE_LIST).stream()
                .flatMap(list -> list.all(NODE).stream())
                .filter(CorosyncConf::isSeparated)
                .toList();
    }

    private static List<String> separatedNames(Section file) {
        return separatedSections(file).stream().map(node -> valueOf(node, "name")).toList();
    }

    /** The names of the separated nodes that still have a section. Corosync would count them. */
    public List<String> separatedNodes() {
        return separatedNames(file);
    }

    /** The same for a file that {@link #parse} may refuse; none if its syntax is wrong. */
    public static List<String> separatedNodesIn(byte[] content) {
        try {
            return separatedNames(Section.read(content));
        } catch (CorosyncException malformed) {
            return List.of();
        }
    }

    /** Whether the file has a section of a member with this name, or of a separated node. */
    public boolean lists(String name) throws CorosyncException {
        return member(name).isPresent() || separatedNodes().contains(name);
    }

    /** The kind of the member that a section describes; null if it is of something else. */
    private static Kind kindOf(Section section) {
        return Stream.of(Kind.values())
                .filter(kind -> sectionOf(kind).equals(section.name()))
                .findFirst()
                .orElse(null);
    }

    private static String sectionOf(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private static Member readMember(Section node, Map<String, Integer> linesOfUnique)
            throws CorosyncException {
        Setting name = node.require("name");
        if (!NodeName.isValid(name.value())) {
            throw CorosyncException.at(
                    name.line(),
                    "a node's name must consist of at most 63 letters, digits and hyphens");
        }
        Setting id = node.require("nodeid");
        SortedMap<Integer, Setting> addresses = addressesOf(node);
        Setting address = addresses.get(addresses.firstKey());
        if (!isAddress(address.value())) {
            throw CorosyncException.at(
                    address.line(), "ring0_addr is neither an IP address nor a host name");
        }
        Setting votes = node.find("quorum_votes");
        if (votes != null && number(votes, 0, Limits.U32_MAX) != 1) {
            throw CorosyncException.at(
                    votes.line(),
                    "quorum_votes is " + votes.value() + "; each node must have exactly 1 vote");
        }
        Setting port = node.find(PORT);
        Member member =
                new Member(
                        (int) number(id, 1, Limits.U32_MAX),
                        name.value(),
                        address.value(),
                        port == null ? DEFAULT_PORT : (int) number(port, 1, 65_535),
                        kindOf(node) != Kind.STANDBY,
                        kindOf(node));
        requireNew(name, "node name " + name.value(), linesOfUnique);
        requireNew(id, "node id " + Integer.toUnsignedString(member.id()), linesOfUnique);
        requireNew(
                address, "address " + member.address() + " port " + member.port(), linesOfUnique);
        return member;
    }

    private static void requireNew(Setting setting, String what, Map<String, Integer> linesOfUnique)
            throws CorosyncException {
        Integer other = linesOfUnique.putIfAbsent(what, setting.line());
        if (other != null) {
            throw CorosyncException.at(
                    setting.line(), "%s is already used at line %d".formatted(what, other));
        }
    }

    private static long number(Setting setting, long min, long max) throws CorosyncException {
        if (setting.isNumber() && setting.number() >= min && setting.number() <= max) {
            return setting.number();
        }
        throw CorosyncException.at(
                setting.line(),
                "%s is not a number from %d to %d".formatted(setting.key(), min, max));
    }

    /** Reads a file. */
    public static CorosyncConf parse(byte[] content) throws CorosyncException {
        if (content.length > Limits.FILE_BYTES_MAX) {
            throw new CorosyncException("corosync.conf is larger than 1 MiB");
        }
        return new CorosyncConf(Arrays.asList(Names.ofBytes(content).split("\n", -1)));
    }

    /** The file of a new cluster, as {@code pvecm create} makes it. */
    public static CorosyncConf fresh(String clusterName, Member node) throws CorosyncException {
        if (!isClusterName(clusterName)) {
            throw new CorosyncException(
                    "a cluster's name must consist of at most %d letters, digits and hyphens"
                            .formatted(CLUSTER_NAME_MAX));
        }
        String text =
                """
                logging {
                  debug: off
                  to_syslog: yes
                }

                nodelist {
                %s
                }

                quorum {
                  provider: corosync_votequorum
                }

                totem {
                  cluster_name: %s
                  config_version: 1
                  interface {
                    linknumber: 0
                  }
                  ip_version: ipv4-6
                  link_mode: passive
                  secauth: on
                  token_coefficient: 125
                  version: 2
                }
                """
                        .formatted(String.join("\n", nodeLines(node, 0, "  ")), clusterName);
        return new CorosyncConf(Arrays.asList(text.split("\n", -1)));
    }

    public static boolean isClusterName(String text) {
        return text.length() <= CLUSTER_NAME_MAX && NodeName.isValid(text);
    }

    public static boolean isAddress(String text) {
        return text.length() <= Limits.ADDRESS_BYTES_MAX && ADDRESS.matcher(text).matches();
    }

    /** All members, the nodes first, in the order of the file. All but standbys vote. */
    public List<Member> members() {
        return members;
    }

    /** The addresses of all members on all links. */
    public LinkTable links() {
        return links;
    }

    /** The members that Proxmox knows. */
    public List<Member> nodes() {
        return members.stream().filter(member -> member.kind() == Kind.NODE).toList();
    }

    public Optional<Member> member(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    public Optional<Member> member(int id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** Settings of the quorum that this cluster ignores, one line for each; normally none. */
    public List<String> withoutEffect() {
        List<String> ignored = new ArrayList<>();
        for (Section quorum : file.all("quorum")) {
            for (Setting setting : quorum.settings()) {
                if (isOtherQuorum(setting)) {
                    String line = setting.key() + ": " + setting.value();
                    ignored.add(withoutEffect(setting.line(), line));
                }
            }
            for (Section device : quorum.all("device")) {
                ignored.add(withoutEffect(device.firstLine(), "the quorum device"));
            }
        }
        return ignored;
    }

    private boolean isOtherQuorum(Setting setting) {
        return setting.key().equals("expected_votes")
                ? !setting.value().equals(Integer.toString(nodes().size()))
                : QUORUM_SWITCHES.contains(setting.key()) && !setting.value().equals("0");
    }

    private static String withoutEffect(int line, String what) {
        return "corosync.conf, line %d: %s has no effect; each node has 1 vote, and a majority of all nodes decides"
                .formatted(line, what);
    }

    /**
     * An id that no member has or has had. A node gets the next one after the highest so far, a
     * member without a mount the first from {@value #MOUNTLESS_ID_MIN} on.
     *
     * @param used ids that members have had, whether they are here or not
     */
    public long nextNodeId(Set<Integer> used, Kind kind) {
        Set<Long> taken =
                Stream.concat(used.stream(), members.stream().map(Member::id))
                        .map(Integer::toUnsignedLong)
                        .collect(Collectors.toSet());
        long highest = taken.stream().filter(id -> id < MOUNTLESS_ID_MIN).reduce(0L, Math::max);
        return LongStream.iterate(kind == Kind.NODE ? highest + 1 : MOUNTLESS_ID_MIN, id -> id + 1)
                .filter(id -> !taken.contains(id))
                .findFirst()
                .orElseThrow();
    }

    public String clusterName() {
        return clusterName;
    }

    public long configVersion() {
        return Long.parseLong(version.value());
    }

    /** The next version of the file, with one more member at the end. */
    public CorosyncConf withNode(Member node) throws CorosyncException {
        List<String> edited = nextVersion();
        int firstLink = links.numbers().get(0);
        if (node.kind() == Kind.NODE) {
            List<Section> nodes = file.only(NODE_LIST).all(NODE);
            Section last = nodes.get(nodes.size() - 1);
            String indent = indent(lines.get(last.firstLine() - 1));
            edited.addAll(last.lastLine(), nodeLines(node, firstLink, indent));
        } else {
            List<String> added = new ArrayList<>(List.of("", OWN + " {"));
            added.addAll(nodeLines(node, firstLink, "  "));
            added.add("}");
            List<Section> own = file.all(OWN);
            Section before = own.isEmpty() ? file.only(NODE_LIST) : own.get(own.size() - 1);
            edited.addAll(before.lastLine(), added);
        }
        return new CorosyncConf(edited).withoutConflicts();
    }

    /** This version, without the separated nodes for which Corosync would reject it. */
    private CorosyncConf withoutConflicts() throws CorosyncException {
        List<String> rest = new ArrayList<>(lines);
        List<Section> separated = separatedSections(file);
        for (int i = separated.size() - 1; i >= 0; i--) { // backwards, so line numbers stay valid
            Section former = separated.get(i);
            if (conflicts(former)) {
                rest.subList(former.firstLine() - 1, former.lastLine()).clear();
            }
        }
        return rest.size() == lines.size() ? this : new CorosyncConf(rest);
    }

    /** Whether a separated node has other links, or the name, id or address of a member. */
    private boolean conflicts(Section former) throws CorosyncException {
        SortedMap<Integer, Setting> addresses = addressesOf(former);
        if (!List.copyOf(addresses.keySet()).equals(links.numbers())) {
            return true;
        }
        Set<String> hosts =
                addresses.values().stream().map(Setting::value).collect(Collectors.toSet());
        return member(valueOf(former, "name")).isPresent()
                || member((int) Section.last(List.of(former), "nodeid").number()).isPresent()
                || links.all().stream().anyMatch(used -> hosts.contains(used.host()));
    }

    /**
     * The next version of the file, in which a node is no member but keeps its section, because
     * {@code pvecm delnode} fails without one. Older versions take it for a member. A later edit
     * drops the section if Corosync would otherwise reject the file.
     */
    public CorosyncConf withSeparated(String name) throws CorosyncException {
        Section node = node(name);
        List<String> edited = nextVersion();
        String indent = indent(lines.get(node.require("name").line() - 1));
        insertBeforeEnd(edited, node, indent + SEPARATED + ": 1");
        return ofEdited(edited);
    }

    /** The next version of the file, without one member or separated node. */
    public CorosyncConf withoutNode(String name) throws CorosyncException {
        int former = member(name).isPresent() ? -1 : separatedNodes().indexOf(name);
        Section node = former < 0 ? node(name) : separatedSections(file).get(former);
        int before = node.firstLine() - 1;
        int last = node.lastLine();
        for (Section own : file.all(OWN)) {
            if (own.sections().equals(List.of(node))) { // it goes, too, as it was added
                boolean hasBlank = own.firstLine() > 1 && lines.get(own.firstLine() - 2).isBlank();
                before = own.firstLine() - (hasBlank ? 2 : 1);
                last = own.lastLine();
            }
        }
        List<String> edited = nextVersion();
        edited.subList(before, last).clear();
        return new CorosyncConf(edited);
    }

    /** The next version of the file, with another name for one node. */
    public CorosyncConf withName(String name, String next) throws CorosyncException {
        List<String> edited = nextVersion();
        replace(edited, node(name).require("name"), next);
        return new CorosyncConf(edited).withoutConflicts();
    }

    /**
     * The next version of the file, with other or further addresses for some members.
     *
     * @param addresses by the names of the members, and then by link
     * @throws CorosyncException when there is no such member, or an address is none or taken
     */
    public CorosyncConf withAddresses(Map<String, Map<Integer, String>> addresses)
            throws CorosyncException {
        List<String> edited = nextVersion();
        for (Map.Entry<String, Map<Integer, String>> wanted : addresses.entrySet()) {
            setAddresses(edited, wanted.getKey(), wanted.getValue());
        }
        return checked(edited);
    }

    /**
     * This version of the file, with more addresses for a member that it has just got.
     *
     * @param further for the links of the cluster after its first one, and then for new links
     */
    public CorosyncConf withFurtherAddresses(String name, List<String> further)
            throws CorosyncException {
        if (further.isEmpty()) {
            return this;
        }
        List<Integer> numbers = links.numbers();
        Map<Integer, String> addresses = new HashMap<>();
        int link = numbers.get(0);
        for (int i = 1; i <= further.size(); i++) {
            link = i < numbers.size() ? numbers.get(i) : link + 1;
            addresses.put(link, further.get(i - 1));
        }
        List<String> edited = new ArrayList<>(lines);
        setAddresses(edited, name, addresses);
        return checked(edited);
    }

    /**
     * Added lines share an element with the end of their section, so that line numbers stay valid.
     */
    private void setAddresses(List<String> edited, String name, Map<Integer, String> addresses)
            throws CorosyncException {
        Section node = node(name);
        String indent = indent(lines.get(node.require("name").line() - 1));
        for (Map.Entry<Integer, String> wanted : new TreeMap<>(addresses).entrySet()) {
            String address = wanted.getValue();
            if (wanted.getKey() >= LinkAddress.LINKS_MAX) {
                throw new CorosyncException(
                        "a cluster can have at most %d links; give %s fewer addresses"
                                .formatted(LinkAddress.LINKS_MAX, name));
            }
            if (!isAddress(address)) {
                throw new CorosyncException(
                        "'%s' is neither an IP address nor a host name".formatted(address));
            }
            String key = addressKey(wanted.getKey());
            Setting present = node.find(key);
            if (present == null) {
                insertBeforeEnd(edited, node, indent + key + ": " + address);
            } else {
                replace(edited, node.require(key), address);
            }
        }
    }

    private static void insertBeforeEnd(List<String> edited, Section section, String line) {
        String end = edited.get(section.lastLine() - 1);
        int brace = end.lastIndexOf('\n') + 1;
        edited.set(
                section.lastLine() - 1,
                end.substring(0, brace) + line + "\n" + end.substring(brace));
    }

    /** The file with edited addresses; a new link gets its section in {@code totem}. */
    private CorosyncConf checked(List<String> edited) throws CorosyncException {
        LinkTable next = ofEdited(edited).links;
        Set<String> taken = new HashSet<>();
        for (LinkAddress address : next.all()) {
            if (!taken.add(address.host() + " " + address.port())) {
                throw new CorosyncException(
                        "address %s with port %d is already in use; each member needs a unique address and port on each link"
                                .formatted(address.host(), address.port()));
            }
        }
        Section totem = file.only("totem");
        String indent = indent(lines.get(version.line() - 1));
        for (int link : next.numbers()) {
            if (!links.numbers().contains(link)
                    && totem.all(INTERFACE).stream().noneMatch(known -> linkOf(known) == link)) {
                for (String line : List.of(INTERFACE + " {", "  linknumber: " + link, "}")) {
                    insertBeforeEnd(edited, totem, indent + line);
                }
            }
        }
        return ofEdited(edited).withoutConflicts();
    }

    private static CorosyncConf ofEdited(List<String> edited) throws CorosyncException {
        return new CorosyncConf(Arrays.asList(String.join("\n", edited).split("\n", -1)));
    }

    private Section node(String name) throws CorosyncException {
        for (Section node : memberSections(file)) {
            if (node.require("name").value().equals(name)) {
                return node;
            }
        }
        throw new CorosyncException(
                "corosync.conf names no node %s; 'jpmxcfs cluster status' lists the members"
                        .formatted(name));
    }

    public byte[] toBytes() {
        return Names.toBytes(String.join("\n", lines));
    }

    private List<String> nextVersion() {
        List<String> edited = new ArrayList<>(lines);
        replace(edited, version, Long.toString(configVersion() + 1));
        return edited;
    }

    private static void replace(List<String> lines, Setting setting, String value) {
        String line = lines.get(setting.line() - 1);
        int from = line.indexOf(setting.value(), line.indexOf(':') + 1);
        String rest = line.substring(from + setting.value().length());
        lines.set(setting.line() - 1, line.substring(0, from) + value + rest);
    }

    private static List<String> nodeLines(Member node, int link, String indent) {
        List<String> lines = new ArrayList<>(List.of(sectionOf(node.kind()) + " {"));
        if (node.port() != DEFAULT_PORT) {
            lines.add("  " + PORT + ": " + node.port());
        }
        lines.add("  name: " + node.name());
        lines.add("  nodeid: " + Integer.toUnsignedString(node.id()));
        if (node.kind() == Kind.NODE) {
            lines.add("  quorum_votes: 1");
        }
        lines.add("  " + addressKey(link) + ": " + node.address());
        lines.add("}");
        lines.replaceAll(line -> indent + line);
        return lines;
    }

    private static String indent(String line) {
        return line.substring(0, line.length() - line.stripLeading().length());
    }
}
