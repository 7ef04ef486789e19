package org.jpmxcfs.fuse.history.undo.reversal;

import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.CREATE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.DELETE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.SET;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.reversal.ReversibleRequests.Call;
import org.jpmxcfs.fuse.history.undo.reversal.ReversibleRequests.Step;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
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

    private final ObjectKey key;
    private final String firewall;

    private FirewallRequests(ObjectKey key, String firewall) {
        this.key = key;
        this.firewall = firewall;
    }

    static Optional<List<Step>> of(
            List<ObjectChange> changes, Function<ObjectKey, Optional<String>> guestRoutes) {
        ObjectKey key = changes.get(0).key();
        Optional<String> owner =
                switch (key.kind()) {
                    case CLUSTER_FIREWALL -> Optional.of("/cluster");
                    case NODE_FIREWALL -> Optional.of("/nodes/" + key.name());
                    default -> guestRoutes.apply(key);
                };
        return owner.filter(route -> changes.size() == 1 && !key.isUnknownSection())
                .map(route -> new FirewallRequests(key, route + "/firewall").steps(changes.get(0)))
                .filter(steps -> !steps.isEmpty());
    }

    /** None if there is no way. */
    private List<Step> steps(ObjectChange change) {
        List<Step> steps = new ArrayList<>();
        for (ObjectChange part : parts(change)) {
            Optional<Call> call = call(part);
            if (call.isEmpty()) {
                return List.of();
            }
            List<ObjectChange> back = parts(ReversibleRequests.reversed(part));
            steps.add(
                    new Step(
                            part,
                            call.get(),
                            back.stream().flatMap(it -> call(it).stream()).toList()));
        }
        return steps;
    }

    /** Proxmox puts a new rule first, so it stays disabled until it has been moved to its place. */
    private List<ObjectChange> parts(ObjectChange change) {
        Optional<SettingChange> edit = change.setting(RULES).filter(it -> isOfOneSetting(change));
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
            SettingChange rules =
                    new SettingChange(
                            RULES,
                            ValueForm.LINES,
                            Optional.of(ValueForm.LINES.join(states.get(i - 1))),
                            Optional.of(ValueForm.LINES.join(states.get(i))));
            parts.add(new ObjectChange(key, Effect.CHANGED, List.of(rules)));
        }
        return parts;
    }

    private static boolean isOfOneSetting(ObjectChange change) {
        return change.effect() == Effect.CHANGED && change.settings().size() == 1;
    }

    private Optional<Call> call(ObjectChange part) {
        String[] section = key.section().split(" ", 2);
        boolean isSet = section[0].equals(FirewallLine.IPSET);
        String all = firewall + "/" + (section[0].equals("group") ? "groups" : section[0]);
        String own = section.length == 1 ? all : all + "/" + section[1];
        Optional<ProxmoxRequest> request = Optional.empty();
        if (section[0].equals(FirewallLine.OPTIONS)) {
            request = Optional.of(ReversibleRequests.ofOptions(own, part));
        } else if (section.length == 2
                && part.settings().stream().allMatch(it -> it.name().equals(COMMENT))) {
            String comment = part.setting(COMMENT).flatMap(SettingChange::after).orElse("");
            ProxmoxRequest create =
                    new ProxmoxRequest(
                            CREATE,
                            all,
                            Map.of(isSet ? "name" : "group", section[1], COMMENT, comment));
            request =
                    Optional.of(
                            switch (part.effect()) {
                                case ADDED -> create;
                                case CHANGED -> create.with("rename", section[1]);
                                case REMOVED -> new ProxmoxRequest(DELETE, own, Map.of());
                            });
        } else if (isOfOneSetting(part)) {
            SettingChange setting = part.settings().get(0);
            if (section[0].equals(FirewallLine.ALIASES)) {
                request = Optional.of(ofAlias(own, setting));
            } else if (isSet) {
                request = ofMember(own, setting);
            } else {
                return ofRule(own, setting);
            }
        }
        return request.map(Call::new);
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

    private static Optional<ProxmoxRequest> ofMember(String route, SettingChange members) {
        List<FirewallLine> added = members.added().stream().map(FirewallLine::of).toList();
        List<FirewallLine> removed = members.removed().stream().map(FirewallLine::of).toList();
        List<String> networks =
                Stream.concat(added.stream(), removed.stream())
                        .map(FirewallLine::member)
                        .distinct()
                        .toList();
        if (networks.size() != 1 || added.size() > 1 || removed.size() > 1) {
            return Optional.empty();
        }
        String own = route + "/" + networks.get(0);
        if (added.isEmpty()) {
            return Optional.of(new ProxmoxRequest(DELETE, own, Map.of()));
        }
        FirewallLine line = added.get(0);
        Map<String, String> values =
                Map.of("nomatch", line.isExclusion() ? "1" : "0", COMMENT, line.comment());
        return Optional.of(
                removed.isEmpty()
                        ? new ProxmoxRequest(CREATE, route, values).with("cidr", line.member())
                        : new ProxmoxRequest(SET, own, values));
    }

    private static Optional<Call> ofRule(String route, SettingChange rules) {
        List<Map<String, String>> before = parameters(rules.before());
        List<Map<String, String>> after = parameters(rules.after());
        return before.contains(Map.of()) || after.contains(Map.of())
                ? Optional.empty()
                : ofRule(route, before, after).map(it -> new Call(it, true, before));
    }

    private static List<Map<String, String>> parameters(Optional<String> rules) {
        return ValueForm.LINES.itemsOf(rules).stream()
                .map(it -> FirewallLine.of(it).ruleParameters())
                .toList();
    }

    private static Optional<ProxmoxRequest> ofRule(
            String route, List<Map<String, String>> before, List<Map<String, String>> after) {
        int first = firstDifference(before, after);
        if (after.size() > before.size()) {
            return Optional.of(new ProxmoxRequest(CREATE, route, after.get(0)))
                    .filter(it -> without(after, 0).equals(before));
        } else if (after.size() < before.size()) {
            return Optional.of(new ProxmoxRequest(DELETE, route + "/" + first, Map.of()))
                    .filter(it -> without(before, first).equals(after));
        } else if (first == before.size()) {
            return Optional.empty();
        }
        int last = before.size() - 1 - firstDifference(backwards(before), backwards(after));
        if (first == last) {
            Map<String, String> values = new TreeMap<>(after.get(first));
            before.get(first).keySet().stream()
                    .filter(name -> !after.get(first).containsKey(name))
                    .forEach(
                            name ->
                                    values.merge(
                                            "delete", name, (names, next) -> names + "," + next));
            return Optional.of(new ProxmoxRequest(SET, route + "/" + first, values));
        }
        // A rule is moved in front of the one that has the given position now.
        if (with(without(before, first), last, before.get(first)).equals(after)) {
            return Optional.of(
                    new ProxmoxRequest(
                            SET,
                            route + "/" + first,
                            Map.of("moveto", Integer.toString(last + 1))));
        }
        return Optional.of(
                        new ProxmoxRequest(
                                SET, route + "/" + last, Map.of("moveto", Integer.toString(first))))
                .filter(it -> with(without(before, last), first, before.get(last)).equals(after));
    }

    private static <T> int firstDifference(List<T> one, List<T> other) {
        int place = 0;
        while (place < Math.min(one.size(), other.size())
                && one.get(place).equals(other.get(place))) {
            place++;
        }
        return place;
    }

    private static <T> List<T> backwards(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        Collections.reverse(copy);
        return copy;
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
