package org.jpmxcfs.fuse.proxmox;

import static org.jpmxcfs.fuse.proxmox.SecretSettings.MASK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabelledSecretsTest {
    /** The secret is {@code S3CR3T}. Braces enclose markup that is masked with it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "**Password:** S3CR3T",
                "**Password**: S3CR3T",
                "**Password:{**S3CR3T}",
                "**Token:{**S3CR3T}",
                "- **Password**: {`S3CR3T`}",
                "1. __Root password:__ S3CR3T",
                "> *Passwort:* S3CR3T",
                "`DB_PASSWORD`: S3CR3T",
                "**API key** = S3CR3T",
                "**User:** anna **Password:** {S3CR3T and more}",
                "**Password (root):** S3CR3T",
                "Password for the shop: S3CR3T",
                "Password : S3CR3T",
                "Password:S3CR3T",
                "Login anna, password:S3CR3T",
                "{\"user\": \"anna\", \"password\": \"S3CR3T\"}",
                "<b>Password:</b> S3CR3T",
                "<p><strong class=\"x\">Secret</strong>:&nbsp;{S3CR3T</p>}",
                "<tr><td><b>Password:</b></td><td>{S3CR3T</td></tr>}",
                "<tr><th>Token</th> <td>{S3CR3T</td></tr>}",
                "<dt>Password</dt><dd>{S3CR3T</dd>}",
                "**Password** S3CR3T",
                "Log in as `anna` with the password `S3CR3T`, please",
                "| Password | S3CR3T |",
                "|**API key**|{`S3CR3T`}|ask anna|",
                "| Root password | {S3CR3T\\|x} | ask anna |",
                "Key | Value\n--- | ---\nUser | anna\nPassword | S3CR3T",
                "| Password | S3CR3T |\n|---|---|",
                "| User | Password | Role |\n|:--|:-:|--|\n| a | S3CR3T | admin |\n| b | S3CR3T | - |\n| c | - | - |\n\n| a | b |",
                "### Password\n\nS3CR3T\nAsk",
                "**Password:**\n```\nS3CR3T\n```",
                "Root password:\nS3CR3T",
                "  <td>Password</td>\n  {<td>S3CR3T</td>}"
            })
    void shouldMaskALabelledSecretInANoteAndInItsFile(String form) {
        boolean isJson = form.startsWith("{");
        String note = isJson ? form : form.replaceAll("[{}]", "");
        String masked = (isJson ? form : form.replaceAll("\\{.*}", MASK)).replace("S3CR3T", MASK);

        assertEquals(masked, SecretSettings.maskedValue("description", note));
        assertEquals(masked, SecretSettings.maskedValue("description", masked));
        assertEquals(stored(masked), SecretSettings.masked(stored(note)));
        assertEquals(stored(masked), SecretSettings.masked(stored(masked)));
        String request = "update VM 100: -description " + note.replace("\n", "#010");
        assertEquals("update VM 100: -description " + MASK, Disclosure.TAB.ofRequest(request));
        assertFalse(
                SecretSettings.masked(stored(note.replace("\n", "\r\n") + "\r")).contains("S3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"**Password:** S3CR3T", "| Password | S3CR3T |", "Password:S3CR3T"})
    void shouldMaskItInCommentsAndRequests(String note) {
        String file =
                "user:anna@pve:1:0::::%s::\npbs: nas\n\tcomment %s\nIN ACCEPT -dport 22 # %s\n"
                        .formatted(Escapes.encode(note), note, note);
        String request = "update VM 100: -description " + note + " -name web";

        assertFalse(SecretSettings.masked(file).contains("S3"));
        assertFalse(SecretSettings.maskedValue("comment", note).contains("S3"));
        assertFalse(Disclosure.WITHOUT_SECRETS.ofRequest(request).contains("S3"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "## Password policy\nAsk the helpdesk",
                "## Password\nIt is in the vault.",
                "The **password** is in the vault.",
                "**Key features:** fast, small",
                "**Keycloak:** https://sso.example.org",
                "<b>TurnKey:</b> WordPress",
                "**Passthrough:** the GPU",
                "**Public key:** ssh-ed25519 AAAA",
                "**Password:** no",
                "**********",
                "See https://token:8200/ui",
                "| Key | Value |\n|---|---|\n| Owner | anna |\n| Password | - |",
                "| User | Password | Role |\n|---|---|---|",
                "<tr><th>Password</th><th>Role</th></tr>",
                "<th>Password</th>\n<th>Role</th>",
                "traefik.http.routers.keycloak.rule=Host(`sso.example.org`)"
            })
    void shouldLeaveANoteWithoutASecret(String note) {
        assertEquals(note, SecretSettings.maskedValue("description", note));
        assertEquals(stored(note), SecretSettings.masked(stored(note)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "|",
                "| password ",
                "password",
                "**password**",
                "password:",
                "<b>",
                "<b ",
                "*",
                " ",
                "`password `",
                "password%3A%0D",
                "key.",
                "$6$a",
                "$",
                "//a",
                "\"kdf\"\"data\"",
                "Private-Lines: 1\n",
                "-----BEGIN PRIVATE KEY-----**********",
                "a.",
                "-",
                "|--",
                "| Password |\n|--|\n",
                "Password:\n",
                "token:a ",
                "\"key=a",
                "password for a "
            })
    @Tag("slow")
    void shouldTakeLinearTimeForOddText(String part) {
        String repeated = part.repeat(100_000 / part.length());

        assertTimeoutPreemptively(
                Duration.ofSeconds(30),
                () -> {
                    SecretSettings.masked("#Password\n#Password" + repeated + "!|");
                    SecretSettings.masked("Password:\n" + repeated + "key: x");
                });
    }

    /** The file of a guest with these notes. */
    private static String stored(String note) {
        return Pattern.compile("\n")
                .splitAsStream(note)
                .map(line -> "#" + Escapes.encode(line) + "\n")
                .collect(Collectors.joining("", "", "cores: 2\n"));
    }
}
