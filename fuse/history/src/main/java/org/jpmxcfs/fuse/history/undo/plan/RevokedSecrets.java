package org.jpmxcfs.fuse.history.undo.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Credentials;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;

/** The sentences of a plan about secrets that were removed or replaced. They have no values. */
public final class RevokedSecrets {
    private RevokedSecrets() {}

    /** Why a credential of this program does not get the content that it had after an entry. */
    public static RefusedException refusal(String path, long index) {
        ObjectKey credential = Credentials.keyOf(path).orElseThrow();
        return new RefusedException(
                Printable.line(credential.toString())
                        + " was revoked, and comes back only if you give its path",
                "'jpmxcfs restore %s --at=%s' makes it valid again"
                        .formatted(ShellWord.ofTree(path), EntryArgument.of(index)));
    }

    /** A sentence for each password, token, second factor or key that an action brings back. */
    static List<String> returningWith(Action action) {
        if (action.content() == null || RestorationPlan.obstacle(action).isPresent()) {
            return List.of();
        }
        Optional<EntryFile> form = EntryFile.at(action.path()).filter(EntryFile::hasSecrets);
        if (form.isPresent()) {
            return entriesReturningWith(action, form.get());
        }
        return Credentials.keyOf(action.path())
                .or(() -> SecretOwners.ofFile(action.path()))
                .map(owner -> List.of(returning(owner.toString(), "secret")))
                .orElse(List.of());
    }

    private static List<String> entriesReturningWith(Action action, EntryFile form) {
        Optional<Map<String, String>> past = form.entries(action.content());
        if (past.isEmpty()) {
            return List.of(returning("file " + action.path(), "secrets"));
        }
        Map<String, String> present = action.present().flatMap(form::entries).orElse(Map.of());
        List<String> sentences = new ArrayList<>();
        past.get()
                .forEach((entry, value) -> {
                    if (!value.equals(present.get(entry))) {
                        sentences.add(returning(form.keyOf(entry).toString(), form.nounOf(entry)));
                    }
                });
        return sentences.stream().distinct().toList();
    }

    private static String returning(String owner, String noun) {
        return Printable.line("%s: the restore brings back its earlier %s".formatted(owner, noun));
    }
}
