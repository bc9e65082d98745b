package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Tells a slow ring change from a stuck one while clients are running. Transfers yield to the clients, which also keep
 * adding data, so no fixed timeout suits every workload. Only the first request for a page counts as progress.
 */
public final class TransferProgress {
    /** Longer than the {@linkplain dev.gramme.sim.faults.BusyPeriods busy periods} of a source and its receiver. */
    static final long MAX_SILENCE_NANOS = 30 * Timeline.SECOND;

    /** Ends a wait even if there are always new pages. */
    static final long MAX_WAIT_NANOS = 900 * Timeline.SECOND;

    private final Timeline timeline;
    private final Set<List<Object>> requested = new HashSet<>();
    private long advancingUntilNanos;

    TransferProgress(Timeline timeline) {
        this.timeline = timeline;
    }

    void sent(NodeId from, NodeId to, Message message) {
        if (message instanceof Message.PullPartition pull) {
            note(Arrays.asList(from, to, pull.proposal(), pull.partition(), pull.after()));
        } else if (message instanceof Message.PullKeys pull) {
            note(List.of(from, to, pull.proposal(), pull.partition(), pull.keys()));
        } else if (message instanceof FileRequest file) {
            note(List.of(from, to, file.ring(), file.partition(), file.position()));
        }
    }

    private void note(List<Object> page) {
        if (requested.add(page)) {
            advancingUntilNanos = timeline.nowNanos() + MAX_SILENCE_NANOS;
        }
    }

    /** Extends a timeout that starts now for as long as transfers advance. The result says whether time is left. */
    public BooleanSupplier extend(BooleanSupplier hasTime) {
        long endNanos = timeline.nowNanos() + MAX_WAIT_NANOS;
        return () -> hasTime.getAsBoolean() || timeline.nowNanos() < Math.min(advancingUntilNanos, endNanos);
    }
}
