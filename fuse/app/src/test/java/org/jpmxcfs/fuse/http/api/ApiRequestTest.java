package org.jpmxcfs.fuse.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.access.WebUser;
import org.junit.jupiter.api.Test;

class ApiRequestTest {
    @Test
    void shouldLimitAPageToAThousandItems() throws Problem {
        assertEquals(1, with("limit", "1").limit());
        assertEquals(1_000, with("limit", "1000").limit());
        for (String limit : List.of("0", "1001", "-1", "many")) {
            assertThrows(Problem.class, with("limit", limit)::limit, limit);
        }
    }

    @Test
    void shouldRefuseAParameterThatIsTooLongOrRepeated() throws Problem {
        assertEquals(Optional.of("ab"), with("by", "ab").text("by", 2));
        assertThrows(Problem.class, () -> with("by", "abc").text("by", 2));
        assertThrows(Problem.class, with("path", "a", "b")::path);
    }

    private static ApiRequest with(String name, String... values) {
        Map<String, List<String>> parameters = Map.of(name, List.of(values));
        InetAddress client = InetAddress.getLoopbackAddress();
        return new ApiRequest(
                new WebRequest("GET", "/", parameters, Map.of(), new byte[0], client),
                WebUser.token("reader", true),
                path -> path);
    }
}
