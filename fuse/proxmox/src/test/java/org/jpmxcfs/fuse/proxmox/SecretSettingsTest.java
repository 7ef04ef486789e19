package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretSettingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cipassword: SECRET",
                "cipassword:SECRET\r",
                "#cipassword: SECRET",
                "cipassword SECRET",
                "Password SECRET",
                "client-key SECRET",
                "lxc.environment.runtime: SECRET",
                "lxc.environment = SECRET",
                "lxc.future.password = SECRET",
                "token-policy: max-lifetime=1,secret=SECRET",
                "\tclient-key SECRET",
                "        token SECRET",
                "\tkey SECRET",
                "\tpassword SECRET",
                "\ttfa id=7,key=SECRET,type=yubico",
                "http_proxy: http://anna:SECRET@proxy.example:3128/",
                "user:anna@pve:1:0:Anna::anna@example.org::SECRET:",
                "user:anna@pve:1:0::::first password%3A SECRET:x:",
                "lxc.environment.hooks: TOKEN=SECRET",
                "lxc.environment.runtime: MODE=SECRET",
                "\ttruenas_password SECRET",
                "\ttruenas_apikey SECRET",
                "\ttruenas_secret SECRET",
                "\tontap-password SECRET",
                "\tAPI_Token SECRET",
                "#\tapi_key SECRET",
                "\totel-headers SECRET",
                "\toptions vers=3,password=SECRET,domain=a",
                "\turl https://chat.example.org/SECRET",
                "\turl https://chat.example.org?SECRET",
                "\theader name=Authorization,value=SECRET",
                "\tbody SECRET",
                "\tkeyring SECRET",
                "\tset password=SECRET",
                "\toptions key=SECRET",
                "db.password.prod=SECRET",
                "#Password-10.0.0.5%3A SECRET",
                "password_nas.example.com=SECRET",
                "Passwort.db: SECRET",
                "passphrase.backup=SECRET",
                "api_token_prod.value=SECRET",
                "psk_wlan2.4: SECRET",
                "keycloak.admin=SECRET",
                "services.api_token_prod.value=SECRET",
                "services.dbSecretProd.value=SECRET",
                "\tset key=SECRET",
                "\tset key=SECRET,value=7",
                "shop.api_keys.first = SECRET",
                "\tserver https://anna:SECRET@example.org/api",
                "args: -spice port=1,password=SECRET -object secret,id=a,data=SECRET,format=raw",
                "args: -drive file=iscsi://anna%SECRET@example.org/iqn/1",
                "entrypoint: /bin/app --api-key SECRET --verbose",
                "device pdu fence_apc username=f password=SECRET plug=2",
                "device pdu fence_apc passwd=\"SECRET\" plug=2",
                "\trgw_keystone_admin_password = SECRET",
                "device pdu fence_apc password= \tSECRET",
                "rgw keystone admin password = SECRET",
                "#Login of the shop, password%3A SECRET",
                "{\"url\":1,\"token\":\"SECRET\",\"ttl\":5}",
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
                "token-policy: max-lifetime=7776000,require-expiry=1",
                "\tkeyboard de",
                "sshkeys: ssh-ed25519%20AAAA",
                "\tcertkey /etc/ssl/ldap.key",
                "\ttfa type=oath",
                "features: keyctl=1,nesting=1",
                "efidisk0: local:vm-1-disk-0,pre-enrolled-keys=1,size=4M",
                "args: -vnc 0.0.0.0:77,password=on -cpu host,hv_passthrough",
                "  token: 3000",
                "\tkeyring = /etc/pve/priv/$cluster.$name.keyring",
                "\tpassword_file /root/nas",
                "\tkeyring /etc/pve/priv/ceph/pool.keyring",
                "\tset key=weight,value=7",
                "traefik.http.services.passbolt.loadbalancer.server.port=80",
                "pool:vault:Secrets for the shop:100::",
                "pool:idm:Self service password:100,101:local:",
                "scsi0: nas-password:vm-100-disk-0,size=8G",
                "hookscript: nas-password:snippets/hook.sh",
                "update VM 100: -scsi1 nas-password:32",
                "\tmatch value=7,key=tag",
                "\texit-action key=on-match-next",
                "{\"set\":[\"key=weight,value=7\",\"key=ip6-next-hop-prefer-global\"]}",
                "scsi0: secret:vm-100-disk-0,size=8G",
                "update VM 100: -scsi1 token:32",
                "role:ResetPassword:User.Modify:",
                "acl:1:/pool/secret:anna@pve!pwd:ResetPassword:",
                "echo \"Password:\"",
                "cp $5$6 $1$dir/a",
                "lsblk | grep secret | sort",
                "# check the password\nfi",
                "if password:\n    return",
                "\turl https://chat.example.org/",
                "\tissuer-url https://sso.example.org:8443/realms/pve?login=a@b",
                "# Keycloak and its database",
                "nfs: keystore",
                "keycloak 10.0.0.5",
                "turnkey 10.0.0.6",
                "key of the shop",
                "Password rules are in the wiki",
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

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a b", "a=b", "YQ==", "a;b c", "\"a plug=b\"", "'a\\' -b'"})
    void shouldMaskAllOfASecretThatContainsSeparators(String secret) {
        String masked = SecretSettings.masked("device pdu apc password=" + secret + " plug=2");

        assertEquals("device pdu apc password=********** plug=2", masked.replaceAll("[\"']", ""));
        assertEquals("\tapikey **********", SecretSettings.masked("\tapikey " + secret));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$5$", "$6$", "$y$", "$2b$", "$apr1$", "$argon2id$"})
    void shouldMaskTheHashOfAPassword(String method) {
        String masked = "anna:" + method + "**********:\n";

        for (String parameters : List.of("salt$", "rounds=9000$salt$", "10$")) {
            String hash = method + parameters + "MadeUp/MadeUp.MadeUp0123";
            assertEquals(masked, SecretSettings.masked("anna:" + hash + ":\n"));
        }
        assertTrue(SecretSettings.hasSecret(masked));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\tset key=tagged", "curl -d \"key=tagged\"", "[\"key=tagged\"]"})
    void shouldMaskAKeyThatNoRouteMapHas(String line) {
        assertFalse(SecretSettings.masked(line).contains("tag"));
    }

    @Test
    void shouldMaskALabelledSecretAndNotTheMembersOrVolumeBesideIt() {
        assertEquals(
                "pool:a:<b>Password%3A</b> **********:100::",
                SecretSettings.masked("pool:a:<b>Password%3A</b> a b:100::"));
        assertFalse(SecretSettings.isSecret("scsi0", "nas-password:vm-100-disk-0"));
        assertTrue(SecretSettings.isSecret("comment", "nas-password:vm"));
    }

    @Test
    void shouldMaskEachLineOfARepeatedSetting() {
        assertEquals(
                "MODE=**********\nTZ=**********",
                SecretSettings.maskedValue("lxc.environment.runtime", "MODE=a\nTZ=UTC"));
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pass",
                "pwd",
                "secret",
                "token",
                "key",
                "psk",
                "credential",
                "header",
                "authorization",
                "community"
            })
    void shouldMaskASettingOrOptionWhoseNameContains(String word) {
        String name = "my_" + word + "_2";

        assertEquals(SecretSettings.MASK, SecretSettings.maskedValue(name, "made-up"));
        assertEquals(
                name + "=**********", SecretSettings.maskedValue("options", name + "=made-up"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "//anna:made-up@host              | //anna:**********@host",
                "x password=\"made-up             | x password=\"**********",
                "x //a:made,token=up@host more    | x //a:**********",
            })
    void shouldMaskAtTheEndsOfALineAndAllOfOverlappingSecrets(String line, String masked) {
        assertEquals(masked, SecretSettings.masked(line));
    }
}
