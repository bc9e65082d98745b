package dev.gramme.http;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.version.Bytes;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;

/**
 * Reads the body of an administrative request, and then checks the client's permission a second time. Otherwise a
 * client could open a request, withhold its body until its access key has been revoked, and still have the request
 * carried out.
 *
 * <p>The access filter supplies the check ({@link #checkWith}), and the resources call {@link #read}.
 */
public final class AdminBody {
    private static final String CHECK = "gramme.admin-check";

    private AdminBody() {}

    /** @param check fails with a {@link ProblemException} if the client may not do this, or not any more */
    public static void checkWith(RoutingContext http, Uni<Void> check) {
        http.put(CHECK, check);
    }

    /** Does what {@link RequestBody#read} does. */
    public static Uni<Bytes> read(RoutingContext http, int maxBytes, RestLimits limits) {
        Uni<Bytes> body = RequestBody.read(http, maxBytes, limits.bodyMillis(), ProblemKind.BODY_TOO_LARGE);
        Uni<Void> check = http.get(CHECK);
        return check == null ? body : body.call(() -> check);
    }

    /** Reads a body that the audit log shows, so it must never contain a secret. */
    public static Uni<Bytes> readAndLog(RoutingContext http, int maxBytes, RestLimits limits) {
        return read(http, maxBytes, limits).invoke(body -> AuditLog.describe(http, body));
    }
}
