package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SecretFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/**
 * The objects that have a secret below {@code priv/}. Only the name connects the two, so a later
 * object of that name gets a secret that was left behind.
 */
public final class SecretOwners {
    private static final String LOCAL_REALM = "@pve";

    private static final List<OwnFile> OWN_FILES =
            List.of(
                    new OwnFile(ObjectKind.STORAGE, "priv/storage/", ".pw"),
                    new OwnFile(ObjectKind.STORAGE, "priv/storage/", ".enc"),
                    new OwnFile(ObjectKind.REALM, "priv/realm/", ".pw"),
                    new OwnFile(ObjectKind.REALM, "priv/ldap/", ".pw"),
                    new OwnFile(ObjectKind.METRIC_SERVER, "priv/metricserver/", ".pw"));

    /** A file with the secret of one object, which is named after it. */
    private record OwnFile(ObjectKind kind, String directory, String suffix) {
        Optional<ObjectKey> ownerOf(String path) {
            if (!path.startsWith(directory) || !path.endsWith(suffix)) {
                return Optional.empty();
            }
            return Optional.of(path.substring(directory.length(), path.length() - suffix.length()))
                    .filter(name -> !name.isEmpty() && !name.contains("/"))
                    .map(name -> new ObjectKey(kind, ProxmoxText.decode(name)));
        }
    }

    private SecretOwners() {}

    /** The owner of a file that holds the secret of one object. */
    public static Optional<ObjectKey> ofFile(String path) {
        return OWN_FILES.stream().flatMap(file -> file.ownerOf(path).stream()).findFirst();
    }

    /** The files that may hold a secret of an object. */
    public static List<String> pathsOf(ObjectKey owner) {
        if (owner.kind() == ObjectKind.USER) {
            return List.of(SecretFile.PASSWORDS.path(), SecretFile.SECOND_FACTORS.path());
        }
        return OWN_FILES.stream()
                .filter(file -> file.kind == owner.kind())
                .map(file -> file.directory + Names.ofText(owner.name()) + file.suffix)
                .toList();
    }

    /** The objects that have a secret in one version of a file. */
    public static Set<ObjectKey> in(String path, Optional<byte[]> content) {
        if (path.equals(SecretFile.PASSWORDS.path())) {
            return usersIn(
                    SecretFile.PASSWORDS, content, name -> ProxmoxText.decode(name) + LOCAL_REALM);
        }
        if (path.equals(SecretFile.SECOND_FACTORS.path())) {
            return usersIn(SecretFile.SECOND_FACTORS, content, UnaryOperator.identity());
        }
        return ofFile(path).filter(_ -> content.isPresent()).map(Set::of).orElse(Set.of());
    }

    private static Set<ObjectKey> usersIn(
            SecretFile file, Optional<byte[]> content, UnaryOperator<String> userOfEntry) {
        return file.entries(content).orElse(Map.of()).keySet().stream()
                .map(entry -> new ObjectKey(ObjectKind.USER, userOfEntry.apply(entry)))
                .collect(Collectors.toSet());
    }
}
