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
     * Called when the request has timed out or could not be sent. Must not write a key's state. Timeouts are handled
     * early in a tick, before the tasks that empty the outbox, and those could drop an entry that such a write has just
     * renewed.
     */
    void failed(long id, NoReply why, EventContext event);

    /**
     * Whether the reply comes in parts, as from several data loops of the other node. Otherwise the first part would
     * end the request, and the rest be ignored. The requester must cancel the request when it has all of them.
     */
    default boolean expectsSeveralReplies() {
        return false;
    }

    /**
     * Whether a reply is still of use after the timeout. The requester must then cancel the request eventually. Hinted
     * handoff says so: a late acknowledgement still lets it drop the hint, which a slow owner would otherwise be sent
     * again and again.
     */
    default boolean acceptsLateReply() {
        return false;
    }
}
