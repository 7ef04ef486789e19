package org.jpmxcfs.fuse.http.page;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jpmxcfs.fuse.http.HttpServer;
import org.jpmxcfs.fuse.http.Pages;
import org.jpmxcfs.fuse.http.TlsIdentity;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.api.Api;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.http.api.Authenticator;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the page and the web interface of a node. */
public final class WebServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
    private static final HttpServer.Limits LIMITS =
            new HttpServer.Limits(2_048, 64 << 10, Duration.ofSeconds(20));

    /**
     * Requests that are answered at the same time; QUEUE more can wait. A browser asks for some
     * twenty files at once when it first opens the page.
     */
    private static final int THREADS = 4;

    private static final int QUEUE = 512;

    /**
     * Security headers for browsers: nothing is loaded from other hosts, and the page cannot be
     * framed.
     */
    private static final Map<String, String> SECURITY_HEADERS =
            Map.of(
                    "content-security-policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                            + " font-src 'self'; connect-src 'self'; base-uri 'none'; form-action"
                            + " 'none'; frame-ancestors 'none'",
                    "x-content-type-options",
                    "nosniff",
                    "referrer-policy",
                    "no-referrer",
                    "cross-origin-resource-policy",
                    "same-origin",
                    "cross-origin-opener-policy",
                    "same-origin");

    private final HttpServer server;
    private final Api api;
    private final ExecutorService threads;

    private WebServer(HttpServer server, Api api, ExecutorService threads) {
        this.server = server;
        this.api = api;
        this.threads = threads;
    }

    /** Starts to serve. Without TLS this is only safe on the loopback address. */
    public static WebServer start(
            InetSocketAddress address,
            TlsIdentity tls,
            ApiContext context,
            OpenSecrets<Author> codes)
            throws IOException {
        Authenticator authenticator =
                new Authenticator(
                        codes,
                        new AccessTokens(context.files(), InstantSource.system()),
                        tls != null);
        ExecutorService threads = DaemonThreads.pool("web-answer", THREADS, QUEUE);
        Api api = new Api(context, authenticator);
        PageFiles files = new PageFiles(authenticator);
        Pages pages =
                request -> {
                    boolean isForApi = (request.path() + "/").startsWith(Api.ROOT + "/");
                    return withHeaders((isForApi ? api : files).answer(request));
                };
        try {
            HttpServer server = HttpServer.start("web", address, LIMITS, pages, threads, tls);
            LOG.info("web UI on {}", url(address, tls != null));
            return new WebServer(server, api, threads);
        } catch (UserException taken) {
            threads.shutdownNow();
            api.close();
            throw taken;
        }
    }

    private static WebResponse withHeaders(WebResponse page) {
        WebResponse answer = page.with(SECURITY_HEADERS);
        return answer.headers().containsKey("cache-control")
                ? answer
                : answer.with("cache-control", "no-store");
    }

    public static String url(InetSocketAddress address, boolean isSecure) {
        return (isSecure ? "https://" : "http://") + HttpServer.text(address);
    }

    @Override
    public void close() {
        server.close();
        DaemonThreads.stop(threads);
        api.close();
    }

    /**
     * Serves the files that {@code files.txt} lists. Names are looked up there and never used as
     * paths. Without a session, only the login page and what it needs are available.
     */
    private static final class PageFiles implements Pages {
        private static final String LOGIN = "login";
        private static final Map<String, String> TYPES =
                Map.of(
                        "html", "text/html; charset=utf-8",
                        "js", "text/javascript; charset=utf-8",
                        "css", "text/css; charset=utf-8",
                        "svg", "image/svg+xml");

        /** The files of one build, which browsers keep. */
        private static final Pattern OF_BUILD = Pattern.compile("/build-([0-9a-f]+)(/.+)");

        private final Authenticator authenticator;
        private volatile Build build; // null before the first request

        /** All files by name, and a checksum over them. */
        private record Build(Map<String, byte[]> files, String checksum) {}

        public PageFiles(Authenticator authenticator) {
            this.authenticator = authenticator;
        }

        @Override
        public WebResponse answer(WebRequest request) throws IOException {
            if (!request.isReading()) {
                return WebResponse.notAllowed(request.method(), "GET, HEAD");
            }
            if (build == null) {
                build = read();
            }
            Matcher ofBuild = OF_BUILD.matcher(request.path());
            String name = name(ofBuild.matches() ? ofBuild.group(2) : request.path());
            // Style sheets and images hold no secrets, and the login page needs them.
            boolean isForAll =
                    name.startsWith(LOGIN) || name.endsWith(".css") || name.endsWith(".svg");
            if (!isForAll && authenticator.admit(request).isEmpty()) {
                return file(401, LOGIN + ".html").with("www-authenticate", Authenticator.CHALLENGE);
            }
            if (!build.files.containsKey(name)) {
                return WebResponse.text(404, "no such page");
            }
            boolean isKept = ofBuild.matches() && ofBuild.group(1).equals(build.checksum);
            return file(200, name)
                    .with("etag", '"' + build.checksum + '"')
                    .with(
                            "cache-control",
                            isKept ? "private, max-age=31536000, immutable" : "no-cache");
        }

        private WebResponse file(int status, String name) {
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            return WebResponse.of(status, type, build.files.get(name));
        }

        private static String name(String path) {
            return switch (path) {
                case "/" -> "index.html";
                case "/login" -> LOGIN + ".html";
                default -> path.substring(1);
            };
        }

        private static Build read() throws IOException {
            Map<String, byte[]> files = new TreeMap<>();
            CRC32 sum = new CRC32();
            // Each line has the requested name and, for a file of a library, its resource.
            for (String line : text("files.txt").lines().toList()) {
                String[] words = line.split(" +");
                byte[] file = resource(words.length > 1 ? "/" + words[1] : words[0]);
                files.put(words[0], file);
                sum.update(file);
            }
            String checksum = Long.toHexString(sum.getValue());
            // The page names its files by build, so that browsers keep them.
            String page =
                    text("index.html")
                            .replaceAll(
                                    "(src|href)=\"(?=[\\w-]+\\.(?:js|css|svg)\")",
                                    "$1=\"build-" + checksum + "/");
            files.put("index.html", page.getBytes(StandardCharsets.UTF_8));
            return new Build(files, checksum);
        }

        private static String text(String resource) throws IOException {
            return new String(resource(resource), StandardCharsets.UTF_8);
        }

        private static byte[] resource(String name) throws IOException {
            try (InputStream in = PageFiles.class.getResourceAsStream(name)) {
                return in.readAllBytes();
            }
        }
    }
}
