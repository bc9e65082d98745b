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
 *
 * <p>Members that are removed with most of their site are unaware even after a restart, but only in local quorums, for
 * which they confirm their old ring to each other ({@code sites.md}).
 */
public final class Removals {
    private record Unaware(long fromNanos, long untilNanos) {
        Unaware endedBy(long nanos) {
            return new Unaware(fromNanos, Math.min(untilNanos, nanos));
        }

        boolean holds(long stillAtNanos, long alreadyAtNanos) {
            return fromNanos <= alreadyAtNanos && stillAtNanos <= untilNanos;
        }
    }

    private final Losses losses;
    private final Set<NodeId> restarted = new HashSet<>();
    private final Set<NodeId> gone = new HashSet<>();
    private final Map<NodeId, Unaware> unaware = new HashMap<>();
    private final Map<NodeId, Unaware> unawareInSite = new HashMap<>();

    Removals(Losses losses) {
        this.losses = losses;
    }

    public void started(NodeId node, long nowNanos) {
        if (losses.removed().contains(node)) {
            restarted.add(node);
        }
        unaware.computeIfPresent(node, (same, time) -> time.endedBy(nowNanos));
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

    /** Records that the same change has removed a majority of the member's site, and that the member has not heard. */
    public void tookMostOfSite(NodeId member, long nowNanos) {
        unawareInSite.putIfAbsent(member, new Unaware(nowNanos, Losses.NEVER));
    }

    public void stoppedServing(NodeId node, long nowNanos) {
        unaware.computeIfPresent(node, (same, time) -> time.endedBy(nowNanos));
        unawareInSite.computeIfPresent(node, (same, time) -> time.endedBy(nowNanos));
    }

    /** Records that a node has acknowledged a write. If it is unaware, the copies on its side are lost at once. */
    public void acknowledged(NodeId by, boolean isLocal, long askedNanos, long nowNanos) {
        if (wasUnaware(by, isLocal, askedNanos, nowNanos)) {
            losses.removed().stream()
                    .filter(member -> wasUnaware(member, isLocal, askedNanos, nowNanos))
                    .forEach(member -> losses.record(member, Losses.Kind.REMOVED, nowNanos));
        }
    }

    /** Whether the reader was unaware when a read began, and had been removed before the write was acknowledged. */
    public boolean hide(NodeId reader, boolean isLocalRead, long writtenNanos, long readFromNanos) {
        return wasUnaware(reader, isLocalRead, readFromNanos, writtenNanos);
    }

    private boolean wasUnaware(NodeId node, boolean isLocal, long stillAtNanos, long alreadyAtNanos) {
        return (unaware.get(node) instanceof Unaware time && time.holds(stillAtNanos, alreadyAtNanos))
                || (isLocal
                        && unawareInSite.get(node) instanceof Unaware inSite
                        && inSite.holds(stillAtNanos, alreadyAtNanos));
    }
}
