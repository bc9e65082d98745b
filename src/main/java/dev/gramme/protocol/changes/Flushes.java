package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link Barrier} when all earlier writes are published in one shard. The barrier sends each member a
 * {@link ShardMessage.Flush}, and each data loop answers for its own partitions.
 *
 * <p>This class finds the shard's notices in the loop's outbox, waits until {@link Notices} has delivered them, and
 * then answers. The answer is <em>incomplete</em> if the loop may have lost notices, can't read them, or knows a newer
 * ring than the sender.
 */
public final class Flushes {
    /** A flush looks for the notices of a partition only once this holds, and asks repeatedly until then. */
    public interface Precondition {
        /**
         * @param sinceNanos when the flush began at this loop
         * @throws UnreadableException if that can't be told now
         */
        boolean holds(int partition, ShardMessage.Flush request, long sinceNanos, Topology topology);
    }

    private static final int MAX_FLUSHES = 256;

    /** A flush looks for further notices only while it waits for fewer than these. */
    private static final Knob MAX_AWAITED = new Knob("notices that a flush awaits", 1_024, 1);

    private static final Knob PAGE = new Knob("page of a flush", 128, 1);

    /** The most partitions whose precondition a flush awaits at a time. */
    private static final int MAX_PREPARING = 32;

    /** The most entries of the outbox that all flushes together read in one tick. */
    private static final int MAX_READS_PER_TICK = 1_024;

    /** The sender repeats its request for as long as it waits. */
    private static final int FORGET_MILLIS = 3 * Barrier.REPEAT_MILLIS;

    private static final class Flush {
        private final NodeId from;
        private final ShardMessage.Flush request;
        private final long beganNanos;

        /** The partitions whose precondition has not held yet. */
        private final Queue<Integer> unprepared = new ArrayDeque<>();

        /** Grows while no precondition comes true, because each try may repeat exchanges that have failed. */
        private final Backoff pause = new Backoff(5, 2_000);

        /** The partitions whose outboxes are still to be listed. */
        private final Queue<Integer> unsearched = new ArrayDeque<>();

        /** The notices that were found and are not known to be delivered, each with its partition. */
        private final SequencedMap<Key, Integer> awaited = new LinkedHashMap<>();

        /** The last entry that was listed in the first unsearched partition; null at its beginning. */
        private @Nullable Key searchedEntry;

        private boolean isComplete;
        private long forgetNanos;

        Flush(NodeId from, ShardMessage.Flush request, long beganNanos) {
            this.beganNanos = beganNanos;
            this.from = from;
            this.request = request;
        }

        /** Whether it precedes the last page of a stream of keys. */
        boolean isFinal() {
            return request.stage() != ShardMessage.Flush.Stage.NOTICES;
        }
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final OutboxStore outbox;
    private final IntPredicate isIncomplete;
    private final Precondition precondition;
    private final Map<Long, Flush> byId = new LinkedHashMap<>();
    private int readsLeft = MAX_READS_PER_TICK;

    /**
     * @param isIncomplete whether this node may lack data of a partition, as after the loss of a disk
     */
    public Flushes(
            NodeId self,
            LoopPartitions loopPartitions,
            OutboxStore outbox,
            IntPredicate isIncomplete,
            Precondition precondition) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.outbox = outbox;
        this.isIncomplete = isIncomplete;
        this.precondition = precondition;
    }

    /**
     * Begins or continues a flush. Without room, or for an unknown stream, it stays silent, and the sender asks again.
     */
    void asked(NodeId from, ShardMessage.Flush request, EventContext event) {
        Flush flush = byId.get(request.id());
        if (flush == null) {
            Shard shard = request.shard();
            ChangeStream stream = event.cluster().bucket(shard.bucket()).streamWith(shard.stream());
            if (stream == null || byId.size() >= MAX_FLUSHES) {
                return;
            }
            flush = begin(from, request, stream, event);
            byId.put(request.id(), flush);
        }
        flush.forgetNanos = event.nanosIn(FORGET_MILLIS);
        if (advance(flush, event)) {
            byId.remove(request.id());
        }
    }

    private Flush begin(NodeId from, ShardMessage.Flush request, ChangeStream stream, EventContext event) {
        ClusterView view = event.cluster().view();
        Flush flush = new Flush(from, request, event.nanos());
        flush.isComplete = view.topology().latest().version() <= request.ring();
        for (int partition : loopPartitions.among(view.ring().partitions())) {
            if (partition % stream.shards() == request.shard().number()) {
                flush.isComplete &= !mayHaveLostNotices(partition, view.topology());
                flush.unprepared.add(partition);
            }
        }
        return flush;
    }

