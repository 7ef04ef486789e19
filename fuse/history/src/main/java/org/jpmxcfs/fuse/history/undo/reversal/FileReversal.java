package org.jpmxcfs.fuse.history.undo.reversal;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SecretFile;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.Names;

/**
 * Takes a change back in a file that is no guest's configuration. What is as before the change
 * already stays so, which lets an interrupted undo continue.
 */
public final class FileReversal {
    private static final int CONFLICTS_NAMED = 3;

    private FileReversal() {}

    public static Reversal of(Versions file) throws ConflictException {
        if (Versions.isSame(file.present(), file.after())
                || Versions.isSame(file.present(), file.before())) {
            return Reversal.of(file.before());
        }
        Optional<SecretFile> secrets = SecretFile.at(file.path());
        if (secrets.isPresent()) {
            return byOwner(file, secrets.get());
        }
        Optional<ObjectFile> before = ObjectFile.read(file.path(), file.before());
        Optional<ObjectFile> after = ObjectFile.read(file.path(), file.after());
        Optional<ObjectFile> present = ObjectFile.read(file.path(), file.present());
        if (before.isEmpty() || after.isEmpty() || present.isEmpty()) {
            return byLines(file);
        }
        List<ObjectChange> changes = before.get().changesTo(after.get());
        boolean hasChangedOtherLines = !before.get().otherLines().equals(after.get().otherLines());
        if (changes.isEmpty() && (hasChangedOtherLines || !ObjectFile.hasObjects(file.path()))) {
            return byLines(file);
        }
        ObjectFile result = present.get();
        for (ObjectChange change : changes) {
            result = reverted(change, before.get(), after.get(), result);
        }
        if (file.before().isEmpty()
                && result.objects().isEmpty()
                && result.otherLines().isEmpty()) {
            return Reversal.of(Optional.empty());
        }
        Optional<byte[]> byLine =
                hasChangedOtherLines ? withOtherLines(file, result) : Optional.empty();
        if (byLine.isPresent()) {
            return Reversal.of(byLine);
        }
        String note =
                Printable.path(file.path())
                        + ": comments and lines that Proxmox cannot read are not reverted";
        return new Reversal(result.content(), hasChangedOtherLines ? List.of(note) : List.of());
    }

    /** The merge by lines, with those that are no settings, if it has the planned objects. */
    private static Optional<byte[]> withOtherLines(Versions file, ObjectFile planned) {
        try {
            return ObjectFile.read(file.path(), byLines(file).content())
                    .filter(merged -> merged.objects().equals(planned.objects()))
                    .flatMap(ObjectFile::content);
        } catch (ConflictException sameLines) {
            return Optional.empty();
        }
    }

    /** The present file without the edit of one object, which was a part of a change. */
    public static Optional<byte[]> without(ObjectChange edit, Versions file)
            throws ConflictException {
        List<ObjectFile> versions =
                Stream.of(file.before(), file.after(), file.present())
                        .flatMap(content -> ObjectFile.read(file.path(), content).stream())
                        .toList();
        if (versions.size() < 3) {
            throw new ConflictException(edit.key(), "is in a file that cannot be read");
        }
        return reverted(edit, versions.get(0), versions.get(1), versions.get(2)).content();
    }

    /** One version of a file, in which some objects are as in another version. */
    public static Optional<byte[]> withObjectsOf(
            String path,
            Optional<byte[]> base,
            Optional<byte[]> other,
            Predicate<ObjectChange> isChosen)
            throws ConflictException {
        Optional<ObjectFile> read = ObjectFile.read(path, base);
        Optional<ObjectFile> source = ObjectFile.read(path, other);
        if (read.isEmpty() || source.isEmpty()) {
            throw new ConflictException(Printable.path(path) + " cannot be read as settings");
        }
        ObjectFile result = read.get();
        for (ObjectChange change : source.get().changesTo(read.get())) {
            if (isChosen.test(change)) {
                result = reverted(change, source.get(), read.get(), result);
            }
        }
        return result.content();
    }

