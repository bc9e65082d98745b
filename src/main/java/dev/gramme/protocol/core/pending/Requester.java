package dev.gramme.protocol.core.pending;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;

/**
 * The callback of a background task that has sent a request to another node through {@link PendingRequests}. It gets
 * the reply, or the reason why there is none.
 */
public interface Requester {
    /** Why a request has no reply. */
    enum NoReply {
        TIMED_OUT,
        UNDELIVERABLE
    }

    void replied(Message.KeyReply reply, EventContext event);

    /**
     * Called when the request has timed out or could not be sent. Must not write to the disk: timeouts are handled
     * first in each tick of the timer, and the tasks that follow rely on that tick having written nothing yet.
     */
    void failed(long id, NoReply why, EventContext event);

    /** Whether the reply comes in parts. The requester then cancels the request when it has all of them. */
    default boolean expectsSeveralReplies() {
        return false;
    }

    /** Whether a reply is still of use after the timeout. The requester must then cancel the request eventually. */
    default boolean acceptsLateReply() {
        return false;
    }
}
