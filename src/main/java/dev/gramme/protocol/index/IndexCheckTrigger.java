package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Decides when one data loop {@linkplain dev.gramme.model.bucket.IndexCheckRequest requests a check} of all indexes.
 * Entries lie apart from their values, so a loss in one partition may leave wrong entries in any other.
 *
 * <p>A check is due when this node has rebuilt its last partition, when a loss is accepted, and when a ring change ends
 * or is cancelled, because former owners drop their outboxes. It is also due when this node has lost its outbox: only
 * that would have removed the entries of a state that no other owner had. A crash before the catalogue has the request
 * leaves the work to the routine check.
 *
 * <p>A check is also due when a former member has handed off entries, perhaps long after the ring change. They may
 * belong to a state that the present owners of the value never had, and so never undo. A restart before the handoff has
 * fallen quiet leaves this check to the routine one too.
 */
public final class IndexCheckTrigger {
    /** A handoff brings many entries, so the request waits until none has come for this long. */
    private static final int QUIET_MILLIS = 5_000;

    private final NodeId self;
    private final boolean watchesRing;
    private final IncompletePartitions incomplete;
    private final OutboxStore outbox;
    private final BooleanSupplier hasRecovered;
    private Topology topology;
    private boolean isDue;
    private boolean hasHintedEntries;
    private long quietNanos;

    /**
     * @param watchesRing true for only one loop of the node, so that a ring change causes one request
     * @param hasRecovered whether a partition of this loop was rebuilt, or its loss accepted, since the last call
     */
    public IndexCheckTrigger(
            NodeId self,
            boolean watchesRing,
            IncompletePartitions incomplete,
            OutboxStore outbox,
            BooleanSupplier hasRecovered,
            Topology topology) {
        this.self = self;
        this.watchesRing = watchesRing;
        this.incomplete = incomplete;
        this.outbox = outbox;
        this.hasRecovered = hasRecovered;
        this.topology = topology;
    }

    /** The node has crashed after acknowledging writes before their fsync, so its outbox may have lost updates. */
    public void updatesMayBeLost() {
        isDue = true;
    }

    /** Coordinators keep no hints of index entries, so such a hint is a former member's handoff. */
    public void hintReceived(Key key, EventContext event) {
        if (Entries.indexedBucketOf(key.bucket()) != null) {
            hasHintedEntries = true;
            quietNanos = event.nanosIn(QUIET_MILLIS);
        }
    }

    public void topologyChanged(Topology next) {
        isDue |= watchesRing && topology.target() != null && next.target() == null;
        topology = next;
    }

    /** Whether this loop will request a check, and has yet to. */
    public boolean isAboutToRequest(ClusterState cluster) {
        return (isDue || hasHintedEntries)
                && cluster.view().serves(self)
                && cluster.buckets().hasAny(Catalogue.Kind.INDEXED);
    }

    public void tick(EventContext event) {
        // This loop has recovered a partition. If another one of the node is still incomplete, a check would come too
        // early, and the loop that recovers the last one will request it.
        isDue |= hasRecovered.getAsBoolean() && isNodeComplete();
        isDue |= outbox.takeLoss();
        if (hasHintedEntries && event.nanos() - quietNanos >= 0) {
            hasHintedEntries = false;
            isDue = true;
        }
        ClusterView view = event.cluster().view();
        if (!isDue || !view.serves(self)) {
            return;
        }
        if (!event.cluster().buckets().hasAny(Catalogue.Kind.INDEXED)) {
            // No bucket has an index, as far as this node knows. But if it has started with an empty disk, it may not
            // have learned the buckets yet. So the check stays due until it has heard from most members.
            isDue = !view.isCurrent();
        } else {
            isDue = false;
            event.out().requestIndexCheck();
        }
    }

    private boolean isNodeComplete() {
        Ring ring = topology.settled();
        return IntStream.range(0, ring.partitions())
                .noneMatch(partition -> incomplete.isIncomplete(partition) && ring.owns(self, partition));
    }
}
