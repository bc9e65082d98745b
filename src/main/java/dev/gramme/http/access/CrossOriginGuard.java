package dev.gramme.http.access;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes from web pages of other sites (cross-site request forgery). A browser would send them with the key
 * that its user has given to this node, or from inside the network of an open cluster.
 *
 * <p>Browsers name the site of the page in {@code Origin} with each change, and pages can't prevent it. Other programs
 * send no such header. Pages that this node has served itself pass.
 */
final class CrossOriginGuard {
    private final boolean isCorsEnabled;

    /** @param isCorsEnabled whether the operator has configured CORS, in which case Quarkus checks the origin */
    CrossOriginGuard(boolean isCorsEnabled) {
        this.isCorsEnabled = isCorsEnabled;
    }

    /** @throws ProblemException if the request must be refused */
    void check(HttpServerRequest request) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin != null && !isCorsEnabled && !AccessFilter.isRead(request) && !isOwn(origin, request)) {
            throw ProblemKind.FOREIGN_PAGE.failed("a web page from " + origin + " sent this request");
        }
    }

    /**
     * Compares the page's site with the one that the browser asked. Behind a proxy that does not pass its name on, only
     * the browser knows that both are the same. It says so if it uses https.
     */
    private static boolean isOwn(String origin, HttpServerRequest request) {
        return "same-origin".equals(request.getHeader("Sec-Fetch-Site")) || isSame(origin, request.authority());
    }

    /** @param asked the header {@code Host}, or what a trusted proxy says in its place */
    private static boolean isSame(String origin, @Nullable HostAndPort asked) {
        URI page;
        try {
            page = URI.create(origin);
        } catch (IllegalArgumentException e) {
            return false;
        }
        // A proxy may have decrypted the request, so the scheme of this connection says nothing.
        int usual = "https".equals(page.getScheme()) ? 443 : 80;
        return asked != null
                && asked.host().equalsIgnoreCase(page.getHost())
                && port(asked.port(), usual) == port(page.getPort(), usual);
    }

    private static int port(int given, int usual) {
        return given < 0 ? usual : given;
    }
}
