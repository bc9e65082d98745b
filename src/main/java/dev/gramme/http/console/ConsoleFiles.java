package dev.gramme.http.console;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the static files of the web console, with gzip, and leads browsers there from {@code /} and
 * {@code /console}.
 *
 * <p>Quarkus's own handler is not used because it compresses either all answers or none, and stored values must be sent
 * as they are. It also needs a directory for temporary files, which some containers lack.
 */
@ApplicationScoped
public class ConsoleFiles {
    private static final String PAGE = "/console/";
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html;charset=UTF-8",
            "css", "text/css;charset=UTF-8",
            "js", "text/javascript;charset=UTF-8",
            "svg", "image/svg+xml");

    /** After the check of access keys, and before Quarkus's own route for files. */
    private static final int ORDER = -100;

    /**
     * The page runs its own scripts, asks its own node, and loads nothing else. If a user's value ever reached the page
     * as HTML, it could neither run nor load anything.
     */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types lit-html gramme-library";

    private final Vertx vertx;
    /** Only files that exist, so strangers can't fill it. */
    private final Map<String, ConsoleFile> files = new ConcurrentHashMap<>();

    /** @param tag names the content */
    private record ConsoleFile(Buffer plain, Buffer gzip, String tag) {}

    public ConsoleFiles(Vertx vertx) {
        this.vertx = vertx;
    }

    void addRoutes(@Observes Router router) {
        router.get("/").order(ORDER).handler(ConsoleFiles::redirectBrowser);
        for (String path : List.of(PAGE, "/_static/lit-html/", "/webjars/uplot/")) {
            router.route(path + '*').order(ORDER).handler(this::answer);
        }
    }

    /**
     * The root is also DynamoDB's health check, which must not be redirected. Some HTTP libraries accept
     * {@code text/html} by default, but only browsers ask for XHTML.
     */
    private static void redirectBrowser(RoutingContext http) {
        http.response().putHeader(HttpHeaders.VARY, "Accept");
        if (http.request().headers().getAll(HttpHeaders.ACCEPT).stream()
                .anyMatch(types -> types.contains("application/xhtml+xml"))) {
            http.response()
                    .setStatusCode(302)
                    .putHeader(HttpHeaders.LOCATION, "console/")
                    .end();
        } else {
            http.next();
        }
    }

    private void answer(RoutingContext http) {
        String path = http.normalizedPath();
        if (path.equals("/console")) {
            // Relative, so that it also leads there through a proxy that serves the node below a path of its own.
            http.response()
                    .setStatusCode(308)
                    .putHeader(HttpHeaders.LOCATION, "console/")
                    .end();
            return;
        }
        if (path.equals(PAGE)) {
            http.response().putHeader("Content-Security-Policy", POLICY).putHeader("Referrer-Policy", "no-referrer");
        }
        String file = path.equals(PAGE) ? PAGE + "index.html" : path;
        String type = TYPES.get(file.substring(file.lastIndexOf('.') + 1));
        HttpMethod method = http.request().method();
        if (type == null || !(method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))) {
            http.next();
            return;
        }
        ConsoleFile known = files.get(file);
        if (known != null) {
            send(http, known, type);
            return;
        }
        vertx.executeBlocking(() -> read(file), false).onComplete(read -> {
            if (read.result() == null) {
                http.next();
            } else {
                files.put(file, read.result());
                send(http, read.result(), type);
            }
        });
    }

    private static void send(RoutingContext http, ConsoleFile file, String type) {
        // The files change with the program. So the browser asks each time whether its copies are still good.
        HttpServerResponse response = http.response()
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache")
                .putHeader(HttpHeaders.ETAG, file.tag)
                .putHeader(HttpHeaders.VARY, "Accept-Encoding");
        if (file.tag.equals(http.request().getHeader(HttpHeaders.IF_NONE_MATCH))) {
            response.setStatusCode(304).end();
            return;
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, type);
        String encodings = http.request().getHeader(HttpHeaders.ACCEPT_ENCODING);
        if (encodings != null && encodings.contains("gzip")) {
            response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip").end(file.gzip);
        } else {
            response.end(file.plain);
        }
    }

    /** Returns null if there is no such file. */
    private static @Nullable ConsoleFile read(String file) throws IOException {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try (InputStream in = loader.getResourceAsStream("META-INF/resources" + file)) {
            if (in == null) {
                return null;
            }
            byte[] plain = in.readAllBytes();
            CRC32 sum = new CRC32();
            sum.update(plain);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
                gzip.write(plain);
            }
            String tag = '"' + Long.toHexString(sum.getValue()) + '"';
            return new ConsoleFile(Buffer.buffer(plain), Buffer.buffer(out.toByteArray()), tag);
        }
    }
}
