package org.jpmxcfs.bench.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.bench.schema.ProxmoxSchema.ApiMethod;
import org.jpmxcfs.bench.schema.ProxmoxSchema.Property;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the tables with made-up releases of Proxmox. */
class SchemaComparisonTest {
    @Test
    void shouldListWhatTheTablesLackOrContradict() {
        List<Property> storage =
                List.of(
                        property("witness", "string", "pve-node-list"),
                        new Property("pin", "string", "", "", true, List.of()),
                        property("export", "boolean", ""));
        ProxmoxSchema release =
                new ProxmoxSchema(
                        "99.0",
                        List.of("quota.cfg"),
                        Map.of("storage.cfg", storage, "quota.cfg", List.of()),
                        List.of(
                                new ApiMethod("PUT", "/cluster/quota/{id}", "null", List.of()),
                                new ApiMethod("PUT", "/cluster/options", "object", List.of()),
                                new ApiMethod(
                                        "PUT",
                                        "/pools",
                                        "null",
                                        List.of(property("quota", "integer", "")))));

        assertEquals(
                List.of(
                        "file quota.cfg: has sections, and no ObjectKind",
                        "file quota.cfg: is cached, and has no counter in WatchedFiles",
                        "form storage export: is boolean, and TEXT in its row",
                        "reference storage witness: names: node",
                        "request PUT /cluster/options: has a result, which ApiPaths takes for a failure",
                        "request PUT /cluster/quota/{id}: changes no file by ApiPaths",
                        "secret storage pin: may be a secret, and its row does not say so",
                        "setting pool quota: has no row: integer",
                        "setting storage pin: has no row: string",
                        "setting storage witness: has no row: string pve-node-list"),
                linesOf(release, List.of()));
        assertEquals(
                List.of("setting pool quota: has no row: integer"),
                linesOf(
                        release,
                        List.of("# Reviewed.", "", "(file|request) .+", "\\w+ storage .+")));
    }

    @Test
    void shouldListNothingThatTheTablesKnow() {
        List<Property> storage =
                List.of(
                        property("nodes", "string", "pve-node-list"),
                        property("password", "string", ""),
                        property("disable", "boolean", ""));
        Property tfa =
                new Property(
                        "tfa",
                        "string",
                        "",
                        "",
                        false,
                        List.of(new Property("key", "string", "", "", true, List.of())));
        Property fabric = property("fabric", "string", "pve-sdn-fabric-id");
        ProxmoxSchema release =
                new ProxmoxSchema(
                        "9.2",
                        List.of("storage.cfg", "/lxc/"),
                        Map.of(
                                "storage.cfg",
                                storage,
                                "domains.cfg",
                                List.of(tfa),
                                "sdn/zones.cfg",
                                List.of(fabric)),
                        List.of(
                                new ApiMethod(
                                        "PUT",
                                        "/nodes/{node}/lxc/{vmid}/config",
                                        "null",
                                        List.of()),
                                new ApiMethod(
                                        "POST",
                                        "/cluster/config/nodes/{node}",
                                        "object",
                                        List.of()),
                                new ApiMethod("POST", "/nodes/{node}/ceph/init", "null", List.of()),
                                new ApiMethod("POST", "/nodes/{node}/execute", "array", List.of()),
                                new ApiMethod(
                                        "POST", "/nodes/{node}/vzdump", "string", List.of())));

        assertEquals(List.of(), linesOf(release, List.of()));
    }

    @Test
    void shouldReadAPropertyThatNoTypeListsAndItsSensitivity(@TempDir Path modules)
            throws IOException, InterruptedException {
        Prerequisites.requireProgram("perl", "perl");
        Files.writeString(
                Files.createDirectory(modules.resolve("PVE")).resolve("Cluster.pm"),
                "sub PVE::Cluster::cfs_register_file {} 1;");
        Files.writeString(
                modules.resolve("PVE/API2.pm"),
                """
                sub PVE::API2::method_attributes { [] }
                sub PVE::pvecfg::release { '99.0' }
                sub PVE::DataCenterConfig::get_datacenter_schema { +{ properties => {} } }
                sub PVE::NodeConfig::get_nodeconfig_schema { +{} }
                sub PVE::QemuServer::json_config_properties { +{} }
                sub PVE::LXC::Config::json_config_properties { +{} }
                sub Plugin::private { +{ propertyList => { pin => { type => 'string', sensitive => 1 } } } }
                PVE::Cluster::cfs_register_file('storage.cfg', sub { PVE::SectionConfig::parse_config('Plugin') });
                1;
                """);

        ProxmoxSchema release =
                ProxmoxSchema.read(Path.of("src/main/perl/schema.pl"), List.of(modules.toString()));

        assertEquals(
                List.of(
                        "secret storage pin: may be a secret, and its row does not say so",
                        "setting storage pin: has no row: string"),
                linesOf(release, List.of()));
    }

    private static Property property(String name, String type, String format) {
        return new Property(name, type, format, "", false, List.of());
    }

    private static List<String> linesOf(ProxmoxSchema release, List<String> accepting) {
        return SchemaMain.withoutAccepted(SchemaComparison.of(release), accepting).stream()
                .map(SchemaMain::lineOf)
                .sorted()
                .toList();
    }
}
