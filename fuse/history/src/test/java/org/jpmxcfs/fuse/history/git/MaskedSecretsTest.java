package org.jpmxcfs.fuse.history.git;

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
                    lxc.environment: A=x/lxc.environment: B=y/lxc.environment: C=z | lxc.environment: A=*/lxc.environment: C=*/lxc.environment: D=new | lxc.environment: A=x/lxc.environment: C=z/lxc.environment: D=new
                    lxc.environment: A=x/lxc.environment: B=y | lxc.environment: B=*/lxc.environment: A=* | lxc.environment: B=y/lxc.environment: A=x
                    lxc.environment: A=x                   | lxc.environment: B=*        | lxc.environment: B=*
                    lxc.environment: A=x                   | lxc.environment: *          | lxc.environment: *
                    lxc.environment: A/lxc.environment: B  | lxc.environment: */lxc.environment: N | lxc.environment: */lxc.environment: N
                    args: -object id=a,data=x -object id=b,data=y | args: -object id=b,data=* | args: -object id=b,data=y
                    args: -a password=x -b password=y      | args: -b password=*         | args: -b password=*
                    args: -a password=x -b password=y      | cores: 2/args: -a password=* -b password=* | cores: 2/args: -a password=x -b password=y
                    x: 1/ options password=x               | x: 1/ options a=1,password=*,ro | x: 1/ options a=1,password=x,ro
                    device a apc passwd=x/device b apc passwd=y | device b apc ip=1 passwd=* | device b apc ip=1 passwd=y
                    [a]/ secret = x/[b]/ secret = y        | [b]/ secret = *             | [b]/ secret = y
                    w: 1/ header name=A,value=x/ header name=B,value=y | w: 1/ header name=B,value=* | w: 1/ header name=B,value=y
                    cipassword: a                          | name: */cipassword: *       | name: */cipassword: a
                    """)
    void shouldFillAMaskOnlyWithTheSecretThatItStandsFor(
            String present, String edited, String written) {
        byte[] filled = MaskedSecrets.filled(content(edited), content(present));

        assertEquals(Names.ofBytes(content(written)), Names.ofBytes(filled));
    }

    /** A slash stands for a line end of notes, {@code P} for a label, and a star for the mask. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    db/P a/web/P b/end         ; web/P */db/P */end         ; web/P b/db/P a/end
                    db//P a/web//P b           ; web//P */db//P *           ; web//P b/db//P a
                    db/root/P a/web/root/P b   ; web/root/P */db/root/P *   ; web/root/P b/db/root/P a
                    db/P a/web/P b/end         ; new/db/P */web/P */more    ; new/db/P a/web/P b/more
                    old/P a/P b/end            ; new/P */P */more           ; new/P a/P b/more
                    db/P a/web/P b/end         ; db2/P */web/P */end        ; db2/P a/web/P b/end
                    db/P a/web/P b/end         ; web2/P */db/P */end        ; web2/P */db/P */end
                    db/P a/web/P b/end         ; web2/P */db2/P */end       ; web2/P */db2/P */end
                    db/P a/x/web/P b/y         ; web/P */x/db/P */y         ; web/P */x/db/P */y
                    P a/db/P b/web             ; P */web/P */db             ; P */web/P */db
                    |h|Password|/|--|--|/|db|a|/|web|b| ; |h|Password|/|--|--|/|db2|*|/|web|*|  ; |h|Password|/|--|--|/|db2|a|/|web|b|
                    |h|Password|/|--|--|/|db|a|/|web|b| ; |h|Password|/|--|--|/|web|*|/|mail|*| ; |h|Password|/|--|--|/|web|b|/|mail|*|
                    |h|Password|/|--|--|/|db|a|/|web|b| ; |h|Password|/|--|--|/|web2|*|/|db2|*| ; |h|Password|/|--|--|/|web2|*|/|db2|*|
                    |h|Token|Password|/|--|--|--|/|db|a|b| ; |h|Password|Token|/|--|--|--|/|db|*|*| ; |h|Password|Token|/|--|--|--|/|db|b|a|
                    """)
    void shouldPutNoSecretUnderAnotherLabel(String present, String edited, String written) {
        byte[] filled = MaskedSecrets.filled(notes(edited), notes(present));

        assertEquals(Names.ofBytes(notes(written)), Names.ofBytes(filled));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    storage.cfg | x: 1/ truenas_password * | 2
                    storage.cfg | x: 1/ renamed *          | 2
                    ceph.conf   | [a]/#/secret = *x        | 3
                    storage.cfg | x: 1/#*                  | 0
                    hook.sh     | echo *                   | 0
                    """)
    void shouldFindAMaskThatMustNotBeWritten(String path, String edited, int line) {
        assertEquals(
                line, MaskedSecrets.unfilledLine(path, content(edited), content("x: 1")).orElse(0));
    }

    private static byte[] notes(String text) {
        return content("#" + text.replace("/", "/#").replace("P ", "__Password%3A__ "));
    }

    private static byte[] content(String text) {
        return Names.toBytes(text.replace("/", "\n").replace("*", SecretSettings.MASK));
    }
}