    /**
     * Whether this node may have lost data of a partition, and with it notices that the barrier relies on. A partition
     * that it is still receiving in a ring change is incomplete too, but its old owners have the notices. So that
     * counts only once the change may have ended at other nodes.
     */
    private boolean mayHaveLostNotices(int partition, Topology topology) {
        boolean isReliedOn = topology.settled().owns(self, partition)
                || (topology.owns(self, partition) && topology.mayHaveMoved(partition));
        return isReliedOn && isIncomplete.test(partition);
    }

    /**
     * Wraps the callback of a delivery that begins now, so that its success also counts for the flushes that await this
     * entry. The notice of a key that keeps changing never leaves the outbox, but such a delivery covers all changes
     * from before those flushes.
     */
    Consumer<Boolean> watching(Key entry, Consumer<Boolean> done) {
        if (byId.isEmpty()) {
            return done;
        }
        List<Flush> waiting = byId.values().stream()
                .filter(flush -> flush.awaited.containsKey(entry))
                .toList();
        return done.andThen(isDelivered -> {
            if (isDelivered) {
                waiting.forEach(flush -> flush.awaited.remove(entry));
            }
        });
    }

    boolean isBusy() {
        return !byId.isEmpty();
    }

    void tick(EventContext event) {
        readsLeft = MAX_READS_PER_TICK;
        byId.values().removeIf(flush -> event.nanos() - flush.forgetNanos >= 0 || advance(flush, event));
    }

    /** Returns whether the flush has been answered. */
    private boolean advance(Flush flush, EventContext event) {
        if (!prepare(flush, event)) {
            return false;
        }
        try {
            search(flush, event.cluster().knobs());
            dropDelivered(flush);
            if (!flush.unsearched.isEmpty() || !flush.awaited.isEmpty()) {
                return false;
            }
        } catch (UnreadableException e) {
            // The outbox can't be read, and may hold undelivered notices. Answer that this loop can't vouch for them.
            flush.isComplete = false;
        }
        event.out()
                .send(
                        flush.from,
                        new ShardMessage.Flushed(
                                flush.request.id(),
                                flush.request.shard(),
                                loopPartitions.loop(),
                                loopPartitions.loops(),
                                flush.isComplete));
        return true;
    }

    /** Returns whether the precondition has held in all partitions. */
    private boolean prepare(Flush flush, EventContext event) {
        Topology topology = event.cluster().view().topology();
        if (flush.isFinal() && topology.target() != null) {
            // This node has not completed the sender's ring change yet, and holds back its deferred notices.
            return false;
        }
        if (!flush.unprepared.isEmpty() && flush.pause.isDue(event.nanos())) {
            prepareNext(flush, topology);
            flush.pause.failed(event.nanos());
        }
        return flush.unprepared.isEmpty();
    }

    private void prepareNext(Flush flush, Topology topology) {
        Iterator<Integer> partitions = flush.unprepared.iterator();
        int waiting = 0;
        while (waiting < MAX_PREPARING && partitions.hasNext()) {
            int partition = partitions.next();
            if (isPrepared(partition, flush, topology)) {
                partitions.remove();
                flush.pause.reset();
                if (outbox.hasAny(partition)) {
                    flush.unsearched.add(partition);
                }
            } else {
                waiting++;
            }
        }
    }

    private boolean isPrepared(int partition, Flush flush, Topology topology) {
        try {
            return precondition.holds(partition, flush.request, flush.beganNanos, topology);
        } catch (UnreadableException e) {
            // The hints can't be read now, and one of them may be a write's last copy.
            return false;
        }
    }

    private void search(Flush flush, Knobs knobs) {
        while (!flush.unsearched.isEmpty() && flush.awaited.size() < knobs.of(MAX_AWAITED) && readsLeft > 0) {
            int partition = flush.unsearched.element();
            List<Key> entries = outbox.list(partition, flush.searchedEntry, knobs.of(PAGE));
            readsLeft -= entries.size();
            for (Key entry : entries) {
                if (Notice.isDueFor(entry, flush.request.shard().bucket(), flush.isFinal())) {
                    flush.awaited.put(entry, partition);
                }
            }
            flush.searchedEntry = entries.size() < knobs.of(PAGE) ? null : entries.getLast();
            if (flush.searchedEntry == null) {
                flush.unsearched.remove();
            }
        }
    }

    /**
     * Stops waiting for notices that have left the outbox, which {@link #watching} misses if their delivery began
     * earlier. It stops at the first one that is still there, since the flush has to wait anyway.
     */
    private void dropDelivered(Flush flush) {
        while (!flush.awaited.isEmpty() && readsLeft > 0) {
            readsLeft--;
            Map.Entry<Key, Integer> first = flush.awaited.firstEntry();
            if (outbox.read(first.getValue(), first.getKey()) != null) {
                return;
            }
            flush.awaited.pollFirstEntry();
        }
    }
}
