package org.jpmxcfs.fuse.proxmox.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisclosureTest {
    /** A star stands for the mask. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    VM               | memory           | 512                 | 512                 | 512
                    VM               | args             | -k de               | -k de               | *
                    VM               | description      | cipassword: a       | cipassword: *       | *
                    VM               | scsi0            | iscsi://u%a@nas/1   | iscsi://u%*@nas/1   | iscsi://u%*@nas/1
                    CONTAINER        | lxc.environment  | MODE=a              | MODE=*              | *
                    STORAGE          | content          | iso                 | iso                 | iso
                    STORAGE          | truenas_password | a                   | *                   | *
                    STORAGE          | truenas_login    | a                   | a                   | *
                    DATACENTER       | token-policy     | max-lifetime=9      | max-lifetime=9      | max-lifetime=9
                    DATACENTER       | token-future     | a                   | *                   | *
                    USER             | comment          | a                   | a                   | *
                    PERMISSION       | TokenAdmin       | propagate           | propagate           | propagate
                    CLUSTER_FIREWALL | keyserver        | 10.0.0.1            | 10.0.0.1            | 10.0.0.1
                    CLUSTER_FIREWALL | rules            | IN DROP # x, psk: a | IN DROP # x, psk: * | IN DROP
                    """)
    void shouldShowLessOfWhatLeavesTheNode(
            ObjectKind kind, String setting, String value, String onTheNode, String outside) {
        assertEquals(
                onTheNode.replace("*", SecretSettings.MASK),
                Disclosure.WITHOUT_SECRETS.of(kind, setting, value));
        assertEquals(
                outside.replace("*", SecretSettings.MASK),
                Disclosure.HARMLESS.of(kind, setting, value));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    -delete ide2 -force 1                   | -delete ide2 -force 1                 | -delete ide2 -force 1
                    -cores 4 -description a -name b         | -cores 4 -description a -name b       | -cores 4 -description *
                    -agent  -args -name a                   | -agent  -args -name a                 | -agent  -args *
                    -args -object secret,data=a -cores 4    | -args -object secret,data=* -cores 4  | -args *
                    -description a -cipassword b -memory 9  | -description a -cipassword * -memory 9 | -description *
                    -description a#010b -cipassword c -x 9  | -description a#010b -cipassword * -x 9 | -description *
                    -description __Password__ a -name b     | -description *                        | -description *
                    -description a -b the password `c` -d e | -description a -b the password `*` -d e | -description *
                    -description a -b c#010## Password#010d | -description *                        | -description *
                    -description password: a                | -description *                        | -description *
                    """)
    void shouldHideTheValuesInARequest(String parameters, String onTheNode, String harmless) {
        String start = "update VM 100: ";

        assertEquals(
                start + onTheNode.replace("*", SecretSettings.MASK),
                Disclosure.WITHOUT_SECRETS.ofRequest(start + parameters));
        assertEquals(
                start + harmless.replace("*", SecretSettings.MASK),
                Disclosure.HARMLESS.ofRequest(start + parameters));
    }

    @Test
    void shouldMaskBothValuesOfAChangedSetting() {
        ObjectKey key = new ObjectKey(ObjectKind.VM, "100");
        SettingChange setting =
                new SettingChange("cipassword", ValueForm.TEXT, Optional.of("a"), Optional.of("b"));
        Optional<String> mask = Optional.of(SecretSettings.MASK);

        assertEquals(
                new ObjectChange(
                        key, ObjectChange.Effect.CHANGED, List.of(setting.with(mask, mask))),
                Disclosure.TAB.of(
                        new ObjectChange(key, ObjectChange.Effect.CHANGED, List.of(setting))));
    }

    @Test
    void shouldCountTheCharactersOfARequestBeforeItsMask() {
        assertEquals("x -cores 1".length(), Disclosure.HARMLESS.shownLength("x -cores 1"));
        assertEquals("x -args ".length(), Disclosure.HARMLESS.shownLength("x -args a"));
        assertEquals(0, Disclosure.HARMLESS.shownLength(SecretSettings.MASK));
    }
}
