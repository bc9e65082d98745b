package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Extends timeouts for transfers that are slow but advance. Only the first request for a page counts, or the first
 * {@link #FILE_ATTEMPTS} for a piece of a file, so a transfer that is stuck, or keeps starting again, gains no time.
 *
 * <ul>
 *   <li>With {@link Feature#SMALL_PAGES}, a partition that would fit into one page takes a round trip for every few
 *       keys, and batches of hints are as small. A simulated file always takes one for each key. Each
 *       {@link #timeout} grows by these round trips if they are between sites or have high latency.
 *   <li>Transfers yield to clients, which also keep adding data, so no fixed time suits every workload. A
 *       {@link #timeoutUnderLoad} therefore also lasts while new pages are requested.
 * </ul>
 */
public final class TransferProgress {
    /** Longer than the {@linkplain dev.gramme.sim.faults.BusyPeriods busy periods} of a source and its receiver. */
    static final long MAX_SILENCE_NANOS = 30 * Timeline.SECOND;

    /** Ends a wait even if there are always new pages. */
    static final long MAX_WAIT_NANOS = 900 * Timeline.SECOND;

    /** Simulated disks interrupt most transfers of long files, also after healing, so each attempt counts. */
    static final int FILE_ATTEMPTS = 3;

    private final SimCluster cluster;
    private final Map<List<Object>, Integer> requests = new HashMap<>();
    private long advancingUntilNanos;
    private long addedNanos;
    private long countedUntilNanos;

    TransferProgress(SimCluster cluster) {
        this.cluster = cluster;
    }

    void sent(NodeId from, NodeId to, Message message) {
        boolean hasSmallPages = cluster.scenario().has(Feature.SMALL_PAGES);
        if (message instanceof Message.PullPartition pull
                && countRequest(from, to, pull.proposal(), pull.partition(), pull.after()) == 1) {
            advanced(from, to, hasSmallPages && pull.after() != null);
        } else if (message instanceof Message.PullKeys pull
                && countRequest(from, to, pull.proposal(), pull.partition(), pull.keys()) == 1) {
            advanced(from, to, hasSmallPages);
        } else if (message instanceof FileRequest file
                && countRequest(from, to, file.ring(), file.partition(), file.position()) <= FILE_ATTEMPTS) {
            advanced(from, to, file.transferId() != FileRequest.NEW_TRANSFER);
        } else if (message instanceof Message.ReplicaPut put
                && hasSmallPages
                && roundTripNanos(from, to) > 0
                && cluster.node(from).disk().visible().hintsOf(put.key()).containsKey(to)
                && countRequest(from, to, put.key(), StateDigest.of(put.state())) == 1) {
            addRoundTrip(from, to);
        }
    }

    /** Returns how often the page has been requested, including this time. */
    private int countRequest(@Nullable Object... page) {
        return requests.merge(Arrays.asList(page), 1, Integer::sum);
    }

    /** @param isExtra whether the request is needed only because pages are small, unlike the first of a transfer */
    private void advanced(NodeId from, NodeId to, boolean isExtra) {
        advancingUntilNanos = nowNanos() + MAX_SILENCE_NANOS;
        if (isExtra) {
            addRoundTrip(from, to);
        }
    }

    /** Overlapping round trips count once. */
    private void addRoundTrip(NodeId from, NodeId to) {
        long startNanos = Math.max(nowNanos(), countedUntilNanos);
        countedUntilNanos = Math.max(startNanos, nowNanos() + roundTripNanos(from, to));
        addedNanos += countedUntilNanos - startNanos;
    }

    /** Returns 0 for nodes of one site without high latency. */
    private long roundTripNanos(NodeId from, NodeId to) {
        long siteMillis =
                cluster.sites().areTogether(from, to) ? 0 : cluster.sites().roundTripMillis();
        return siteMillis * Timeline.MILLI + cluster.network().conditions().addedRoundTripNanos();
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
