package org.jpmxcfs.transport.ipc;

import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.ipc.ClusterView.Guests;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads properties of guest configurations, as JSON: {@code {"100":{"lock":"backup"}}}. The values
 * of all guests are kept for the names that were requested, and only configurations that have
 * changed are read again. One thread at a time.
 */
public final class GuestProperties {
    private static final JsonFactory JSON = JsonFactory.builderWithJackson2Defaults().build();

    /** Tools ask for one or two. Beyond this limit the earlier ones are forgotten. */
    private static final int NAMES_MAX = 16;

    private static final String BLANKS = " \t\r\f\013"; // those of isspace(3)

    private final ClusterView view;
    private final Set<String> keptNames = new HashSet<>();
    private Map<Long, Known> guests = Map.of(); // as of the last request for all

    /** The properties of a guest in one state of its configuration. */
    private record Known(long state, Map<String, String> properties) {}

    /** The lines {@code name: value} of a configuration, each between two line feeds. */
    public record PropertyLines(String text) {
        /** The value, or null. The last line counts, as for the tools that read the file. */
        public String get(String name) {
            String start = "\n" + name + ":";
            for (int at = text.lastIndexOf(start); at >= 0; at = text.lastIndexOf(start, at - 1)) {
                int from = at + start.length();
                String value = valueIn(from, text.indexOf('\n', from));
                if (!value.isEmpty()) {
                    return Names.toTextReplacing(value);
                }
            }
            return null;
        }

        /** As in pmxcfs, the last of only blanks is a value, and a value ends at a NUL. */
        private String valueIn(int from, int to) {
            int start = from;
            int end = to;
            while (start < end - 1 && BLANKS.indexOf(text.charAt(start)) >= 0) {
                start++;
            }
            while (start < end - 1 && BLANKS.indexOf(text.charAt(end - 1)) >= 0) {
                end--;
            }
            String value = text.substring(start, end);
            int nul = value.indexOf('\0');
            return nul < 0 ? value : value.substring(0, nul);
        }
    }

    GuestProperties(ClusterView view) {
        this.view = view;
    }

    /**
     * Reads the current configuration, which ends before the first line that starts with {@code [};
     * what follows are snapshots and pending changes.
     */
    public static PropertyLines read(byte[] config) {
        String text = "\n" + Names.ofBytes(config) + "\n[";
        return new PropertyLines(text.substring(0, text.indexOf("\n[") + 1));
    }

    /** The properties of one guest. */
    Optional<byte[]> ofGuest(long guest, List<String> names) {
        return view.guestConfig(guest)
                .map(config -> json(names, Map.of(guest, known(0, config, names))));
    }

    /** The properties of all guests; one that has none of them is left out. */
    byte[] ofAll(List<String> names) {
        if (!keptNames.containsAll(names)) {
            if (keptNames.size() + names.size() > NAMES_MAX) {
                keptNames.clear();
            }
            keptNames.addAll(names);
            guests = Map.of();
        }
        Guests now = view.guests();
        Map<Long, Known> next = new LinkedHashMap<>();
        for (int i = 0; i < now.ids().length; i++) {
            long guest = now.ids()[i];
            long state = now.states()[i];
            Known known = guests.get(guest);
            next.put(guest, known != null && known.state == state ? known : read(guest, state));
        }
        guests = next;
        return json(names, next);
    }

    // A guest may have been removed since the list was made.
    private Known read(long guest, long state) {
        return known(state, view.guestConfig(guest).orElse(new byte[0]), keptNames);
    }

    private static Known known(long state, byte[] config, Collection<String> names) {
        PropertyLines lines = read(config);
        Map<String, String> properties = new HashMap<>();
        for (String name : names) {
            String value = lines.get(name);
            if (value != null) {
                properties.put(name, value.intern()); // many guests have the same values
            }
        }
        return new Known(state, Map.copyOf(properties));
    }

    private static byte[] json(List<String> names, Map<Long, Known> guests) {
        List<String> asked = names.stream().distinct().toList();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            for (Map.Entry<Long, Known> guest : guests.entrySet()) {
                Map<String, String> properties = guest.getValue().properties;
                if (hasAny(properties, asked)) {
                    json.writeObjectPropertyStart(guest.getKey().toString());
                    for (String name : asked) {
                        if (properties.containsKey(name)) {
                            json.writeStringProperty(
                                    Names.toTextReplacing(name), properties.get(name));
                        }
                    }
                    json.writeEndObject();
                }
            }
            json.writeEndObject();
            json.writeRaw('\n');
        }
        return bytes.toByteArray();
    }

    private static boolean hasAny(Map<String, String> properties, List<String> names) {
        for (String name : names) {
            if (properties.containsKey(name)) {
                return true;
            }
        }
        return false;
    }
}
