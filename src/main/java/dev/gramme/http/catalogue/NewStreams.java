package dev.gramme.http.catalogue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.protocol.catalogue.AbsentMembers;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;

/** The last step in beginning a change stream, for both APIs. */
public final class NewStreams {

    private NewStreams() {}

    /** Waits until the stream is certain to show every further write. */
    public static Uni<Void> awaitLeases(AbsentMembers absent, BucketProperties before) {
        int millis = absent.leaseMillis(before);
        if (millis == 0) {
            return Uni.createFrom().voidItem();
        }
        Uni<Void> waited = Uni.createFrom().voidItem().onItem().delayIt().by(Duration.ofMillis(millis));
        Context request = Vertx.currentContext();
        return request == null ? waited : waited.emitOn(task -> request.runOnContext(ignored -> task.run()));
    }
}
