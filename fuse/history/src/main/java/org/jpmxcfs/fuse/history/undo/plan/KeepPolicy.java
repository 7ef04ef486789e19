package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Judges the finished plan of an undo, a restore or an apply, and drops what it must not do.
 *
 * <ul>
 *   <li>What cannot be made again stays: an {@link Irreplaceable} file, and a guest that has disks
 *       or is in use. Nothing else names those disks, and the next guest with that id would get
 *       them.
 *   <li>What stays keeps its {@linkplain KeptObjects parts in other files}.
 *   <li>No temporary file comes back.
 * </ul>
 *
 * @param named the files that the user has named, and that the plan treats as it likes
 * @param isExact whether it may remove and replace all files
 * @param index the entry to which it goes back; empty for an apply
 */
public record KeepPolicy(
        Set<String> named, boolean isExact, NewGuests newGuests, OptionalLong index) {

    /** Knows the guests for which nothing in a plan is meant. */
    @FunctionalInterface
    public interface NewGuests {
        NewGuests NONE = _ -> false;

        /** Whether the guest that has an id now was created in the time that a plan takes back. */
        boolean has(long id) throws IOException;
    }

    /** For the files of a directory, some of which are named. */
    public static KeepPolicy ofApply(Set<String> named) {
        return new KeepPolicy(named, false, NewGuests.NONE, OptionalLong.empty());
    }

    /** Whether Proxmox would refuse to remove a guest. */
    public static boolean isProtected(byte[] content) {
        String flag = GuestDefinition.of(content).active().getOrDefault("protection", "0");
        return PropertyString.booleanOf(flag).orElse(false);
    }

    /** Adds the command that overrides it to the reason why a file stays. */
    String withRemedy(String reason, String path, boolean isRemoval) {
        String command =
                index.isEmpty()
                        ? "--only=" + ShellWord.ofTree(path)
                        : "jpmxcfs restore %s --at=%s%s"
                                .formatted(
                                        new Subject.OfPath(path).argument(),
                                        EntryArgument.of(index.getAsLong()),
                                        isRemoval ? " --exact" : "");
        return "%s; '%s' %s it".formatted(reason, command, isRemoval ? "removes" : "restores");
    }

    void judge(ActionPlanner plan) throws IOException {
        List<Action> leaving = new ArrayList<>();
        for (Action action : plan.all()) {
            if (named.contains(action.presentPath()) || action.refusal().isPresent()) {
                continue;
            }
            if (action.wanted().isPresent() && BackgroundPaths.isTemporary(action.path())) {
                plan.drop(action);
            } else if (!isExact && action.present().isPresent()) {
                if (GuestPath.parse(action.presentPath()) == null) {
                    judgeFile(action, plan);
                } else if (endsGuest(action)) {
                    leaving.add(action);
                }
            }
        }
        // An apply moves a guest by a deletion and a creation.
        Set<Long> created =
                plan.all().stream()
                        .filter(it ->
                                it.kind() == Kind.CREATE && GuestPath.parse(it.path()) != null)
                        .map(KeepPolicy::idOf)
                        .collect(Collectors.toSet());
        leaving.removeIf(action -> created.contains(idOf(action)));
        judgeGuests(leaving, plan);
        new KeptObjects(this, plan).keep();
    }

    /** A file that is empty, or only gets its former name back, has nothing to lose. */
    private static void judgeFile(Action action, ActionPlanner plan) {
        Optional<Irreplaceable> kind =
                Irreplaceable.of(action.path())
                        .filter(it -> action.kind() == Kind.DELETE || it == Irreplaceable.DATA_KEY);
        if (kind.isPresent()
                && action.sizeNow() > 0
                && plan.all().stream()
                        .noneMatch(other -> Versions.isSame(other.wanted(), action.present()))) {
            plan.keep(action, kind.get().reason());
        }
    }

    private boolean endsGuest(Action action) throws IOException {
        return action.kind() == Kind.DELETE
                || (action.kind() == Kind.EXCHANGE && newGuests.has(idOf(action)));
    }

    private static long idOf(Action onGuest) {
        return GuestPath.parse(onGuest.path()).id();
    }

    private void judgeGuests(List<Action> leaving, ActionPlanner plan) throws IOException {
        boolean hasDisks = leaving.stream().anyMatch(it -> !disksIn(it.present()).isEmpty());
        Set<String> held = hasDisks ? disksOfOthers(leaving, plan) : Set.of();
        for (Action action : leaving) {
            Optional<String> reason = whyKept(action, held, plan.target());
            if (reason.isPresent()) {
                plan.drop(action);
                plan.keep(action.presentPath(), reason.get());
            }
        }
    }

    /** A configuration that was only copied or renamed has no disks but those of other guests. */
    private Optional<String> whyKept(Action action, Set<String> held, RestorationTarget target)
            throws IOException {
        GuestPath guest = GuestPath.parse(action.presentPath());
        byte[] content = action.present().orElseThrow();
        String subject =
                ObjectFile.keyOf(guest)
                        + (index.isPresent() ? " is new" : " is not in the directory");
        String advice =
                "'%s destroy %d' on %s removes the stopped guest with its disks"
                        .formatted(
                                guest.type().command(), guest.id(), Printable.name(guest.node()));
        if (!held.containsAll(disksIn(action.present()))) {
            return Optional.of(
                    index.isPresent()
                            ? subject + ", and has disks; " + advice
                            : withRemedy(subject + ", and has disks", guest.toString(), true));
        }
        try {
            RestorationTarget.requireUnlocked(guest, content);
            target.requireStopped(guest);
        } catch (RefusedException inUse) {
            return Optional.of(inUse.reason() + "; " + advice);
        }
        // Without the API, only the guests of this node are known to be stopped.
        if (!target.bypassesApi() && !isProtected(content)) {
            return Optional.empty();
        }
        String state = target.bypassesApi() ? ", and may be running" : ", and protected";
        return Optional.of(withRemedy(subject + state, guest.toString(), true));
    }

    /** The disks that the guests with other ids have after the plan. */
    private static Set<String> disksOfOthers(List<Action> leaving, ActionPlanner plan)
            throws IOException {
        SharedFiles now = plan.target().files();
        Map<Long, Optional<byte[]>> contents = new HashMap<>();
        for (GuestPath guest : GuestIds.of(now).paths()) {
            contents.put(guest.id(), now.readIfFile(guest.toString()));
        }
        for (Action action : plan.all()) {
            GuestPath guest = GuestPath.parse(action.path());
            if (guest != null && action.refusal().isEmpty()) {
                contents.put(guest.id(), action.wanted());
            }
        }
        leaving.forEach(action -> contents.remove(idOf(action)));
        return contents.values().stream()
                .flatMap(content -> disksIn(content).stream())
                .collect(Collectors.toSet());
    }

    /** The volumes and the paths of the host that a guest or one of its snapshots has as disks. */
    private static Set<String> disksIn(Optional<byte[]> content) {
        return content.stream()
                .flatMap(bytes -> GuestDefinition.of(bytes).options().stream())
                .map(option -> option.field())
                .flatMap(setting ->
                        Disk.of(setting.name(), Optional.of(setting.value()))
                                .map(Disk::volume)
                                .or(() -> Disk.hostPath(setting.name(), setting.value()))
                                .stream())
                .collect(Collectors.toSet());
    }
}
