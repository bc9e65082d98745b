package dev.gramme.protocol.core.pending;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;

/** Hears how a request in the {@link PendingRequests} ends. */
public interface Requester {
    /** Why a request has no reply. */
    enum NoReply {
        TIMED_OUT,
        UNDELIVERABLE
    }

    void replied(Message.KeyReply reply, EventContext event);

    /** Must not write to the disk, because timeouts come before the tasks that rely on seeing all writes. */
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
