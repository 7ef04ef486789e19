package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretSettingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cipassword: SECRET",
                "cipassword:SECRET\r",
                "#cipassword: SECRET",
                "lxc.environment.runtime: SECRET",
                "lxc.environment = SECRET",
                "\tclient-key SECRET",
                "        token SECRET",
                "\tkey SECRET",
                "\tpassword SECRET",
                "\ttfa id=7,key=SECRET,type=yubico",
                "http_proxy: http://anna:SECRET@proxy.example:3128/",
                "user:anna@pve:1:0:Anna::anna@example.org::SECRET:",
                "memory: 512\0cipassword: SECRET\0cores: 2"
            })
    void shouldMaskTheSecretAndNothingElse(String form) {
        String text = "name: web\n" + form.replace("SECRET", "pa$1\\s@s\u0085w") + "\n\n";

        assertEquals(
                "name: web\n" + form.replace("SECRET", SecretSettings.MASK) + "\n\n",
                SecretSettings.masked(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keyboard: de",
                "\tkeyboard de",
                "sshkeys: ssh-ed25519%20AAAA",
                "\tcertkey /etc/ssl/ldap.key",
                "\ttfa type=oath",
                "token:anna@pve!ci:0:1::",
                "http_proxy: http://proxy.example:3128/",
                "http_proxy: http://anna@proxy.example:3128/",
                "user:anna@pve:1:0:::::x:",
                "user:anna@pve:1:0:::::x!oath:",
                "user:anna@pve:1:0::::::"
            })
    void shouldLeaveALineWithoutASecret(String line) {
        assertEquals(line, SecretSettings.masked(line));
    }

    @Test
    void shouldJudgeASettingByItsNameAndValue() {
        assertTrue(SecretSettings.isSecret("http_proxy", "http://anna:pw@proxy:3128"));
        assertFalse(SecretSettings.isSecret("http_proxy", "http://proxy:3128"));
        assertFalse(SecretSettings.isSecret("memory", "512"));
    }

    @Test
    void shouldMaskAContentAndLeaveTheValueOfAnotherSetting() {
        assertEquals(
                "cipassword: " + SecretSettings.MASK + "\n",
                Names.ofBytes(SecretSettings.masked(Names.toBytes("cipassword: made-up\n"))));
        assertEquals("512", SecretSettings.maskedValue("memory", "512"));
    }
}
