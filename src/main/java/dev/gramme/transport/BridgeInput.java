package dev.gramme.transport;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketImpl;
import io.vertx.ext.eventbus.bridge.tcp.impl.protocol.FrameParser;
import java.lang.reflect.Field;

/**
 * Gives the bridge a frame that is parsed already. The bridge checks and forwards it like any other, and only its JSON
 * parser is skipped, which costs a lightly loaded node more than decoding the messages does.
 *
 * <p>The bridge has no interface for this, so two private fields lead from a socket to the parser's consumer.
 */
final class BridgeInput {
    private final ContextInternal context;
    private final Handler<AsyncResult<JsonObject>> consumer;

    /** @param socket one that the bridge has begun to serve */
    @SuppressWarnings("unchecked")
    BridgeInput(NetSocket socket) {
        this.context = ((NetSocketImpl) socket).getContext();
        try {
            Object parser = read(NetSocketImpl.class.getDeclaredField("handler"), socket);
            this.consumer =
                    (Handler<AsyncResult<JsonObject>>) read(FrameParser.class.getDeclaredField("client"), parser);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the bridge does not read its sockets as it does in Vert.x 4.5", e);
        }
    }

    private static Object read(Field field, Object owner) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Passes on a frame that sends to this address. The bridge's hook fills in the body before this returns. */
    void send(String address) {
        JsonObject frame = JsonObject.of("type", "send", "address", address, "body", "");
        // The caller is a Netty handler, which has no Vert.x context. The event bus would create one for each frame.
        context.dispatch(Future.succeededFuture(frame), consumer);
    }
}
