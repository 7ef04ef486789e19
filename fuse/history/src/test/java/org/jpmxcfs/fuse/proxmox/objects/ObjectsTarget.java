package org.jpmxcfs.fuse.proxmox.objects;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.history.undo.reversal.FileReversal;
import org.jpmxcfs.fuse.history.undo.reversal.GuestReversal;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.undo.reversal.VolumeFacts;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.Stretched;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Proxmox's files as objects with settings, as the history and an undo read them. An input is a
 * byte that chooses one of the {@link SampleFiles}, and another version of that file.
 */
public final class ObjectsTarget implements FuzzTarget {
    private static final List<String> PATHS = List.copyOf(SampleFiles.TEXTS.keySet());
    private static final int EDITS_MAX = 8;
    private static final String SECRETS =
            "cipassword: a\nhttp_proxy: http://u:p@h\n\tpassword b\nuser:u@pve:1:0:::::k:\n";

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int i = 0; i < PATHS.size(); i++) {
            String text = (char) i + SampleFiles.TEXTS.get(PATHS.get(i));
            seeds.add(Names.toBytes(text));
            seeds.add(Names.toBytes(text + SECRETS));
        }
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) {
        if (input.length == 0) {
            return false;
        }
        String path = PATHS.get(Byte.toUnsignedInt(input[0]) % PATHS.size());
        byte[] content = Names.toBytes(Names.ofBytes(input).substring(1));
        Stretched.of(content).ifPresent(longer -> reads(path, longer));
        return reads(path, content);
    }

    private static boolean reads(String path, byte[] content) {
        byte[] masked = SecretSettings.masked(content);
        assertArrayEquals(masked, SecretSettings.masked(masked));
        ObjectFile sample = SampleFiles.read(path);
        undo(path, sample.content(), Optional.of(content));

        Optional<ObjectFile> read = ObjectFile.read(path, Optional.of(content));
        if (read.isEmpty()) {
            return false;
        }
        ObjectFile file = read.get();
        assertArrayEquals(content, file.content().orElseThrow());
        ObjectFile empty = ObjectFile.read(path, Optional.empty()).orElseThrow();
        for (ObjectChange change : sample.changesTo(file).stream().limit(EDITS_MAX).toList()) {
            ObjectKey key = change.key();
            key.guest();
            edit(() -> file.without(key));
            sample.find(key).ifPresent(object -> edit(() -> file.with(object)));
            file.find(key).ifPresent(object -> edit(() -> empty.with(object)));
        }
        return true;
    }

    /** An edit reads its result back itself, and refuses if that differs. */
    private static void edit(Runnable edit) {
        try {
            edit.run();
        } catch (IllegalArgumentException refused) {
            assertEquals(IllegalArgumentException.class, refused.getClass());
        }
    }

    /** Undoes changes in which the content is each of the three versions. */
    private static void undo(String path, Optional<byte[]> sample, Optional<byte[]> content) {
        Optional<byte[]> other =
                sample.map(bytes -> Names.toBytes(Names.ofBytes(bytes).replace("10", "11")));
        for (Versions versions :
                List.of(
                        new Versions(path, content, sample, other),
                        new Versions(path, sample, content, other),
                        new Versions(path, sample, other, content),
                        new Versions(path, content, Optional.empty(), Optional.empty()))) {
            try {
                if (GuestPath.parse(path) == null) {
                    FileReversal.of(versions);
                } else {
                    GuestReversal.of(
                            versions, VolumeFacts.of(_ -> false, Set.of()), EditOrigins.PROXMOX);
                }
            } catch (ConflictException | RefusedException refused) {
                // The user is told what is in the way.
            }
        }
    }
}
