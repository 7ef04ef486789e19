package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.adoption.FormerGuest;
import org.jpmxcfs.fuse.proxmox.RunningGuests;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Other ids for guests whose ids are taken in a cluster. */
public final class RenumberOption {
    @Option(
            names = "--renumber",
            paramLabel = "ID:NEW",
            split = ",",
            converter = ToPair.class,
            description =
                    "Give guest ID another id, also in all references to it. Disks keep"
                            + " their names.")
    private List<Map.Entry<Long, Long>> pairs = List.of();

    private static final class ToPair implements ITypeConverter<Map.Entry<Long, Long>> {
        private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,8}):([1-9]\\d{0,8})");

        @Override
        public Map.Entry<Long, Long> convert(String word) {
            Matcher pair = FORM.matcher(word);
            if (!pair.matches()) {
                throw new TypeConversionException(
                        "give the old and the new id, such as 100:103, not '" + word + "'");
            }
            return Map.entry(Long.valueOf(pair.group(1)), Long.valueOf(pair.group(2)));
        }
    }

    public Map<Long, Long> ids() {
        Map<Long, Long> ids = new TreeMap<>();
        pairs.forEach(pair -> ids.put(pair.getKey(), pair.getValue()));
        return ids;
    }

    /** Why guests cannot come into a cluster; {@code offer} gives all of them free ids. */
    public static String refusal(Collection<Long> taken, String offer) {
        return "nothing was changed, as other guests of the cluster have these ids: %s; to give these guests free ones, add --renumber=%s"
                .formatted(
                        taken.stream().map(Object::toString).collect(Collectors.joining(", ")),
                        offer);
    }

    /** Refuses another id for a guest that runs: Proxmox would start it a second time. */
    public static void requireStopped(List<FormerGuest> guests, Path root) throws IOException {
        Set<Long> running = RunningGuests.on(root);
        for (FormerGuest guest : guests) {
            if (guest.isRenumbered() && running.contains(guest.formerPath().id())) {
                throw new UserException(
                        "guest %d runs, and would be started a second time as %d: shut it down from inside the guest, as Proxmox's tools do not find it now"
                                .formatted(guest.formerPath().id(), guest.id()));
            }
        }
    }
}
