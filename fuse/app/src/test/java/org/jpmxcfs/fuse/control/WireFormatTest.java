package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireFormatTest {
    @Test
    void shouldRefuseARequestWhoseNameIsNoString() {
        String reply = Names.ofBytes(new Handlers().reply(Names.toBytes("{\"request\":[]}")));

        assertTrue(reply.contains("does not know the request ''"), reply);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'request':'run','words':[null],'directory':'/','build':''}",
                "{'request':'connect','addresses':{'node2':null}}",
                "{'request':'tab-findings','user':{'privileges':{'/':null}}}"
            })
    void shouldRefuseANullInAListOrMap(String request) {
        byte[] line = Names.toBytes(request.replace('\'', '"'));

        Handlers handlers = new Handlers();
        handlers.answer(Request.Run.class, _ -> fail());
        handlers.answer(Request.Connect.class, _ -> fail());
        handlers.answer(TabRequests.ListFindings.class, _ -> fail());

        String reply = Names.ofBytes(handlers.reply(line));

        assertTrue(reply.contains("the request is malformed"), reply);
    }
}
