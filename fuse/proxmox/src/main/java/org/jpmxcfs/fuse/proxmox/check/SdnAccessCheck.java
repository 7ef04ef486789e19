package org.jpmxcfs.fuse.proxmox.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess.Owner;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * Finds the permissions and pool entries whose VNet is missing or in another zone. Both the pending
 * and the applied VNets count, since Proxmox adjusts these entries only when SDN is applied.
 */
final class SdnAccessCheck {
    private static final String VNETS = ObjectKind.VNET.sectionFile().orElseThrow();

    private SdnAccessCheck() {}

    static List<ConfigFault> of(ConfigFiles files) {
        SdnObjects applied = SdnObjects.applied(files.content(SdnObjects.APPLIED));
        Map<String, String> pending = new HashMap<>();
        for (Section vnet : files.sections(VNETS)) {
            vnet.property("zone").ifPresent(zone -> pending.put(vnet.id(), zone));
        }
        FaultList faults = new FaultList();
        for (UserFile.Entry entry : files.users()) {
            for (String place : SdnAccess.placesIn(entry)) {
                Optional<Owner> vnet = SdnAccess.ownerOf(place).filter(it -> !it.zone().isEmpty());
                if (vnet.isEmpty()) {
                    continue;
                }
                List<String> zones =
                        Stream.concat(
                                        Stream.ofNullable(applied.zones().get(vnet.get().key())),
                                        Stream.ofNullable(pending.get(vnet.get().key().name())))
                                .toList();
                if (!zones.contains(vnet.get().zone())) {
                    faults.add(
                            UserFile.PATH,
                            FindingCode.DANGLING_REFERENCE,
                            () -> faultOf(entry, vnet.get(), zones));
                }
            }
        }
        return faults.toList();
    }

    private static ConfigFault faultOf(UserFile.Entry entry, Owner vnet, List<String> zones) {
        String part =
                ProxmoxText.printable(
                        entry.type() == UserFile.EntryType.POOL
                                ? "pool " + entry.id()
                                : "permission on " + entry.value("path"));
        String text =
                zones.isEmpty()
                        ? "names %s, which does not exist".formatted(vnet.key())
                        : "names %s in zone %s, but it is in zone %s"
                                .formatted(vnet.key(), vnet.zone(), zones.getFirst());
        return new ConfigFault(
                FindingCode.DANGLING_REFERENCE,
                FaultPlace.of(UserFile.PATH, part),
                ProxmoxText.printable(text),
                String.join(" ", UserFile.PATH, part, vnet.zone(), vnet.key().name()),
                ConfigFiles.oneOf(UserFile.PATH, VNETS, SdnObjects.APPLIED));
    }
}
