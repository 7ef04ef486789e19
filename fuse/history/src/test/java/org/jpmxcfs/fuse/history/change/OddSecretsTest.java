package org.jpmxcfs.fuse.history.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the history derives from files with secrets whose JSON is not as their writer leaves it. */
class OddSecretsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"id":"a","created":1,"enable":" false "} | u a        | 1 false
                    {"id":null,"created":null,"enable":[]}    | u recovery | null true
                    {"id":{}}                                 | 'u '       | ' true'
                    """)
    void shouldNameASecondFactorWithValuesOfAnyType(String factor, String name, String state) {
        byte[] file = Names.toBytes("{\"users\":{\"u\":{\"totp\":[" + factor + "]}}}");

        assertEquals(Optional.of(Map.of(name, state)), EntryFile.SECOND_FACTORS.entries(file));
    }

    @Test
    void shouldLeaveSecondFactorsThatAreNotJsonAsTheyAre() {
        byte[] file = Names.toBytes("u:oath:e30=");

        assertEquals(Optional.empty(), EntryFile.SECOND_FACTORS.entries(file));
        assertEquals("u:oath:e30=", EntryFile.SECOND_FACTORS.sorted(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"readOnly\":\"true\"}", "{\"readOnly\":1}", "{"})
    void shouldTakeOnlyABooleanForAReadOnlyToken(String file) {
        ObjectKey key = new ObjectKey(ObjectKind.WEB_TOKEN, "monitor");

        ConfigObject token = Credentials.objectsIn(key, Names.toBytes(file)).get(key);

        assertEquals("rights of root", token.settings().get(ConfigObject.TYPE));
    }
}
