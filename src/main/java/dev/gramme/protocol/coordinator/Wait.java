package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes what an unanswered request is waiting for: a queue, this node's disk, a transaction's lock, or certain
 * replicas. Operations report it through {@link Operation#describeWait}, for operators to see. No decision depends on
 * it.
 *
 * @param nodes the replicas that have not answered, in order; empty if they are unknown, and for other kinds
 */
public record Wait(Kind kind, List<NodeId> nodes) {
    public static final Wait QUEUE = new Wait(Kind.QUEUE, List.of());
    public static final Wait DISK = new Wait(Kind.DISK, List.of());
    public static final Wait LOCK = new Wait(Kind.LOCK, List.of());
    public static final Wait OTHER = new Wait(Kind.OTHER, List.of());

    public enum Kind {
        QUEUE,
        DISK,
        LOCK,
        REPLICA,
        OTHER;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Is told what the operations of a loop wait for. */
    public interface Observer {
        void waits(Key key, Wait wait);

        /**
         * Returns the lock in this node's state of the key; null if there is none, or the state is not in memory. A
         * node that has forwarded a command can't see why the proposer is silent. With this it reports a transaction's
         * lock, instead of blaming that node.
         */
        @Nullable
        KeyLock knownLock(Key key);
    }

    public static Wait forReplica(NodeId node) {
        return new Wait(Kind.REPLICA, List.of(node));
    }

    /**
     * If this node is one of the silent ones, the wait is for its own disk. A put may ask a node several times, so
     * duplicates are removed.
     */
    public static Wait forSilent(Stream<NodeId> silent, NodeId self) {
        List<NodeId> nodes = silent.toList();
        if (nodes.size() > 1) {
            nodes = List.copyOf(new TreeSet<>(nodes));
        }
        return nodes.contains(self) ? DISK : new Wait(Kind.REPLICA, nodes);
    }
}
