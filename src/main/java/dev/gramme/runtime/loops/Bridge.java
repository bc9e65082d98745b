package dev.gramme.runtime.loops;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.PeerTransport;

/** Carries this node's messages to other nodes. No method blocks, because the callers are loops. */
public interface Bridge {
    PeerTransport transport();

    /** Sends a message to another node, or to the loops of this one. The message may be lost. */
    void send(NodeId to, Message message);

    /** The same for a message that is of no use after this {@link System#nanoTime}. */
    void send(NodeId to, Message message, long deadlineNanos);

    /** Sends a message to the unknown node that listens at {@code address} (host:port). The message may be lost. */
    void contact(String address, Message message);

    /** Sets the nodes to keep connections to. */
    void setPeers(ControlEffect.PublishPeers published);
}
