package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time that {@link Feature#SMALL_PAGES} adds to transfers between sites, and extends timeouts by it. A
 * partition that would fit into one page then takes a round trip for every few keys, from each of its sources. Batches
 * of hints are as small, so each hint counts as a page.
 *
 * <p>Only the first request for a page counts, and overlapping round trips count once. So a transfer that is stuck, or
 * keeps starting again, gains no time.
 */
public final class DistantPages {
    /** Ends a run even if there are always new pages. */
    private static final long MAX_EXTENSION_NANOS = 900 * Timeline.SECOND;

    private record Page(NodeId from, NodeId to, List<Object> position) {}

    private final SimCluster cluster;
    private final Set<Page> requested = new HashSet<>();
    private long addedNanos;
    private long countedUntilNanos;

    DistantPages(SimCluster cluster) {
        this.cluster = cluster;
    }

    void sent(NodeId from, NodeId to, Message message) {
        if (!cluster.scenario().has(Feature.SMALL_PAGES) || cluster.sites().areTogether(from, to)) {
            return;
        }
        List<Object> position = positionOf(from, to, message);
        if (position == null || !requested.add(new Page(from, to, position))) {
            return;
        }
        long nowNanos = cluster.timeline().nowNanos();
        long answerNanos = nowNanos + cluster.sites().roundTripMillis() * Timeline.MILLI;
        addedNanos += answerNanos - Math.max(nowNanos, countedUntilNanos);
        countedUntilNanos = answerNanos;
    }

    /** Returns what identifies the requested page; null unless the message continues a transfer or carries a hint. */
    private @Nullable List<Object> positionOf(NodeId from, NodeId to, Message message) {
        if (message instanceof Message.PullPartition pull && pull.after() != null) {
            return List.of(pull.proposal(), pull.partition(), pull.after());
        }
        if (message instanceof Message.PullKeys pull) {
            return List.of(pull.proposal(), pull.partition(), pull.keys());
        }
        if (message instanceof FileRequest file && file.transferId() != FileRequest.NEW_TRANSFER) {
            return List.of(file.ring(), file.partition(), file.position());
        }
        if (message instanceof Message.ReplicaPut put
                && cluster.node(from).disk().visible().hintsOf(put.key()).containsKey(to)) {
            return List.of(put.key(), StateDigest.of(put.state()));
        }
        return null;
    }

    /** Starts a timeout for something that may have to wait for transfers. The result says whether time is left. */
    public BooleanSupplier timeout(long nanos) {
        long endNanos = cluster.timeline().nowNanos() + nanos;
        long addedBefore = addedNanos;
        return () -> cluster.timeline().nowNanos() < endNanos + Math.min(addedNanos - addedBefore, MAX_EXTENSION_NANOS);
    }
}
