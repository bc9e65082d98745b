package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Holds back the messages of nodes that are not admitted. Members take a node that has just restarted for its previous
 * process and go on sending it requests, which it must not answer from another cluster's volume. Normally the admission
 * follows within milliseconds, so the messages wait for it briefly. Not thread-safe.
 */
public final class HeldMessages {

    /** Less than a node waits for a coordinator before it asks another one. */
    private static final long MAX_AGE_NANOS = 500_000_000L;

    private static final int MAX_BYTES = 4 << 20;

    private record Held(NodeId from, int bytes, long sinceNanos, Runnable delivery) {}

    private final Deque<Held> held = new ArrayDeque<>();
    private long bytes;

    /**
     * Whether a message needs no holding. The view has a boot id other than 0 only for admitted nodes. Gossip has its
     * own checks, and reports are only shown to operators.
     */
    public static boolean passes(NodeId from, Message message, ClusterView view) {
        return view.bootId(from) != 0
                || message instanceof Message.WithGossip
                || message instanceof Message.Refusal
                || message instanceof Message.ReportMessage;
    }

    /** Keeps a message, unless too many wait already. */
    public void hold(NodeId from, Message message, long nowNanos, Runnable delivery) {
        expire(nowNanos);
        if (bytes < MAX_BYTES) {
            held.add(new Held(from, MessageCodec.sizeHint(message), nowNanos, delivery));
            bytes += held.getLast().bytes();
        }
    }

    /** Delivers the messages of the nodes that this view admits. */
    public void release(ClusterView view, long nowNanos) {
        expire(nowNanos);
        for (int left = held.size(); left > 0; left--) {
            Held next = held.remove();
            if (view.bootId(next.from()) == 0) {
                held.add(next);
            } else {
                bytes -= next.bytes();
                next.delivery().run();
            }
        }
    }

    private void expire(long nowNanos) {
        while (!held.isEmpty() && nowNanos - held.getFirst().sinceNanos() > MAX_AGE_NANOS) {
            bytes -= held.remove().bytes();
        }
    }
}
