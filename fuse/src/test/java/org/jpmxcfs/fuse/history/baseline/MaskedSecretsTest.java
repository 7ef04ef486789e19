package org.jpmxcfs.fuse.history.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaskedSecretsTest {
    /** A slash stands for a line end, and a star for the mask. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cipassword: a/[s]/cipassword: b        | [s]/cipassword: *           | [s]/cipassword: b
                    cipassword: a/[s]/cipassword: b        | cores: 2/cipassword: *      | cores: 2/cipassword: a
                    http_proxy: u:a@old                    | http_proxy: v:*@new         | http_proxy: v:a@new
                    x: 1/ key a//x: 2/ key b               | x: 2/ key *//x: 1/ key *    | x: 2/ key b//x: 1/ key a
                    x: 1/ key a                            | x: 2/ key *                 | x: 2/ key *
                    x: 1/ key a                            | x: 1/ key new               | x: 1/ key new
                    user:a@b:1:0:::::K:                    | user:a@b:0:0:A::::*:        | user:a@b:0:0:A::::K:
                    lxc.environment: A/lxc.environment: B  | lxc.environment: *          | lxc.environment: *
                    lxc.environment: A                     | lxc.environment: N/lxc.environment: * | lxc.environment: N/lxc.environment: A
                    cipassword: a                          | name: */cipassword: *       | name: */cipassword: a
                    """)
    void shouldFillAMaskOnlyWithTheSecretThatItStandsFor(
            String present, String edited, String written) {
        byte[] filled = MaskedSecrets.filled(content(edited), content(present));

        assertEquals(Names.ofBytes(content(written)), Names.ofBytes(filled));
    }

    private static byte[] content(String text) {
        return Names.toBytes(text.replace("/", "\n").replace("*", SecretSettings.MASK));
    }
}
