package dev.gramme.protocol.strong;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Throttles the writes to strong buckets whose histories have fallen behind. Each data loop has an instance, for the
 * partitions in which it proposes.
 *
 * <p>The publisher of a shard that is behind sends a {@link ShardMessage.Pace} after each page, with the number of
 * changes that it has published. That fills a token bucket ({@code Gate}) with one permit for every two changes, and
 * each write needs a permit. So the backlog shrinks however much clients send, and writes never stop altogether. A gate
 * lapses unless it is renewed, so a stalled publisher slows down nobody.
 */
final class PacedWrites {
    private static final double WRITES_PER_CHANGE = 0.5;

    /** The most writes that wait at the gates of this loop, so that other buckets keep their share of the loop. */
    private static final int MAX_WAITING = 512;

    private static final long MAX_WAITING_BYTES = 16 << 20;
    private static final int CHECK_MILLIS = 100;

    private final LocalProposer proposer;
    private final LoopPartitions loopPartitions;

    /** Used only for lookups. */
    private final Map<Shard, Gate> gates = new HashMap<>();

    private int waiting;
    private long waitingBytes;

    PacedWrites(LocalProposer proposer, LoopPartitions loopPartitions) {
        this.proposer = proposer;
        this.loopPartitions = loopPartitions;
    }

    void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context) {
        Shard shard = pace.shard();
        if (!(event.cluster().bucket(shard.bucket()).streamWith(shard.stream()) instanceof ChangeStream stream)) {
            return;
        }
        Gate gate = gates.get(shard);
        if (gate == null) {
            gate = new Gate(shard, event, context);
            gates.put(shard, gate);
            context.operations().add(gate);
        }
        double share = shareOf(shard, stream.shards(), event.cluster().view(), context.self());
        // At most one unused permit carries over, so that a quiet period does not allow a burst.
        gate.permits = Math.min(gate.permits, 1) + pace.published() * WRITES_PER_CHANGE * share;
        gate.endNanos = event.nanosIn(pace.millis());
        gate.wake(event);
        context.operations().stepped(gate);
    }

    /**
     * Returns the fraction of the shard's partitions for which this loop proposes. Every proposing loop gets the same
     * message, so each takes only this share of the permits. It counts at least one partition: a write may also reach
     * an owner that is not the first, and would otherwise never get a permit.
     */
    private double shareOf(Shard shard, int shards, ClusterView view, NodeId self) {
        int partitions = view.ring().partitions();
        int own = 0;
        for (int partition : loopPartitions.among(partitions)) {
            if (partition % shards == shard.number() && self.equals(view.firstWritableOwner(partition))) {
                own++;
            }
        }
        return Math.min(1, (double) Math.max(1, own) * shards / partitions);
    }

    /**
     * Returns false if the write may begin now. Otherwise it is handed to the proposer later, or refused. The caller
     * must then leave it alone.
     */
    boolean takes(StrongCommand write, EventContext event) {
        if (gates.isEmpty() || !write.addsChange()) {
            return false;
        }
        String bucket = write.request().key().bucket();
        ChangeStream stream = event.cluster().bucket(bucket).stream();
        Gate gate =
                stream == null ? null : gates.get(new Shard(bucket, stream.id(), write.partition % stream.shards()));
        if (gate == null || gate.takePermit()) {
            return false;
        }
        if (waiting >= MAX_WAITING || waitingBytes >= MAX_WAITING_BYTES) {
            refuse(write, event);
        } else {
            waiting++;
            waitingBytes += sizeBytes(write);
            gate.queue.add(write);
        }
        return true;
    }

    private static int sizeBytes(StrongCommand write) {
        return write.request().valueBytes();
    }

    private static void refuse(StrongCommand write, EventContext event) {
        event.out().count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
        write.answer(PutOutcome.HISTORY_BEHIND, event);
    }

    /** The writes that wait for one shard. It extends {@link Operation} only to get a timer. */
    private final class Gate extends Operation {
        private static final int NO_PARTITION = -1;

        private final Shard shard;
        private final CoordinatorContext context;
        private final Queue<StrongCommand> queue = new ArrayDeque<>();
        private double permits = 1;
        private long endNanos;
        private long checkNanos;

        /** Whether the gate has lapsed, so that it lets all writes through. */
        private boolean isOpen;

        Gate(Shard shard, EventContext event, CoordinatorContext context) {
            super(event.out().nextId(RequestOrigin.COORDINATOR), NO_PARTITION, PurgeFence.NONE);
            this.shard = shard;
            this.context = context;
        }

        boolean takePermit() {
            if (permits < 1) {
                return false;
            }
            permits--;
            return true;
        }

        /** Lets the queued writes go as far as there are permits, and refuses those that have waited too long. */
        @Override
        public void wake(EventContext event) {
            checkNanos = event.nanosIn(CHECK_MILLIS);
            isOpen = event.nanos() >= endNanos;
            if (isOpen) {
                gates.remove(shard);
            }
            for (int left = queue.size(); left > 0; left--) {
                StrongCommand write = queue.remove();
                if (isOpen || takePermit()) {
                    leaves(write);
                    proposer.enqueue(write.request().key(), new ArrayList<>(List.of(write)), event, context);
                } else if (write.mayWaitForHistory(event)) {
                    write.reportProgress(event);
                    queue.add(write);
                } else {
                    leaves(write);
                    refuse(write, event);
                }
            }
        }

        private void leaves(StrongCommand write) {
            waiting--;
            waitingBytes -= sizeBytes(write);
        }

        @Override
        public long wakeNanos() {
            return checkNanos;
        }

        @Override
        public boolean isAnswered() {
            return true;
        }

        @Override
        public boolean isFinished() {
            return isOpen;
        }
    }
}
