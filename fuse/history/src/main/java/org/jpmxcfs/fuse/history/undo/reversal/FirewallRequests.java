package org.jpmxcfs.fuse.history.undo.reversal;

import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.CREATE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.DELETE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.SET;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.reversal.RequestPlanner.Call;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * The requests that change a firewall. Each state between them is in effect, so there is a way only
 * if one request makes all the difference: for the options, one rule, one alias, one member of an
 * IP set, or the creation or removal of an empty set or group.
 */
final class FirewallRequests {
    private static final String RULES = "rules";
    private static final String COMMENT = "comment";
    private static final String DISABLED = "|";

    private FirewallRequests() {}

    static NoRequestException severalEdits() {
        return new NoRequestException(
                "the undo needs several edits of a firewall, and Proxmox would enforce the incomplete rules between those edits");
    }

    /** Proxmox puts a new rule first, so it stays disabled until it has been moved to its place. */
    static List<ObjectChange> parts(ObjectChange change) {
        Optional<SettingChange> edit = change.setting(RULES).filter(_ -> isOfOneSetting(change));
        List<String> before = ValueForm.LINES.itemsOf(edit.flatMap(SettingChange::before));
        List<String> after = ValueForm.LINES.itemsOf(edit.flatMap(SettingChange::after));
        int place = firstDifference(before, after);
        if (after.size() != before.size() + 1
                || place == 0
                || !without(after, place).equals(before)) {
            return List.of(change);
        }
        String rule = after.get(place);
        String disabled = rule.startsWith(DISABLED) ? rule : DISABLED + rule;
        List<List<String>> states =
                Stream.of(before, with(before, 0, disabled), with(before, place, disabled), after)
                        .distinct()
                        .toList();
        List<ObjectChange> parts = new ArrayList<>();
        for (int i = 1; i < states.size(); i++) {
            Optional<String> from = Optional.of(ValueForm.LINES.join(states.get(i - 1)));
            Optional<String> to = Optional.of(ValueForm.LINES.join(states.get(i)));
            parts.add(
                    new ObjectChange(
                            change.key(),
                            Effect.CHANGED,
                            List.of(edit.orElseThrow().with(from, to))));
        }
        return List.copyOf(parts);
    }

    private static boolean isOfOneSetting(ObjectChange change) {
        return change.effect() == Effect.CHANGED && change.settings().size() == 1;
    }

    /**
     * The request for one of the {@link #parts}. The route of a guest's firewall lacks its guest.
     */
    static Call call(String route, Optional<String> guestRoute, ObjectChange part)
            throws NoRequestException {
        ObjectKey key = part.key();
        if (key.isUnknownSection()) {
            throw new NoRequestException(
                    "Proxmox's API cannot edit an unknown section of a firewall");
        } else if (key.kind() == ObjectKind.GUEST_FIREWALL && guestRoute.isEmpty()) {
            throw new NoRequestException("the guest of this firewall no longer exists");
        }
        String[] section = key.section().split(" ", 2);
        boolean isSet = section[0].equals(FirewallLine.IPSET);
        String all =
                guestRoute.orElse("")
                        + route
                        + "/"
                        + (section[0].equals("group") ? "groups" : section[0]);
        String own = section.length == 1 ? all : all + "/" + section[1];
        Map<String, String> values = new TreeMap<>();
        if (section[0].equals(FirewallLine.OPTIONS)) {
            part.settings().forEach(option -> ApiRoute.put(key.kind(), option, values));
            return new Call(new ProxmoxRequest(SET, own, values));
        } else if (section.length == 2
                && part.settings().stream().allMatch(it -> it.name().equals(COMMENT))) {
            values.put(isSet ? "name" : "group", section[1]);
            values.put(COMMENT, part.setting(COMMENT).flatMap(SettingChange::after).orElse(""));
            ProxmoxRequest create = new ProxmoxRequest(CREATE, all, values);
            return new Call(
                    switch (part.effect()) {
                        case ADDED -> create;
                        case CHANGED -> create.with("rename", section[1]);
                        case REMOVED -> new ProxmoxRequest(DELETE, own, Map.of());
                    });
        } else if (!isOfOneSetting(part)) {
            throw severalEdits();
        }
        SettingChange setting = part.settings().getFirst();
        if (section[0].equals(FirewallLine.ALIASES)) {
            return new Call(ofAlias(own, setting));
        }
        return isSet ? new Call(ofMember(own, setting)) : ofRule(own, setting);
    }

