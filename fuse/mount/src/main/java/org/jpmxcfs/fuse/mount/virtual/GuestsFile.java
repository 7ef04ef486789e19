package org.jpmxcfs.fuse.mount.virtual;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.views.Guests;

/** {@code .vmlist}: the node of each guest. */
public final class GuestsFile implements VirtualFile {
    private final Supplier<Guests> current;
    private final LastText text = new LastText(this::render);

    /** Creates the file from the present guests. */
    public GuestsFile(Supplier<Guests> guests) {
        this.current = guests;
    }

    @Override
    public String name() {
        return ".vmlist";
    }

    @Override
    public boolean showsTree() {
        return true;
    }

    @Override
    public byte[] content() {
        return text.of(current.get().version());
    }

    private byte[] render() {
        Guests guests = current.get();
        // Read the version first. A list that is newer than its version is only rendered again; an
        // older one would stay.
        long version = guests.version();
        List<byte[]> lines = guests.lines();
        int lineBytes = lines.stream().mapToInt(some -> some.length).sum();
        String ids = lineBytes == 0 ? "" : "\"ids\": {\n";
        byte[] start = PmxcfsJson.bytes("{\n\"version\": " + version + ",\n" + ids);
        byte[] end = PmxcfsJson.bytes((lineBytes == 0 ? "" : "}") + "\n\n}\n");
        int endAt = start.length + lineBytes - ",\n".length(); // which only separates
        ByteBuffer all = ByteBuffer.allocate(endAt + end.length).put(start);
        lines.forEach(all::put);
        return all.position(endAt).put(end).array();
    }
}
