package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoTest.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Undos that bring back the name of an object in another file. In a content, ~ ends a line. */
@Tag("slow")
class ReusedNamesTest {
    private static final String GUEST = "nodes/a/qemu-server/103.conf";
    private static final String VNETS = "sdn/vnets.cfg";
    private static final String USERS = "user:ben@pve:1:0::::::~";
    private static final String CARD = "net0: virtio=BC:24:11:00:00:01,bridge=";

    private UndoBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        for (String name : List.of("sdn", "mapping", "virtual-guest", "priv", "priv/realm")) {
            bench.files().makeDirectory(name);
        }
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    storage.cfg | nfs: old | acl:1:/storage/old:ben@pve:PVEAdmin: | '' | storage old
                    storage.cfg | nfs: old | pool:web:::old: | pool:web:::: | storage old
                    sdn/zones.cfg | simple: old | acl:1:/sdn/zones/old:ben@pve:PVEAdmin: | '' | zone old
                    sdn/vnets.cfg | vnet: old | acl:1:/sdn/zones/z/old/7:ben@pve:PVEAdmin: | '' | vnet old
                    mapping/usb.cfg | old | acl:1:/mapping/usb/old:ben@pve:PVEAdmin: | '' | usb-mapping old
                    domains.cfg | ldap: old | user:joe@old:1:0:::::: | '' | realm old
                    """)
    void shouldNeverGiveRightsOnALaterObject(
            String file, String definition, String before, String after, String name)
            throws IOException {
        save(file, definition);
        save("user.cfg", USERS + before);
        long revoked = save("user.cfg", USERS + after);
        bench.undo(save(file, ""));
        assertFalse(bench.plan(undo -> undo.of(revoked)).isEmpty());

        save(file, "");
        save(file, definition);

        assertContains(name + " is now a different", bench.refusal(revoked));
        assertThrows(RefusedException.class, () -> bench.plan(true, undo -> undo.of(revoked)));
    }

    @ParameterizedTest(name = "{5}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    user.cfg | pool:old:::: | jobs.cfg | vzdump: j~\tpool old | vzdump: j~\tall 1 | pool old
                    mapping/directory.cfg | old | nodes/a/qemu-server/103.conf \
                        | cores: 1~virtiofs0: old | cores: 1 | dir-mapping old
                    virtual-guest/cpu-models.conf | cpu-model: old | nodes/a/qemu-server/103.conf \
                        | cpu: custom-old | cpu: host | cpu-model old
                    """)
    void shouldUseALaterObjectOnlyIfForced(
            String file, String definition, String path, String before, String after, String name)
            throws IOException {
        save(file, definition);
        save(path, before);
        String original = bench.text(path);
        long change = save(path, after);
        save(file, "");
        save(file, definition);

        assertContains(name + " is now a different", bench.refusal(change));

        bench.carryOut(bench.plan(true, undo -> undo.of(change)));
        assertEquals(original, bench.text(path));
    }

    @Test
    void shouldNotLeaveTheFirewallOfAVnetBehind() throws IOException {
        String firewall = "sdn/firewall/lan.fw";
        bench.files().makeDirectoriesAbove(firewall);
        long created = save(VNETS, "vnet: lan");
        save(firewall, "[RULES]\nFORWARD DROP");

        assertEquals(List.of("vnet-firewall lan: rule added: FORWARD DROP"), bench.newestWords());
        assertContains("vnet-firewall lan uses vnet lan", bench.refusal(created));

        bench.carryOut(
                bench.plan(new UndoOptions(false).withCascade(true), undo -> undo.of(created)));
        assertEquals("(missing)", bench.text(firewall));
    }

    @Test
    void shouldNotConnectAGuestToAVnetUntilItsRemovalIsUndone() throws IOException {
        save(VNETS, "vnet: lan");
        save(GUEST, CARD + "lan");
        long moved = save(GUEST, CARD + "vmbr0");
        long removed = save(VNETS, "");

        assertContains(
                "vm 103: vnet lan was removed by anna@pve in change " + bench.label(removed),
                bench.refusal(moved));

        bench.undo(removed);
        bench.undo(moved);
        assertEquals(CARD + "lan\n", bench.text(GUEST));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    domains.cfg | ldap: old | priv/realm/old.pw | made-up | realm old
                    user.cfg | user:old@pve:1:0:::::: | priv/shadow.cfg | old:$5$made-up: | user old@pve
                    user.cfg | user:old@pam:1:0:::::: | priv/tfa.cfg | {"users":{"old@pam":{"totp":[]}}} | user old@pam
                    """)
    void shouldKeepASecretWithItsOwner(
            String file, String definition, String path, String secret, String name)
            throws IOException {
        long created = save(file, definition);
        save(path, secret);
        assertContains("the secret of the removed " + name, bench.refusal(created));

        long revoked = bench.task("anna@pve", "edit", files -> files.delete(path));
        assertFalse(bench.plan(undo -> undo.of(created)).isEmpty());
        assertFalse(bench.plan(undo -> undo.of(revoked)).isEmpty());

        save(file, "");
        assertContains(name + " was removed", bench.refusal(revoked));

        save(file, definition);
        assertContains(name + " is now a different", bench.refusal(revoked));
    }

    @Test
    void shouldIgnoreANameThatTheSettingHasAnyway() throws IOException {
        save(GUEST, CARD + "lan");
        long tagged = save(GUEST, CARD + "lan,tag=7");
        save(VNETS, "vnet: lan");

        bench.undo(tagged);

        assertEquals(CARD + "lan\n", bench.text(GUEST));
    }

    @Test
    void shouldNotTakeTheFirstSaveOfABuiltInObjectForItsCreation() throws IOException {
        save("user.cfg", USERS + "acl:1:/storage/local:ben@pve:PVEAdmin:");
        long removed = save("user.cfg", "");
        save("domains.cfg", "pve: pve");
        save("storage.cfg", "dir: local");

        bench.undo(removed);

        assertContains("/storage/local:ben@pve", bench.text("user.cfg"));
    }

    private long save(String path, String content) throws IOException {
        return bench.save(path, content.replace('~', '\n') + "\n");
    }
}
