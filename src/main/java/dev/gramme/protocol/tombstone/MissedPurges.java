package dev.gramme.protocol.tombstone;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Settles the purges that this node has heard of and never promised, for one data loop.
 *
 * <p>Owners purge only what every node has promised. So this node's disk was restored to an earlier state or replaced,
 * or it was not a member at that time. If the {@link PurgeWitnesses} agree, it quarantines the partition, and the other
 * owners send it again. One partition is quarantined at a time, which bounds the work of an event and the size of the
 * log entries in flight. Not thread-safe.
 */
final class MissedPurges {
    /**
     * A missed purge that this node must react to later.
     *
     * @param purgedFence the fence of the purge
     * @param retryNanos the earliest time for the next attempt
     */
    private record Retry(PurgeFence purgedFence, long retryNanos) {}

    /** A partition that could not be quarantined is tried again after this time. */
    private static final int RETRY_MILLIS = 1_000;

    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final FenceJournal journal;
    /** By partition, missed purges that this node can't react to yet. */
    private final SortedMap<Integer, Retry> retries = new TreeMap<>();
    /** The partition that was quarantined, or tried, last. */
    private int lastPartition = -1;

    MissedPurges(PurgeStore purgeStore, PartitionFences fences, FenceJournal journal) {
        this.purgeStore = purgeStore;
        this.fences = fences;
        this.journal = journal;
    }

    /** Takes the next step for each missed purge that was reported in this event. */
    void settle(EventContext event) {
        SortedMap<Integer, PurgeFence> missed = fences.takeMissedPurges();
        if (missed.isEmpty()) {
            return;
        }
        // A purge whose fence this node has promised in the meantime was not missed after all.
        missed.entrySet().removeIf(each -> !fences.isUnpromised(each.getKey(), each.getValue()));
        missed.entrySet().removeIf(each -> !isWitnessed(each.getKey(), each.getValue(), event));
        // A hint of this event that the store does not show yet would escape the quarantine, so wait for a later one.
        Map.Entry<Integer, PurgeFence> next =
                journal.isQuarantining() || purgeStore.hasUnappliedWrites() || !purgeStore.isWritable()
                        ? null
                        : choosePartition(missed, event);
        if (next != null) {
            lastPartition = next.getKey();
            if (journal.quarantine(lastPartition, next.getValue(), event)) {
                event.out().count(MetricEvent.PURGE_MISSED);
            } else {
                remember(lastPartition, next.getValue(), event.nanosIn(RETRY_MILLIS));
            }
        }
        // takeMissedPurges() has emptied the list, so keep the other partitions for the next tick.
        missed.forEach((p, purgedFence) -> {
            if (next == null || p != lastPartition) {
                remember(p, purgedFence, event.nanos());
            }
        });
    }

    /**
     * Returns whether to quarantine the partition. If the owners' answers say to keep the data, this starts the promise
     * of the fence instead. Until that promise is durable, the missed purge is judged again with each tick.
     */
    private boolean isWitnessed(int p, PurgeFence purgedFence, EventContext event) {
        PurgeWitnesses.Decision decision = journal.witnesses().judge(p, purgedFence, event);
        if (decision == PurgeWitnesses.Decision.QUARANTINE) {
            return true;
        }
        if (decision == PurgeWitnesses.Decision.KEEP && !journal.isWriting(p) && purgeStore.isWritable()) {
            journal.promiseAndKeep(p, purgedFence, event.out());
            event.out().count(MetricEvent.PURGE_OVERRULED);
        }
        remember(p, purgedFence, event.nanos());
        return false;
    }

    /** Chooses the one partition to handle in this event, each in turn. */
    private Map.@Nullable Entry<Integer, PurgeFence> choosePartition(
            SortedMap<Integer, PurgeFence> missed, EventContext event) {
        Map.Entry<Integer, PurgeFence> next = null;
        for (Map.Entry<Integer, PurgeFence> each : missed.entrySet()) {
            int p = each.getKey();
            Retry retry = retries.get(p);
            boolean paused = retry != null && event.nanos() - retry.retryNanos < 0;
            // A joining node that accepts nothing yet removes its old data with its first promise, which comes first.
            boolean isReady = !paused && !fences.acceptsNothing(p) && !journal.isWriting(p);
            if (isReady && (next == null || (next.getKey() <= lastPartition && p > lastPartition))) {
                next = each;
            }
        }
        return next;
    }

    /** Schedules another reaction to a missed purge. Of two for one partition, the higher fence and later time win. */
    private void remember(int p, PurgeFence purgedFence, long retryNanos) {
        retries.merge(
                p,
                new Retry(purgedFence, retryNanos),
                (a, b) -> new Retry(
                        PurgeFence.max(a.purgedFence, b.purgedFence),
                        a.retryNanos - b.retryNanos > 0 ? a.retryNanos : b.retryNanos));
    }

    /**
     * Reports the missed purges whose retry is due to the fences again, for {@link #settle} to find.
     */
    void tick(EventContext event) {
        retries.entrySet().removeIf(each -> {
            boolean due = event.nanos() - each.getValue().retryNanos >= 0;
            if (due) {
                fences.observe(each.getKey(), /* fence= */ PurgeFence.NONE, each.getValue().purgedFence);
            }
            return due;
        });
    }
}
