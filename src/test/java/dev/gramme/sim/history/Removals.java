package dev.gramme.sim.history;

import dev.gramme.model.ring.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Members that run again before their forced removal takes effect. The removal also loses the copies that they have
 * taken since they went down. A member that is removed while it runs and is cut off is <em>unaware</em>: until it hears
 * of the removal or restarts, it serves stale reads and takes writes that nobody else sees ({@code replace-a-node.md}).
 */
public final class Removals {
    private record Unaware(long fromNanos, long untilNanos) {}

    private final Losses losses;
    private final Set<NodeId> restarted = new HashSet<>();
    private final Set<NodeId> gone = new HashSet<>();
    private final Map<NodeId, Unaware> unaware = new HashMap<>();

    Removals(Losses losses) {
        this.losses = losses;
    }

    public void started(NodeId node, long nowNanos) {
        if (losses.removed().contains(node)) {
            restarted.add(node);
        }
        stoppedServing(node, nowNanos);
    }

    /** Records that a node reads by a ring without this member. Only the first one to do so counts. */
    public void tookEffect(NodeId member, boolean trustsOldRing, long nowNanos) {
        if (gone.add(member) && restarted.contains(member)) {
            losses.record(member, Losses.Kind.REMOVED, nowNanos);
            if (trustsOldRing) {
                unaware.put(member, new Unaware(nowNanos, Losses.NEVER));
            }
        }
    }

    public void stoppedServing(NodeId node, long nowNanos) {
        unaware.computeIfPresent(
                node, (same, time) -> new Unaware(time.fromNanos, Math.min(time.untilNanos, nowNanos)));
    }

    /** Records that a node has acknowledged a write. If it is unaware, the copies on its side are lost at once. */
    public void acknowledged(NodeId by, long askedNanos, long nowNanos) {
        if (wasUnaware(by, askedNanos, nowNanos)) {
            losses.removed().stream()
                    .filter(member -> wasUnaware(member, askedNanos, nowNanos))
                    .forEach(member -> losses.record(member, Losses.Kind.REMOVED, nowNanos));
        }
    }

    /** Whether the reader was unaware when a read began, and had been removed before the write was acknowledged. */
    public boolean hide(NodeId reader, long writtenNanos, long readFromNanos) {
        return wasUnaware(reader, readFromNanos, writtenNanos);
    }

    private boolean wasUnaware(NodeId node, long stillAtNanos, long alreadyAtNanos) {
        return unaware.get(node) instanceof Unaware time
                && time.fromNanos <= alreadyAtNanos
                && stillAtNanos <= time.untilNanos;
    }
}
