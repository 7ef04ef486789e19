package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireFormatTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'request':'run','words':[null],'directory':'/','build':''}",
                "{'request':'connect','addresses':{'node2':null}}",
                "{'request':'tab-findings','user':{'privileges':{'/':null}}}"
            })
    void shouldRefuseANullInAListOrMap(String request) {
        byte[] line = Names.toBytes(request.replace('\'', '"'));

        RefusedException refused =
                assertThrows(RefusedException.class, () -> WireFormat.decodeRequest(line));

        assertTrue(refused.reason().startsWith("the request is malformed"), refused.reason());
    }
}
