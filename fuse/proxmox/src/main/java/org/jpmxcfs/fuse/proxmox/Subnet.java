package org.jpmxcfs.fuse.proxmox;

import java.util.Optional;

/** A subnet of SDN, whose id has the form {@code ZONE-NETWORK-PREFIX}. */
public record Subnet(String zone, String cidr) {
    public static final String PATH = "sdn/subnets.cfg";

    /** Empty for an id of another form. */
    public static Optional<Subnet> of(String id) {
        String[] parts = id.split("-", -1);
        return parts.length == 3
                ? Optional.of(new Subnet(parts[0], parts[1] + "/" + parts[2]))
                : Optional.empty();
    }
}
