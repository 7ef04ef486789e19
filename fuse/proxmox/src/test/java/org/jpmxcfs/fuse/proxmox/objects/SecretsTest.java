package org.jpmxcfs.fuse.proxmox.objects;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String BODY = "MadeUp/MadeUp+MadeUpMadeUp\nMadeUpkey==\n";
    private static final String CERTIFICATE = pem("CERTIFICATE");
    private static final String KEY = pem("PRIVATE KEY");

    private static final String PUTTY_KEY =
            "PuTTY-User-Key-File-3: ssh-ed25519\nPublic-Lines: 1\nAAAA\nPrivate-Lines: 2\n"
                    + BODY
                    + "Private-MAC: MadeUp\n";
    private static final String BACKUP_KEY =
            "{\n  \"kdf\": null,\n  \"data\": \"" + "MadeUp/".repeat(6) + "A=\"\n}\n";

    private static String pem(String label) {
        return "-----BEGIN " + label + "-----\n" + BODY + "-----END " + label + "-----\n";
    }

    static List<String> keys() {
        return List.of(
                KEY,
                PUTTY_KEY,
                PUTTY_KEY.replace("\n", "\r\n"),
                BACKUP_KEY,
                BACKUP_KEY.replaceAll("\\s", ""),
                pem("RSA PRIVATE KEY"),
                pem("OPENSSH PRIVATE KEY"),
                pem("PGP PRIVATE KEY BLOCK"),
                CERTIFICATE + KEY + CERTIFICATE,
                "\u00ef\u00bb\u00bf" + KEY.replace("\n", "\r\n"),
                "data: |\n" + KEY.indent(4),
                "{\"data\":\"" + KEY.replace("\n", "\\n") + "\"}",
                KEY.substring(0, KEY.indexOf("-----END")));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void shouldTakeAFileWithAPrivateKeyForSecretWhateverItsName(String text) {
        assertTrue(Secrets.isSecretFile("nodes/a/site.pem", Names.toBytes(text)));
        assertEquals("**********\n", masked("readme", text));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void shouldMaskAKeyOfEachFormatInNotes(String key) {
        String text = key.lines().map(line -> "#" + Escapes.encode(line) + "\n").collect(joining());
        String masked = masked(GUEST, text + "cores: 2\n");

        assertTrue(masked.endsWith("\ncores: 2\n"), masked);
        assertEquals(masked, masked(GUEST, masked));
        assertEquals(key.contains(CERTIFICATE), masked.contains("MadeUp/"), masked);
        assertEquals(key.contains(CERTIFICATE), shownObjects(GUEST, text).contains("MadeUp/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"site.pfx", "SITE.PFX", "a/site.p12.bak", "anna.ppk", "nas.enc"})
    void shouldTakeAKeyFileForSecretByItsName(String path) {
        assertEquals("**********\n", masked(path, "any"));
        assertEquals("any", masked(path.replace('.', '-'), "any"));
    }

    @Test
    void shouldTakeNeitherACertificateNorTheMentionOfAKeyForSecret() {
        String mention = "#It begins with -----BEGIN PRIVATE KEY-----\nmigrate_downtime: 1\n";

        for (String text : List.of(CERTIFICATE, pem("PUBLIC KEY"), mention)) {
            assertEquals(text, masked("nodes/a/site.pem", text));
            assertEquals(text, masked(GUEST, text));
        }
    }

    @Test
    void shouldMaskOnlyTheKeyInTheNotesOfAGuest() {
        String text = "#Login\n" + KEY.replaceAll("(?m)^", "#") + "#Ask anna\ncores: 2\n";
        String masked = "#Login\n#-----BEGIN PRIVATE KEY-----**********\n#Ask anna\ncores: 2\n";

        assertFalse(Secrets.isSecretFile(GUEST, Names.toBytes(text)));
        assertEquals(masked, masked(GUEST, text));
        assertEquals(masked, masked(GUEST, masked));
        assertFalse(shownObjects(GUEST, text).contains("MadeUp"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\tpassword=MadeUp",
                "\tpassword:MadeUp",
                "\tpassword = MadeUp",
                "\tpassword: MadeUp",
                "\turl=https://chat.example.org/MadeUp",
                "password MadeUp",
                "password: MadeUp",
                "password=MadeUp"
            })
    void shouldShowAMistypedSecretNeitherAsTextNorAsAName(String line) {
        String text = "pbs: backup\n\tserver nas\n" + line + "\n";

        assertFalse(masked("storage.cfg", text).contains("MadeUp"));
        String objects = shownObjects("storage.cfg", text);
        assertTrue(objects.contains("nas") && !objects.contains("MadeUp"), objects);
    }

    @Test
    void shouldNotTakeTheLinesOfAKeyForProperties() {
        assertEquals("", shownObjects("storage.cfg", "pbs: backup\n" + KEY.indent(4)));
    }

    private static String masked(String path, String text) {
        return Names.ofBytes(Secrets.masked(path, Names.toBytes(text)));
    }

    /** What the history shows of the creation of a file. */
    private static String shownObjects(String path, String text) {
        ObjectFile absent = ObjectFile.read(path, Optional.empty()).orElseThrow();
        return ObjectFile.read(path, Optional.of(Names.toBytes(text)))
                .map(file -> absent.changesTo(file).stream().map(Disclosure.WITHOUT_SECRETS::of))
                .map(changes -> changes.toList().toString())
                .orElse("");
    }
}
