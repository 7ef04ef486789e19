package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References.Change;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.objects.SampleFiles;
import org.jpmxcfs.fuse.status.OddJson;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.Stretched;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * Proxmox's files as {@code check} reads them, and as the commands that rename and remove nodes
 * edit them. An input is a byte that chooses a file of a small cluster, and the content of that
 * file.
 */
public final class CheckTarget implements FuzzTarget {
    private static final String NODE = "hamburg";
    private static final String FIREWALL = "firewall/cluster.fw";

    /** Checked beside each input, which may name what they define. More would slow the search. */
    private static final List<String> NEIGHBOURS =
            List.of("ha/resources.cfg", "nodes/hamburg/qemu-server/7005.conf");

    private final SortedMap<String, String> files = new TreeMap<>();
    private final List<String> paths;

    public CheckTarget() throws CorosyncException {
        files.putAll(SampleFiles.TEXTS);
        files.putAll(ProxmoxCluster.files());
        files.keySet()
                .removeIf(
                        path -> path.matches(".*/70(?!05|21)\\d\\d\\..*|nodes/(?!hamburg|node).*"));
        paths = List.copyOf(files.keySet());
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (Map<String, String> texts : List.of(files, SampleFiles.TEXTS)) {
            texts.forEach((path, text) -> seeds.add(seed(path, text)));
        }
        try (InputStream in = getClass().getResourceAsStream("/verdicts/firewall-lines.txt")) {
            Names.ofBytes(in.readAllBytes())
                    .lines()
                    .filter(row -> row.startsWith("+"))
                    .map(row -> row.substring(row.indexOf(' ') + 1).replace("\\n", "\n"))
                    .forEach(text -> seeds.add(seed(FIREWALL, text)));
        }
        return seeds;
    }

    private byte[] seed(String path, String text) {
        return Names.toBytes((char) paths.indexOf(path) + text);
    }

    @Override
    public boolean accepts(byte[] input) {
        if (input.length == 0) {
            return false;
        }
        String path = paths.get(Byte.toUnsignedInt(input[0]) % paths.size());
        byte[] content = Names.toBytes(Names.ofBytes(input).substring(1));
        if (JsonReferences.PATHS.contains(path)) {
            reads(path, OddJson.of(content));
        }
        Stretched.of(content).ifPresent(longer -> reads(path, longer));
        return reads(path, content);
    }

    private boolean reads(String path, byte[] content) {
        SortedMap<String, byte[]> tree = new TreeMap<>();
        NEIGHBOURS.forEach(other -> tree.put(other, Names.toBytes(files.get(other))));
        tree.put(path, content);
        for (ConfigFault fault : ConfigCheck.of(tree, NODE)) {
            String line = fault.finding().line();
            assertFalse(line.chars().anyMatch(Character::isISOControl), line);
        }
        assertArrayEquals(content, SectionFile.of(path, Optional.of(content)).toBytes());
        try {
            if (References.files().contains(path)) {
                edit(path, content);
            }
            return true;
        } catch (UserException refused) {
            return false;
        }
    }

    private static void edit(String path, byte[] content) throws UserException {
        Change none = (_, name) -> Optional.of(name);
        assertArrayEquals(content, References.change(path, Optional.of(content), none));
        Change removal = (_, name) -> Optional.of(name).filter(it -> !it.matches("hamburg|7005"));
        for (Change change : List.of(Change.renamed(Target.NODE, Map.of(NODE, "kiel")), removal)) {
            References.change(path, Optional.of(content), change);
        }
    }
}
