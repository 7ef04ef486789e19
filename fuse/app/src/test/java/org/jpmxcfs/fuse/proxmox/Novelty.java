package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Something that a later Proxmox might add to its files: a replacement in their text.
 *
 * @param isOfObjects whether it is part of each object, and so comes and goes with it. Otherwise it
 *     stands alone in its file.
 * @param replacement has {@code NAME} and {@code VALUE} in the places of made-up words
 */
record Novelty(String name, boolean isOfObjects, String paths, String place, String replacement) {
    /** Begins each made-up word. It sorts last, so Proxmox's order is the order of addition. */
    static final String MARK = "zz";

    private static final String GUESTS = "nodes/.*/\\d+\\.conf";
    private static final String USERS = "user\\.cfg";
    private static final String STORAGES = "storage\\.cfg";
    private static final String SECTIONS =
            "(storage|jobs|domains|status|notifications|replication|(ha|sdn)/[a-z]+)\\.cfg";
    private static final String MAPPINGS = "mapping/.*";
    private static final String HOSTS = "datacenter\\.cfg|nodes/[^/]+/config";
    private static final String FIREWALLS = ".*\\.fw";
    private static final String HEADER = "(?m)^\\S.*\\n";
    private static final String START = "\\A";
    private static final String END = "\\z";
    private static final String BEFORE_GRANTS = "(?s)\\A.*?(?=(?<=\\n)acl:|\\z)";

    private static final List<Novelty> ALL =
            List.of(
                    inObjects("setting", GUESTS, "(?s)\\A.*?(?=\\n\\[|\\z)", "$0NAME2x.y: VALUE\n"),
                    inObjects(
                            "list",
                            GUESTS,
                            "(?s)\\A.*?(?=\\n\\[|\\z)",
                            "$0NAME: VALUE\nNAME: last\n"),
                    inObjects("option", GUESTS, "(?m)^net\\d+: .*", "$0,NAME=VALUE"),
                    inObjects("special section", GUESTS, END, "\n[special:NAME]\nlevel: VALUE\n"),
                    inObjects("guest section", GUESTS, END, "\n[pve:NAME]\nlevel: VALUE\n"),
                    inObjects("user field", USERS, "(?m)^(user|token):.*", "$0VALUE:"),
                    inObjects("group field", USERS, "(?m)^(group|role):.*", "$0:VALUE:"),
                    inObjects("pool field", USERS, "(?m)^pool:.*", "$0later/z/VALUE:NAME:"),
                    inObjects("acl field", USERS, "(?m)^acl:.*", "$0VALUE:"),
                    inObjects("property", SECTIONS + "|" + MAPPINGS, HEADER, "$0\tNAME VALUE\n"),
                    inObjects(
                            "repeated property", STORAGES, HEADER, "$0\tNAME VALUE\n\tNAME last\n"),
                    alone(
                            "type of resource",
                            "ha/rules\\.cfg",
                            START,
                            "node-affinity: NAMEr\n\tresources NAME:VALUE,NAME:77\n\n"),
                    inObjects("type of mapping", MAPPINGS, HEADER, "$0\ttype VALUE\n"),
                    inObjects("content type", STORAGES, "(?m)^\\tcontent .*", "$0,VALUE"),
                    inObjects("condition", FIREWALLS, "(?m)^(IN|OUT) [^#\\n]*+$", "$0 -NAME VALUE"),
                    alone("type of line", USERS, BEFORE_GRANTS, "$0NAME:bob@pve:VALUE:\n"),
                    alone("type of section", SECTIONS, START, "NAME: NAME\n\tlevel VALUE\n\n"),
                    alone("host option", HOSTS, START, "NAME.x: a=1,b=VALUE\n"),
                    alone("host section", HOSTS, END, "[NAME]\nkeyboard: VALUE\n"),
                    alone(
                            "firewall option",
                            FIREWALLS,
                            END,
                            "\n[OPTIONS]\nNAME-x: a VALUE\nNAME-x: last\n"),
                    alone("type of rule", FIREWALLS, END, "\n[RULES]\nNAME ACCEPT VALUE\n"),
                    alone("firewall section", FIREWALLS, END, "\n[NAME]\nto VALUE\n"),
                    alone("named section", FIREWALLS, END, "\n[NAME Out] # x\nenable: VALUE\n"));

    private static Novelty inObjects(String name, String paths, String place, String replacement) {
        return new Novelty(name, true, paths, place, replacement);
    }

    private static Novelty alone(String name, String paths, String place, String replacement) {
        return new Novelty(name, false, paths, place, replacement);
    }

    /** All kinds, each with another made-up name. */
    static List<Novelty> all(Random random) {
        return ALL.stream()
                .map(it ->
                        new Novelty(
                                it.name,
                                it.isOfObjects,
                                it.paths,
                                it.place,
                                it.replacement.replace("NAME", word(random))))
                .toList();
    }

    static String word(Random random) {
        return MARK
                + random.ints(6, 'a', 'h')
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining());
    }

    /**
     * A tree with this novelty.
     *
     * @param files those that get it if it stands alone
     */
    Map<String, String> addedTo(Map<String, String> tree, Set<String> files, String value) {
        Map<String, String> next = new TreeMap<>(tree);
        Pattern pattern = Pattern.compile(place);
        next.replaceAll((path, text) ->
                path.matches(paths) && (isOfObjects || files.contains(path))
                        ? pattern.matcher(text).replaceAll(replacement.replace("VALUE", value))
                        : text);
        return next;
    }

    /**
     * The sorted lines of a tree, each after its file and the header above it. This compares trees
     * without the readers that are under test.
     */
    static List<String> linesOf(Map<String, String> tree) {
        List<String> lines = new ArrayList<>();
        tree.forEach((path, text) -> {
            String headers = path.matches(SECTIONS + "|" + MAPPINGS) ? "\\S.*" : "\\[.*";
            String header = "";
            for (String line : text.lines().filter(it -> !it.isBlank()).toList()) {
                header = line.matches(headers) ? line : header;
                if (!line.matches("\\[(OPTIONS|RULES)]")) { // which may be there twice
                    lines.add(path + " | " + header + " | " + line);
                }
            }
        });
        Collections.sort(lines);
        return lines;
    }
}