    private static ProxmoxRequest ofAlias(String route, SettingChange alias) {
        if (alias.after().isEmpty()) {
            return new ProxmoxRequest(DELETE, route + "/" + alias.name(), Map.of());
        }
        FirewallLine line = FirewallLine.of(alias.after().get());
        Map<String, String> values = Map.of("cidr", line.member(), COMMENT, line.comment());
        return alias.before().isEmpty()
                ? new ProxmoxRequest(CREATE, route, values).with("name", alias.name())
                : new ProxmoxRequest(SET, route + "/" + alias.name(), values);
    }

    private static ProxmoxRequest ofMember(String route, SettingChange members)
            throws NoRequestException {
        List<FirewallLine> added = members.added().stream().map(FirewallLine::of).toList();
        List<FirewallLine> removed = members.removed().stream().map(FirewallLine::of).toList();
        List<String> networks =
                Stream.concat(added.stream(), removed.stream())
                        .map(FirewallLine::member)
                        .distinct()
                        .toList();
        if (networks.size() != 1 || added.size() > 1 || removed.size() > 1) {
            throw severalEdits();
        }
        String own = route + "/" + networks.getFirst();
        if (added.isEmpty()) {
            return new ProxmoxRequest(DELETE, own, Map.of());
        }
        FirewallLine line = added.getFirst();
        Map<String, String> values =
                Map.of("nomatch", line.isExclusion() ? "1" : "0", COMMENT, line.comment());
        return removed.isEmpty()
                ? new ProxmoxRequest(CREATE, route, values).with("cidr", line.member())
                : new ProxmoxRequest(SET, own, values);
    }

    private static Call ofRule(String route, SettingChange rules) throws NoRequestException {
        List<Map<String, String>> before = parameters(rules.before());
        List<Map<String, String>> after = parameters(rules.after());
        if (before.contains(Map.of()) || after.contains(Map.of())) {
            throw new NoRequestException(
                    "a rule of this firewall has a syntax that jpmxcfs does not know");
        }
        return new Call(ofRule(route, before, after), true, before);
    }

    private static List<Map<String, String>> parameters(Optional<String> rules) {
        return ValueForm.LINES.itemsOf(rules).stream()
                .map(it -> FirewallLine.of(it).ruleParameters())
                .toList();
    }

    private static ProxmoxRequest ofRule(
            String route, List<Map<String, String>> before, List<Map<String, String>> after)
            throws NoRequestException {
        int first = firstDifference(before, after);
        int last = before.size() - 1 - firstDifference(before.reversed(), after.reversed());
        String own = route + "/" + first;
        if (after.size() > before.size() && without(after, 0).equals(before)) {
            return new ProxmoxRequest(CREATE, route, after.getFirst());
        } else if (after.size() < before.size() && without(before, first).equals(after)) {
            return new ProxmoxRequest(DELETE, own, Map.of());
        } else if (after.size() != before.size()) {
            throw severalEdits();
        } else if (first == before.size()) {
            throw new NoRequestException(
                    "only the formatting of a firewall rule differs, which Proxmox's API cannot change");
        } else if (first == last) {
            Map<String, String> values = new TreeMap<>(after.get(first));
            List<String> dropped = new ArrayList<>(before.get(first).keySet());
            dropped.removeAll(values.keySet());
            dropped.forEach(
                    name -> values.merge("delete", name, (names, next) -> names + "," + next));
            return new ProxmoxRequest(SET, own, values);
        }
        // A rule is moved in front of the one that has the given position now.
        if (with(without(before, first), last, before.get(first)).equals(after)) {
            return new ProxmoxRequest(SET, own, Map.of("moveto", Integer.toString(last + 1)));
        } else if (with(without(before, last), first, before.get(last)).equals(after)) {
            return new ProxmoxRequest(
                    SET, route + "/" + last, Map.of("moveto", Integer.toString(first)));
        }
        throw severalEdits();
    }

    private static <T> int firstDifference(List<T> one, List<T> other) {
        int place = 0;
        while (place < Math.min(one.size(), other.size())
                && one.get(place).equals(other.get(place))) {
            place++;
        }
        return place;
    }

    private static <T> List<T> with(List<T> all, int place, T one) {
        List<T> copy = new ArrayList<>(all);
        copy.add(place, one);
        return copy;
    }

    private static <T> List<T> without(List<T> all, int place) {
        List<T> copy = new ArrayList<>(all);
        copy.remove(place);
        return copy;
    }
}
