package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Extends timeouts for transfers that are slow but advance. Only the first request for a page counts, so a transfer
 * that is stuck, or keeps starting again, gains no time.
 *
 * <ul>
 *   <li>With {@link Feature#SMALL_PAGES}, a partition that would fit into one page takes a round trip for every few
 *       keys, and batches of hints are as small. Each {@link #timeout} grows by these round trips between sites.
 *   <li>Transfers yield to clients, which also keep adding data, so no fixed time suits every workload. A
 *       {@link #timeoutUnderLoad} therefore also lasts while new pages are requested.
 * </ul>
 */
public final class TransferProgress {
    /** Longer than the {@linkplain dev.gramme.sim.faults.BusyPeriods busy periods} of a source and its receiver. */
    static final long MAX_SILENCE_NANOS = 30 * Timeline.SECOND;

    /** Ends a wait even if there are always new pages. */
    static final long MAX_WAIT_NANOS = 900 * Timeline.SECOND;

    private final SimCluster cluster;
    private final Set<List<Object>> requested = new HashSet<>();
    private long advancingUntilNanos;
    private long addedNanos;
    private long countedUntilNanos;

    TransferProgress(SimCluster cluster) {
        this.cluster = cluster;
    }

    void sent(NodeId from, NodeId to, Message message) {
        if (message instanceof Message.PullPartition pull) {
            boolean isFirst = pull.after() == null;
            pageRequested(from, to, isFirst, Arrays.asList(pull.proposal(), pull.partition(), pull.after()));
        } else if (message instanceof Message.PullKeys pull) {
            pageRequested(from, to, /* isFirst= */ false, List.of(pull.proposal(), pull.partition(), pull.keys()));
        } else if (message instanceof FileRequest file) {
            boolean isFirst = file.transferId() == FileRequest.NEW_TRANSFER;
            pageRequested(from, to, isFirst, List.of(file.ring(), file.partition(), file.position()));
        } else if (message instanceof Message.ReplicaPut put
                && hasSmallDistantPages(from, to)
                && cluster.node(from).disk().visible().hintsOf(put.key()).containsKey(to)
                && requested.add(List.of(from, to, put.key(), StateDigest.of(put.state())))) {
            addRoundTrip();
        }
    }

    /** @param isFirst whether the page begins a transfer, and so takes a round trip whatever its size */
    private void pageRequested(NodeId from, NodeId to, boolean isFirst, List<Object> position) {
        if (requested.add(List.of(from, to, position))) {
            advancingUntilNanos = nowNanos() + MAX_SILENCE_NANOS;
            if (!isFirst && hasSmallDistantPages(from, to)) {
                addRoundTrip();
            }
        }
    }

    private boolean hasSmallDistantPages(NodeId from, NodeId to) {
        return cluster.scenario().has(Feature.SMALL_PAGES) && !cluster.sites().areTogether(from, to);
    }

    /** Overlapping round trips count once. */
    private void addRoundTrip() {
        long answerNanos = nowNanos() + cluster.sites().roundTripMillis() * Timeline.MILLI;
        addedNanos += answerNanos - Math.max(nowNanos(), countedUntilNanos);
        countedUntilNanos = answerNanos;
    }

    /** Starts a timeout for something that may have to wait for transfers. The result says whether time is left. */
    public BooleanSupplier timeout(long nanos) {
        long endNanos = nowNanos() + nanos;
        long addedBefore = addedNanos;
        return () -> nowNanos() < endNanos + Math.min(addedNanos - addedBefore, MAX_WAIT_NANOS);
    }

    /** As {@link #timeout}, for a wait during which clients are running. */
    public BooleanSupplier timeoutUnderLoad(long nanos) {
        BooleanSupplier hasTime = timeout(nanos);
        long endNanos = nowNanos() + MAX_WAIT_NANOS;
        return () -> hasTime.getAsBoolean() || nowNanos() < Math.min(advancingUntilNanos, endNanos);
    }

    private long nowNanos() {
        return cluster.timeline().nowNanos();
    }
}
