package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans that bring back a VNet with its subnet. */
class SubnetPlanTest {
    @TempDir Path tree;

    @BeforeEach
    void prepare() throws IOException {
        Files.createDirectories(tree.resolve("sdn"));
        Files.writeString(tree.resolve("sdn/zones.cfg"), "simple: z\n\tipam pve\n");
        Files.writeString(tree.resolve("sdn/pve-ipam-state.json"), "{}");
    }

    @Test
    void shouldWriteTheVnetBeforeTheApiCreatesItsSubnet() throws IOException {
        RestorationPlan plan = plan(Optional.of(new ProxmoxApi(tree.resolve("pvesh"))));

        assertEquals(
                List.of("sdn/vnets.cfg false", "sdn/subnets.cfg true"),
                plan.steps().stream()
                        .map(step -> step.action().path() + " " + step.update().isPresent())
                        .toList());
        assertEquals(List.of(), plan.newFindings());
    }

    @Test
    void shouldFindThatAWriteOfTheFileLeavesTheIpamWithoutTheSubnet() throws IOException {
        assertEquals(
                List.of("subnet-not-in-ipam"),
                plan(Optional.empty()).addedFaults().stream().map(it -> it.code().code()).toList());
    }

    @Test
    void shouldWriteNothingWhileAProgramHoldsTheLockTokenOfSdn() throws IOException {
        RestorationPlan plan = plan(Optional.empty());
        Files.writeString(tree.resolve("sdn/.lock"), "token");

        String trouble = plan.carryOut(plan.actions(), _ -> {}).orElseThrow();

        assertTrue(trouble.startsWith("SDN is locked"), trouble);
        assertFalse(Files.exists(tree.resolve("sdn/vnets.cfg")));
    }

    private RestorationPlan plan(Optional<ProxmoxApi> api) throws IOException {
        SortedMap<String, byte[]> wanted = new TreeMap<>();
        wanted.put("sdn/vnets.cfg", Names.toBytes("vnet: v\n\tzone z\n"));
        wanted.put("sdn/subnets.cfg", Names.toBytes("subnet: z-10.0.0.0-8\n\tvnet v\n"));
        return RestorationPlan.of(
                wanted,
                new RestorationTarget(new MountedFiles(tree), api),
                KeepPolicy.ofApply(Set.of()),
                false);
    }
}
