package org.jpmxcfs.fuse.history.undo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Rejection;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Actions of a selection that are written together or not at all, with their changes.
 *
 * <p>Two files belong together if one change has both, or if the undo passes a name between them:
 * one names an object that the other edits, or gains a word, such as a volume, that the other
 * loses.
 */
record PlanPart(List<Action> actions, List<Change> changes) {

    /** The parts that have requests, and then one with all that Proxmox cannot reject. */
    static List<PlanPart> of(RestorationPlan plan, List<Change> changes) {
        Groups groups = new Groups();
        for (Change change : changes) {
            groups.join(pathsOf(change).map(PlanPart::fileOf).toList());
        }
        joinByNames(plan.actions(), groups);
        for (Action directory : plan.actions()) {
            if (directory.present().isEmpty() && directory.wanted().isEmpty()) {
                groups.join(
                        plan.actions().stream()
                                .filter(it ->
                                        isBelow(it.path(), directory)
                                                || isBelow(it.presentPath(), directory))
                                .map(it -> fileOf(it.path()))
                                .toList());
            }
        }
        Map<String, PlanPart> parts = new LinkedHashMap<>();
        for (RestorationPlan.Step step : plan.steps()) {
            if (step.update().isPresent()) {
                parts.putIfAbsent(groups.of(fileOf(step.action().path())), empty());
            }
        }
        PlanPart rest = empty();
        for (Action action : plan.actions()) {
            parts.getOrDefault(groups.of(fileOf(action.path())), rest).actions.add(action);
        }
        for (Change change : changes) {
            String file = pathsOf(change).map(PlanPart::fileOf).findFirst().orElse("");
            parts.getOrDefault(groups.of(file), rest).changes.add(change);
        }
        return Stream.concat(parts.values().stream(), Stream.of(rest)).toList();
    }

    private static PlanPart empty() {
        return new PlanPart(new ArrayList<>(), new ArrayList<>());
    }

    private static boolean isBelow(String path, Action directory) {
        return (path + '/').startsWith(directory.path() + '/');
    }

    private static void joinByNames(List<Action> actions, Groups groups) {
        Map<String, List<String>> defining = new HashMap<>();
        Map<String, List<String>> gaining = new HashMap<>();
        Map<String, List<String>> losing = new HashMap<>();
        for (Action action : actions) {
            String file = fileOf(action.path());
            List<ObjectChange> edits =
                    ObjectFile.changes(action.path(), action.present(), action.wanted());
            NameUse.ofNamedObjects(edits).stream()
                    .flatMap(edit -> NameUse.namesOf(edit.key()).stream())
                    .forEach(name -> add(defining, name, file));
            edits.stream()
                    .flatMap(edit -> NameUse.in(edit).stream())
                    .forEach(use -> add(use.isAdded() ? gaining : losing, use.name(), file));
        }
        joinCommon(defining, gaining, groups);
        joinCommon(defining, losing, groups);
        joinCommon(gaining, losing, groups);
    }

    private static void add(Map<String, List<String>> files, String name, String file) {
        files.computeIfAbsent(name, _ -> new ArrayList<>()).add(file);
    }

    private static void joinCommon(
            Map<String, List<String>> some, Map<String, List<String>> others, Groups groups) {
        some.forEach((name, files) -> {
            if (others.containsKey(name)) {
                groups.join(Stream.concat(files.stream(), others.get(name).stream()).toList());
            }
        });
    }

    /** Its changes whose settings or objects the requests name; in doubt all of their file. */
    List<Change> changesOf(Rejection rejection) {
        String file = fileOf(rejection.path());
        Set<String> words =
                rejection.requests().stream()
                        .flatMap(request -> request.arguments().stream())
                        .flatMap(argument -> Stream.of(argument.split("^--|[=,/:]", -1)))
                        .collect(Collectors.toSet());
        List<Change> ofFile =
                changes.stream()
                        .filter(it -> pathsOf(it).map(PlanPart::fileOf).anyMatch(file::equals))
                        .toList();
        List<Change> named =
                ofFile.stream().filter(it -> namesIn(it, file).anyMatch(words::contains)).toList();
        return named.isEmpty() ? ofFile : named;
    }

    private static Stream<String> namesIn(Change change, String file) {
        return change.files().stream()
                .filter(part -> fileOf(part.path()).equals(file))
                .flatMap(part -> part.objects().stream())
                .flatMap(edit ->
                        edit.key().kind().isGuest()
                                ? edit.settings().stream().flatMap(GuestSettings::namesIn)
                                : Stream.of(edit.key().name().split(" ", -1)));
    }

    private static Stream<String> pathsOf(Change change) {
        return change.files().stream().map(ChangedFile::paths).flatMap(List::stream);
    }

    /** A guest's configuration is the same file on every node. */
    static String fileOf(String path) {
        GuestPath guest = GuestPath.parse(path);
        return guest == null ? path : "/" + guest.id();
    }

    /** Disjoint sets of files. */
    private static final class Groups {

        private final Map<String, String> parents = new HashMap<>();

        /** The file that stands for the group of a file. */
        String of(String file) {
            String root = file;
            while (parents.containsKey(root)) {
                root = parents.get(root);
            }
            if (!root.equals(file)) {
                parents.put(file, root);
            }
            return root;
        }

        void join(List<String> files) {
            for (String file : files) {
                String root = of(files.getFirst());
                if (!of(file).equals(root)) {
                    parents.put(of(file), root);
                }
            }
        }
    }
}