    /** The present file without one change of an object. */
    static ObjectFile reverted(
            ObjectChange change, ObjectFile before, ObjectFile after, ObjectFile present)
            throws ConflictException {
        ObjectKey key = change.key();
        Optional<ConfigObject> now = present.find(key);
        if (now.equals(before.find(key))) {
            return present;
        }
        try {
            return switch (change.effect()) {
                case ADDED -> {
                    if (!now.equals(after.find(key))) {
                        throw new ConflictException(key, "was changed since it was created");
                    }
                    yield present.without(key);
                }
                case REMOVED -> {
                    if (now.isPresent()) {
                        throw ConflictException.ofExistence(key, "was created again");
                    }
                    yield present.spelledLike(before).with(before.find(key).orElseThrow());
                }
                case CHANGED -> withoutSettings(change, present.spelledLike(before));
            };
        } catch (IllegalArgumentException cannotHold) {
            throw new ConflictException(key, "cannot be merged into the current file");
        }
    }

    private static ObjectFile withoutSettings(ObjectChange change, ObjectFile present)
            throws ConflictException {
        ObjectKey key = change.key();
        Optional<ConfigObject> now = present.find(key);
        if (now.isEmpty() && !key.isImplicit()) {
            throw ConflictException.ofExistence(key, "was removed");
        }
        ObjectFile result = present;
        for (SettingChange setting : change.settings()) {
            Optional<String> value = now.flatMap(object -> object.setting(setting.name()));
            result = result.with(key, setting.name(), SettingReversal.of(key, setting, value));
        }
        return result;
    }

    private static Reversal byOwner(Versions file, SecretFile form) throws ConflictException {
        Optional<Map<String, String>> before = form.entries(file.before());
        Optional<Map<String, String>> after = form.entries(file.after());
        Optional<Map<String, String>> present = form.entries(file.present());
        if (before.isEmpty() || after.isEmpty() || present.isEmpty()) {
            return byLines(file);
        }
        KeyedMerge merge = KeyedMerge.of(before.get(), after.get(), present.get());
        if (!merge.conflicts().isEmpty()) {
            throw new ConflictException(
                    "the secret of %s in %s was changed again"
                            .formatted(
                                    ProxmoxText.printable(merge.conflicts().getFirst()),
                                    file.path()));
        }
        return Reversal.of(
                merge.items().equals(present.get())
                        ? file.present()
                        : Optional.of(form.contentOf(merge.items())));
    }

    static Reversal byLines(Versions file) throws ConflictException {
        String path = Printable.path(file.path());
        if (Versions.isSame(file.present(), file.after())
                || Versions.isSame(file.present(), file.before())) {
            return Reversal.of(file.before());
        } else if (file.after().isEmpty()) {
            throw new ConflictException(path + " was created again");
        } else if (file.present().isEmpty()) {
            throw new ConflictException(path + " was removed");
        } else if (file.before().isEmpty()) {
            throw new ConflictException(path + " was changed since it was created");
        } else if (!Names.isText(file.present().get()) || !Names.isText(file.before().get())) {
            throw new ConflictException(
                    path
                            + " was changed again, and cannot be merged because it is not a text file");
        }
        LineMerge merge =
                LineMerge.of(lines(file.after()), lines(file.present()), lines(file.before()));
        if (!merge.conflicts().isEmpty()) {
            boolean isSecret =
                    Stream.of(file.before(), file.after(), file.present())
                            .anyMatch(it -> Secrets.isSecretFile(file.path(), it.orElseThrow()));
            String named = isSecret ? "" : " (" + shown(merge, file) + ")";
            throw new ConflictException(path + " was changed again in the same lines" + named);
        }
        return Reversal.of(Optional.of(Names.toBytes(String.join("", merge.lines()))));
    }

    /** Only its file tells whether a line has a secret, such as a row of a table. */
    private static String shown(LineMerge merge, Versions file) {
        Map<String, String> masked = new HashMap<>();
        for (Optional<byte[]> version : List.of(file.before(), file.after(), file.present())) {
            for (SecretSettings.ScannedLine line :
                    SecretSettings.lines(Names.ofBytes(version.orElseThrow()))) {
                if (!line.places().isEmpty()) {
                    line.text().lines().forEach(part -> masked.put(part.strip(), line.masked()));
                }
            }
        }
        return merge.conflicts().stream()
                .limit(CONFLICTS_NAMED)
                .map(line -> masked.getOrDefault(line.strip(), SecretSettings.masked(line)))
                .map(line -> ProxmoxText.printable(line.strip()))
                .collect(joining(" | "));
    }

    // Any byte may be in a text, and the last line may have no end.
    private static List<String> lines(Optional<byte[]> content) {
        String text = Names.ofBytes(content.orElseThrow());
        return text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)"));
    }
}
