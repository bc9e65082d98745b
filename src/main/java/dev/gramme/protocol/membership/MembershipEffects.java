package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which failure detection ({@link Swim}) and the search for other members ({@link Discovery})
 * send messages, so that they do no I/O themselves. Implementations must not deliver anything before the calling method
 * has returned. The callers are in the middle of changing their state, and a reply or a failure would enter them again.
 */
public interface MembershipEffects {
    /** Sends one message, which may be lost. */
    void send(NodeId to, Message message);

    /**
     * Introduces this node to another one and asks for the same in return.
     *
     * @param everything whether to send all that is known of members, or only this node's description of itself. All of
     *     it grows with the cluster, so it is sent only if the two tables are known to differ, or a new process has
     *     taken over an id
     */
    void sync(NodeId to, boolean everything);

    /** Does the same as {@link #sync} with the unknown node that listens at {@code address} (host:port). */
    void contact(String address, boolean everything);

    /**
     * Refuses a process that uses the id of another one.
     *
     * @param bootId the random number that the refused process chose at its start, which tells the two apart
     * @param rival its descriptor; null if that has not arrived
     */
    void refuseDuplicate(NodeId id, long bootId, @Nullable MemberDescriptor rival);
}
