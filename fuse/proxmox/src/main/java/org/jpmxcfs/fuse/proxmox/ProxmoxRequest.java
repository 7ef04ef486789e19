package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A request that changes something through Proxmox's API.
 *
 * @param route such as {@code /nodes/pve1/qemu/100/config}
 * @param parameters never a secret: other users can read the arguments of {@code pvesh}
 * @param lists the parameters that are arrays; each line of such a value is an item
 */
public record ProxmoxRequest(
        Method method, String route, Map<String, String> parameters, Set<String> lists) {
    /** The HTTP methods that change something, by their names in {@code pvesh}. */
    public enum Method {
        CREATE,
        SET,
        DELETE
    }

    public ProxmoxRequest {
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
        lists = Set.copyOf(lists);
    }

    public ProxmoxRequest(Method method, String route, Map<String, String> parameters) {
        this(method, route, parameters, Set.of());
    }

    /** This request with one more parameter. */
    public ProxmoxRequest with(String name, String value) {
        Map<String, String> more = new TreeMap<>(parameters);
        more.put(name, value);
        return new ProxmoxRequest(method, route, more, lists);
    }

    /** The arguments of {@code pvesh}. */
    public List<String> arguments() {
        List<String> arguments =
                new ArrayList<>(List.of(method.name().toLowerCase(Locale.ROOT), route));
        parameters.forEach((name, value) ->
                (lists.contains(name) ? value.lines() : Stream.of(value))
                        .forEach(item -> arguments.add("--" + name + "=" + item)));
        return arguments;
    }
}
