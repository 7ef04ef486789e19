package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.JsonReferences;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.status.StatusJson;
import tools.jackson.databind.JsonNode;

/** Finds subnets that Proxmox's own IPAM does not know, and so cannot give addresses from. */
final class SubnetCheck {
    private static final String ZONES = "sdn/zones.cfg";

    private SubnetCheck() {}

    static List<ConfigFault> of(ConfigFiles files) {
        // Without this file the addresses may be in the older one below priv/, which is not read.
        Optional<JsonNode> state =
                files.content(JsonReferences.ADDRESSES).flatMap(SubnetCheck::parse);
        if (state.isEmpty()) {
            return List.of();
        }
        Set<String> zones =
                files.sections(ZONES).stream()
                        .filter(zone -> zone.has("ipam", "pve"))
                        .map(Section::id)
                        .collect(Collectors.toSet());
        FaultList faults = new FaultList();
        for (Section section : files.sections(Subnet.PATH)) {
            if (Subnet.of(section.id())
                    .filter(subnet -> zones.contains(subnet.zone()) && !has(state.get(), subnet))
                    .isPresent()) {
                faults.add(Subnet.PATH, FindingCode.SUBNET_NOT_IN_IPAM, () -> faultOf(section));
            }
        }
        return faults.toList();
    }

    private static Optional<JsonNode> parse(byte[] content) {
        try {
            return Optional.of(StatusJson.parse(content));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    private static boolean has(JsonNode state, Subnet subnet) {
        return state.path("zones").path(subnet.zone()).path("subnets").has(subnet.cidr());
    }

    private static ConfigFault faultOf(Section subnet) {
        return new ConfigFault(
                FindingCode.SUBNET_NOT_IN_IPAM,
                FaultPlace.of(Subnet.PATH, ProxmoxText.printable(subnet.id())),
                "has no entry in the IPAM, so guests get no address from it: remove its section, and create it in Proxmox",
                subnet.id(),
                ConfigFiles.oneOf(Subnet.PATH, ZONES, JsonReferences.ADDRESSES));
    }
}
