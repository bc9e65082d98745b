package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;

/**
 * The port through which {@link Swim} and {@link Discovery} send messages. Implementations must not deliver anything
 * before the calling method has returned.
 */
public interface MembershipEffects {
    /** Sends one message, which may be lost. */
    void send(NodeId to, Message message);

    /**
     * Introduces this node to another one and asks for the same in return.
     *
     * @param everything whether to send all that is known of members, or only this node's own record
     */
    void exchange(NodeId to, boolean everything);

    /** Does the same as {@link #exchange} with the unknown node that listens at {@code address} (host:port). */
    void contact(String address, boolean everything);

    /**
     * Refuses a process that uses the id of another one.
     *
     * @param runId the run id of the refused process
     */
    void refuse(NodeId id, long runId, String reason);
}
