package org.jpmxcfs.fuse.proxmox.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class KnownSettingsTest {
    /** A second row for a setting would never be found. */
    @Test
    void shouldFindEachRowByItsName() {
        assertFalse(KnownSettings.rows().isEmpty());
        for (SettingRow row : KnownSettings.rows()) {
            assertFalse(row.kinds().isEmpty(), row.name());
            for (ObjectKind kind : row.kinds()) {
                assertEquals(Optional.of(row), KnownSettings.find(kind, exampleOf(row)));
            }
        }
    }

    @Test
    void shouldMaskTheValueOfEachRowWithASecret() {
        List<SettingRow> secret =
                KnownSettings.rows().stream().filter(SettingRow::hasSecret).toList();

        assertFalse(secret.isEmpty());
        for (SettingRow row : secret) {
            String line = SecretSettings.masked(exampleOf(row) + ": anna:SECRET@host");
            assertFalse(line.contains("SECRET"), line);
        }
    }

    @Test
    void shouldHaveReferencesOnlyInFilesThatAreSearched() {
        for (SettingRow row : KnownSettings.rows()) {
            for (ObjectKind kind : row.kinds()) {
                boolean isSearched =
                        !kind.isFirewall()
                                && kind != ObjectKind.DATACENTER
                                && kind != ObjectKind.NODE;
                assertTrue(isSearched || row.referent().isEmpty(), row.name());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "STORAGE, path, true",
        "STORAGE, disable, true",
        "STORAGE, future, true",
        "STORAGE, prune-backups, false",
        "STORAGE, comment, false",
        "VNET, tag, true",
        "ZONE, mtu, false"
    })
    void shouldTellWhichEditsCanTakeAnObjectFromItsUsers(
            ObjectKind kind, String setting, boolean can) {
        assertEquals(can, KnownSettings.mayAffectUsers(kind, setting));
    }

    private static String exampleOf(SettingRow row) {
        return row.name().replace(SettingRow.NUMBER, "12").replace(SettingRow.ANY, "x");
    }

    @ParameterizedTest
    @CsvSource({
        "VM, numa, numa",
        "VM, numa0, numa[n]",
        "VM, scsi, ''",
        "VM, scsi[n], ''",
        "VM, hostname, ''",
        "CONTAINER, rootfs0, ''",
        "CONTAINER, lxc.environment.runtime, lxc.environment*",
        "CLUSTER_FIREWALL, rules, rules",
        "CLUSTER_FIREWALL, nas, *",
        "SECTION, type, type"
    })
    void shouldFindTheMostSpecificRowOfTheKind(ObjectKind kind, String setting, String row) {
        assertEquals(row, KnownSettings.find(kind, setting).map(SettingRow::name).orElse(""));
    }

    @ParameterizedTest
    @EnumSource(names = {"VM", "DATACENTER", "POOL", "JOB", "HA_RULE", "STORAGE", "SECTION"})
    void shouldShowTheValueOfASettingWithoutARowOnlyAtTheShell(ObjectKind kind) {
        assertEquals(ValueForm.TEXT, ValueForm.of(kind, "future"));
        assertEquals(Set.of(), KnownSettings.of(kind, "future").traits());
        assertEquals("b,a", Disclosure.WITHOUT_SECRETS.of(kind, "future", "b,a"));
        assertEquals(SecretSettings.MASK, Disclosure.WITHOUT_SECRETS.of(kind, "future-key", "a"));
        assertEquals(SecretSettings.MASK, Disclosure.TAB.of(kind, "future", "a"));
        assertEquals(SecretSettings.MASK, Disclosure.HARMLESS.of(kind, "future", "a"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DATACENTER  | token-policy      | OPTIONS | max-lifetime=7776000,require-expiry=1
                    DATACENTER  | next-id           | OPTIONS | enforce=1,unique=1
                    POOL        | network           | SET     | vnet/z1/v1
                    MULTIPATH   | no-path-retry     | TEXT    | queue
                    ZONE        | route             | LINES   | prefix=10.9.0.0/16,via=10.0.0.1
                    ZONE        | dedicated-vrf     | BOOLEAN | 1
                    ZONE        | ct-zone           | TEXT    | 7
                    STORAGE     | subsysnqn         | TEXT    | nqn.2014-08.org.example:san
                    STORAGE     | portals           | TEXT    | 10.0.0.1
                    STORAGE     | fast-io-fail-tmo  | TEXT    | 5
                    STORAGE     | managed-multipath | BOOLEAN | 1
                    STORAGE     | on-volume-remove  | OPTIONS | discard=1
                    JOB         | notification-mode | TEXT    | none
                    HA_RESOURCE | auto-rebalance    | BOOLEAN | 0
                    """)
    void shouldShowTheSettingsOfProxmox93InTheTab(
            ObjectKind kind, String setting, ValueForm form, String value) {
        assertEquals(form, ValueForm.of(kind, setting));
        assertEquals(value, Disclosure.TAB.of(kind, setting, value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[vm tape]",
                "cores text",
                "cores number all",
                "cores text public",
                "cores text all hot",
                "cores text all with=sockets",
                "cores text all -> node else",
                "cores text all -> node or keep"
            })
    void shouldNameAFaultyLine(String line) {
        Exception e = assertThrows(IllegalArgumentException.class, () -> KnownSettings.parse(line));

        assertTrue(e.getMessage().endsWith(line), e.getMessage());
    }
}
