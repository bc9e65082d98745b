package dev.gramme.http;

import dev.gramme.model.version.Bytes;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;

/**
 * Reads the body of a request that changes the cluster, and checks then whether its client may still do so. Otherwise a
 * client whose key is removed could begin requests before that, and end them later.
 */
public final class AdminBody {
    private static final String CHECK = "gramme.admin-check";

    private AdminBody() {}

    /** @param check fails with a {@link ProblemException} if the client may not do this, or not any more */
    public static void checkWith(RoutingContext http, Uni<Void> check) {
        http.put(CHECK, check);
    }

    /** Does what {@link RequestBody#read} does. */
    public static Uni<Bytes> read(RoutingContext http, int maxBytes, int maxMillis, ProblemKind tooLarge) {
        Uni<Bytes> body = RequestBody.read(http, maxBytes, maxMillis, tooLarge);
        Uni<Void> check = http.get(CHECK);
        return check == null ? body : body.call(() -> check);
    }
}
