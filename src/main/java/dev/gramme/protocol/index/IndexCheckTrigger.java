package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Decides when one data loop {@linkplain IndexCheckRequest requests a check} of all indexes.
 * Entries lie apart from their values, so a loss in one partition may leave wrong entries in any other.
 *
 * <p>A check is due when this node has rebuilt its last partition, when a loss is accepted, and when a ring change ends
 * or is cancelled, because former owners drop their outboxes. It is also due when this node has lost its outbox: only
 * that would have removed the entries of a state that no other owner had. A crash before the catalogue has the request
 * leaves the work to the routine check, or to the next erasure.
 *
 * <p>A check is also due when a former member has handed off entries, perhaps long after the ring change. They may
 * belong to a state that the present owners of the value never had, and so never undo. A restart before the handoff has
 * fallen quiet has the same effect as that crash.
 */
public final class IndexCheckTrigger {
    /** A handoff brings many entries, so the request waits until none has come for this long. */
    private static final int QUIET_MILLIS = 5_000;

    private static final int REPEAT_MILLIS = 5_000;

    private final NodeId self;
    private final boolean watchesRing;
    private final IncompletePartitions incomplete;
    private final OutboxStore outbox;
    private final BooleanSupplier hasRecovered;
    private Topology topology;
    private boolean isDue;
    private boolean mayHaveForgotten;

    /** The hybrid logical time of the last request, until the catalogue has it; then 0. */
    private long awaitedTime;

    private long repeatNanos;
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
        this.mayHaveForgotten = watchesRing;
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

    /**
     * Whether this loop's catalogue has all its requests, and none is due. An erasure relies on that. So the first call
     * makes one due, in case the last boot has ended with one, and a request that does not show up is repeated.
     */
    public boolean hasRequestedAll(EventContext event) {
        isDue |= mayHaveForgotten || (awaitedTime != 0 && event.nanos() - repeatNanos >= 0);
        mayHaveForgotten = false;
        return !(isDue || hasHintedEntries || awaitedTime != 0)
                || !event.cluster().view().serves(self)
                || !event.cluster().buckets().hasAny(Catalogue.Kind.INDEXED);
    }

    public void tick(EventContext event) {
        if (awaitedTime != 0
                && event.cluster().buckets().list(Catalogue.Kind.INDEXED).stream()
                        .allMatch(bucket -> IndexCheckRequest.requestedAt(bucket) >= awaitedTime)) {
            awaitedTime = 0;
        }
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
            awaitedTime = HybridLogicalClock.firstOf(event.now().wallMillis());
            repeatNanos = event.nanosIn(REPEAT_MILLIS);
            event.out().requestIndexCheck();
        }
    }

    private boolean isNodeComplete() {
        Ring ring = topology.settled();
        return IntStream.range(0, ring.partitions())
                .noneMatch(partition -> incomplete.isIncomplete(partition) && ring.owns(self, partition));
    }
}
