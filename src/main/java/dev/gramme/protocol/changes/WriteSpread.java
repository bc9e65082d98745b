package dev.gramme.protocol.changes;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.antientropy.ExchangeInitiator;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.ShardMessage;

/**
 * Tells {@link Flushes} when this node has done its part to bring the writes of a partition to all owners that are up.
 * A stream of keys may end only then, because the read behind an event can miss a write that few owners have.
 */
public final class WriteSpread implements Flushes.Precondition {
    private final NodeId self;
    private final Hints hints;
    private final ExchangeInitiator exchanges;

    public WriteSpread(NodeId self, Hints hints, ExchangeInitiator exchanges) {
        this.self = self;
        this.hints = hints;
        this.exchanges = exchanges;
    }

    @Override
    public boolean holds(int partition, ShardMessage.Flush request, long sinceNanos, Topology topology) {
        return switch (request.stage()) {
            case NOTICES -> true;
            case HINTS -> !hints.hasAny(partition) || hasHintsOnlyForAbsent(partition, request);
            case REPAIRS ->
                !topology.settled().owns(self, partition) || catchUp(partition, request, sinceNanos, topology);
        };
    }

    private boolean hasHintsOnlyForAbsent(int partition, ShardMessage.Flush request) {
        return hints.counts().keySet().stream()
                .filter(owner -> !request.absent().contains(owner))
                .allMatch(owner ->
                        hints.keys(owner, partition, /* after= */ null, 1).isEmpty());
    }

    /** Requests the exchanges that are still needed, and returns whether there are none. */
    private boolean catchUp(int partition, ShardMessage.Flush request, long sinceNanos, Topology topology) {
        boolean hasAll = true;
        for (NodeId owner : topology.settled().owners(partition)) {
            if (!owner.equals(self) && !request.absent().contains(owner)) {
                hasAll &= exchanges.catchUpWith(owner, partition, sinceNanos);
            }
        }
        return hasAll;
    }
}
