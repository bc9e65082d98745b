package dev.gramme.transport;

import dev.gramme.transport.frame.BatchFormat;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.Supplier;

/**
 * One event loop of the transport, with the parts that its connections use. The dialer and the format belong to this
 * loop; the other parts are shared by all.
 *
 * @param number counts from 0
 */
record TransportLoop(
        int number,
        Context context,
        Dialer dialer,
        BatchFormat format,
        Connector connector,
        TransportSettings settings,
        MessageEncoder encoder,
        PeerTransport.Undelivered undelivered,
        MessageReceiver receiver,
        TransportCounts counts) {
    Vertx vertx() {
        return context.owner();
    }

    /** Queues work for this loop. Any thread. */
    void run(Runnable work) {
        context.runOnContext(ignored -> work.run());
    }

    /** The same for work with a result. */
    <T> Future<T> call(Supplier<Future<T>> work) {
        Promise<T> result = Promise.promise();
        run(() -> Future.succeededFuture().compose(begun -> work.get()).onComplete(result));
        return result.future();
    }
}
