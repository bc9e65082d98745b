package dev.gramme.http;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bucket and the key from the request line before any router normalises the path, and keeps them for the
 * resource.
 *
 * <p>Some keys, such as {@code ..} or one with an encoded slash, would not survive normalisation. The filter reroutes
 * their requests to the same resource with a placeholder for the key. Resources always take the key from here and never
 * from the path.
 */
@ApplicationScoped
public class KeyPathFilter {
    /** Runs before Quarkus's own routes, which use the normalised path. */
    public static final int PRIORITY = 10_000;

    private static final String KEY_PATH = "gramme.key-path";
    private static final String PLACEHOLDER = "-";

    private final RestLimits limits;
    private final OperationOutcomes outcomes;

    public KeyPathFilter(RestLimits limits, OperationOutcomes outcomes) {
        this.limits = limits;
        this.outcomes = outcomes;
    }

    void registerFilter(@Observes Filters filters) {
        filters.register(this::readKeyPath, PRIORITY);
    }

    /** Answers failures outside the resources with a problem too, for example a path that no router can decode. */
    void registerFailureHandler(@Observes Router router) {
        router.route().order(Integer.MAX_VALUE - 1).failureHandler(this::answerFailure);
    }

    /** The bucket and the key of this request; null if its path names none. */
    public static @Nullable KeyPath find(RoutingContext http) {
        return http.get(KEY_PATH);
    }

    /** The bucket and the key of this request. */
    public static KeyPath of(RoutingContext http) {
        KeyPath path = find(http);
        if (path == null) {
            // Only the decoded path leads here, as with /v1/%6Bv/b/k. The filter did not recognise it.
            throw ProblemKind.NO_SUCH_RESOURCE.exception("/v1/kv/ and /v1/explain/ must be written without escapes");
        }
        return path;
    }

    /** The request target as the client sent it. */
    public static String uri(RoutingContext http) {
        KeyPath path = find(http);
        return path == null ? ForwardedPrefix.takenOff(http.request()) : path.uri();
    }

    private void readKeyPath(RoutingContext http) {
        if (find(http) != null) {
            http.next();
            return;
        }
        String uri = ForwardedPrefix.takenOff(http.request());
        AcceptHeader.withhold(http, uri);
        KeyPath path;
        try {
            path = KeyPath.parse(uri, limits.keyBytes());
            if (path == null) {
                KeyPath.checkEscapes(uri);
            }
        } catch (ProblemException e) {
            outcomes.refuse(e, http);
            return;
        }
        if (path == null) {
            http.addHeadersEndHandler(ended -> HttpDate.setDate(http.response().headers()));
            http.next();
            return;
        }
        http.put(KEY_PATH, path);
        if (path.normalised()) {
            http.next();
        } else {
            String query = http.request().query();
            String key = path.name() == null
                    ? ""
                    : ('/' + PLACEHOLDER).repeat(path.sort() == null || path.isRange() ? 1 : 2);
            http.reroute(path.area() + path.bucket() + key + (query == null ? "" : '?' + query));
        }
    }

    private void answerFailure(RoutingContext http) {
        if (http.response().headWritten()) {
            http.next();
            return;
        }
        String uri = uri(http);
        int status = http.statusCode();
        Reply reply = status >= 400 && status < 500
                ? ProblemReply.of(
                        ProblemMappers.problemOfStatus(
                                status, "the server refused the request before it reached an operation"),
                        uri)
                : ProblemReply.of(
                        http.failure() == null ? new IllegalStateException("status " + status) : http.failure(), uri);
        outcomes.counted(reply, http).writeTo(http.response());
    }
}
