package dev.gramme.protocol.dataplane.reclaim;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Stub;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Reads the expired strong values of one partition, so that their proposer deletes them. Not thread-safe. */
final class StrongExpiries {
    private static final Knob MAX_READS = new Knob("reads of expired strong keys", 64, 1);
    private static final int MAX_BYTES_IN_FLIGHT = 512 << 10;

    private final Coordinator coordinator;
    private final ReclaimPace pace;
    private final Queue<ReplicaStore.Entry> waiting = new ArrayDeque<>();

    private int reads;
    private long bytesInFlight;
    /** The deletes that have not been counted yet: a read's callback has no event, so the next tick does that. */
    private int deleted;
    /** Whether reads have failed since the last one that succeeded. */
    private boolean isFailing;

    StrongExpiries(Coordinator coordinator, ReclaimPace pace) {
        this.coordinator = coordinator;
        this.pace = pace;
    }

    void add(ReplicaStore.Entry entry) {
        waiting.add(entry);
    }

    boolean isIdle() {
        return waiting.isEmpty() && reads == 0 && deleted == 0;
    }

    void readMore(EventContext event) {
        pace.reclaimed(deleted, event.nanos());
        for (; deleted > 0; deleted--) {
            event.out().count(MetricEvent.VALUE_RECLAIMED);
        }
        if (isFailing) {
            // A read has failed. The other keys have the same owners, and each would wait for its timeout, so leave
            // them to the next pass.
            waiting.clear();
        }
        while (!waiting.isEmpty() && reads < event.knob(MAX_READS) && bytesInFlight < MAX_BYTES_IN_FLIGHT) {
            read(waiting.remove(), event);
        }
    }

    private void read(ReplicaStore.Entry entry, EventContext event) {
        long bytes = entry.state().siblings().stream()
                .mapToLong(sibling -> Stub.valueBytes(sibling.content()))
                .sum();
        reads++;
        bytesInFlight += bytes;
        GetCommand get = new GetCommand(entry.key(), RequestOptions.DEFAULT);
        event.out()
                .reads()
                .load(List.of(entry.key()), event, at -> coordinator.get(outcome -> ended(outcome, bytes), get, at));
    }

    private void ended(GetOutcome outcome, long bytes) {
        reads--;
        bytesInFlight -= bytes;
        isFailing = outcome instanceof GetOutcome.Failed;
        if (outcome instanceof GetOutcome.Read read && read.versions().values().isEmpty()) {
            deleted++;
        }
    }
}
