package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.outbox.OutboxConsumer;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.outbox.PendingUpdate;
import dev.gramme.protocol.outbox.ScanSchedule;
import dev.gramme.protocol.outbox.ScanTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports changed keys to the change streams of their buckets. When this node stores a new state of a key in a bucket
 * with a stream, this class adds a notice to the outbox, atomically with the state. A notice has only the key's name.
 * Notices go to the {@link Publisher} in batches, and stay in the outbox until that confirms them.
 *
 * <p>Each data loop has an instance for its own partitions. Not thread-safe.
 */
public final class Notices implements OutboxConsumer {
    private static final Knob MAX_KEYS = new Knob("keys in a batch of notices", 256, 1);
    private static final int MAX_BATCH_BYTES = 64 << 10;
    private static final int MAX_BYTES_IN_FLIGHT = 2 << 20;
    private static final Knob TIMEOUT_MILLIS = new Knob("timeout of notices", 3_000, 1000);

    /** Across data centres, the timeout grows by so many round trips, enough to publish two batches of events. */
    private static final int ROUND_TRIPS = 50;

    /**
     * How long a failed notice counts as lag. The outbox tries it again within this time, so by then it has been
     * delivered or has failed anew.
     */
    private static final int FAILURE_MILLIS = ScanSchedule.MAX_PAUSE_MILLIS + 1_000;

    private static final int MAX_STALLED = 4_096;

    private final class Batch implements Requester {
        private final List<Key> keys = new ArrayList<>();
        private final List<Consumer<Boolean>> done = new ArrayList<>();
        private long oldestMillis = Long.MAX_VALUE;

        /** The earliest {@link Notice#sinceMillis(EntryState)}. */
        private long sinceMillis = Long.MAX_VALUE;

        private int sizeBytes;

        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            end(this, reply instanceof Message.ReplicaPutReply answer && answer.status() == ReplicaStatus.OK, event);
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            end(this, /* isPublished= */ false, event);
        }
    }

    private final NodeId self;
    private final Expiries expiries;
    private final Flushes flushes;
    private final DeliveryQueue queue;
    private final Map<Shard, Batch> unsent = new LinkedHashMap<>();

    private final Set<Batch> sent = new LinkedHashSet<>();
    private final PendingRequests.Group requests;

    /** The time of the oldest notice that has failed lately. */
    private long oldestFailedMillis = Long.MAX_VALUE;

    private long forgetFailureNanos;

    /**
     * Since when some entries have been failing, for {@link #lagMillis}. Their times in the outbox would hide that,
     * because each write renews them. Only for lookups.
     */
    private final Map<Key, Long> stalledSinceMillis = new HashMap<>();

    /**
     * Whether the current event copies a partition. In a stream of keys that causes no notices, as nothing has changed.
     */
    private boolean isTransfer;

    public Notices(
            NodeId self,
            Expiries expiries,
            Flushes flushes,
            OutboxStore outbox,
            PendingRequests requests,
            Knobs knobs) {
        this.self = self;
        this.queue = new DeliveryQueue(outbox, Notice::isOne, knobs);
        this.requests = requests.newGroup(MAX_BYTES_IN_FLIGHT);
        this.flushes = flushes;
        this.expiries = expiries;
    }

    /** @param bringsPartition whether the states of this event are part of a transfer or a rebuild */
    public void eventBegins(boolean bringsPartition) {
        isTransfer = bringsPartition;
    }

    /** Must be called with each new view and each change of the buckets. */
    public void clusterChanged() {
        queue.clusterChanged();
    }

    @Override
    public ScanTarget scanTarget() {
        return queue;
    }

    @Override
    public boolean isInterestedIn(Mutation.SetState set, ClusterState cluster) {
        return cluster.buckets().hasAny(Catalogue.Kind.STREAMED);
    }

    @Override
    public List<Mutation> entriesFor(
            Mutation.SetState set, Supplier<VersionSet> before, WriteId writeId, EventContext event) {
        BucketProperties bucket = event.cluster().buckets().get(set.key().bucket());
        if (bucket == null || !needsNotice(set, bucket, before, event)) {
            return List.of();
        }
        long sinceMillis =
                Notice.sinceMillis(before.get(), set.state(), event.now().wallMillis());
        return add(set.partition(), set.key(), sinceMillis, writeId, event);
    }

    /**
     * Adds a notice if a hint is dropped because its owner has given the partition away. That owner will never store
     * the write, and so never send its notice, so this node does.
     */
    @Override
    public List<Mutation> entriesForDropped(Mutation.DropHint hint, WriteId writeId, EventContext event) {
        return hasStreamOfKeys(hint.key(), event) && !event.cluster().owns(hint.owner(), hint.partition())
                ? add(hint.partition(), hint.key(), /* sinceMillis= */ 0, writeId, event)
                : List.of();
    }

    /**
     * Adds deferred notices for keys that readers may have got from departing owners in an older state. Strong keys
     * need none, because a majority has each of their writes.
     */
    public void announceAfterChange(int partition, List<Message.KeyState> own, EventContext event) {
        DeliveryQueue.Additions added = queue.additions();
        for (Message.KeyState each : own) {
            if (each.state().register() == null && hasStreamOfKeys(each.key(), event)) {
                long sinceMillis = HybridLogicalClock.millis(each.state().latestTime());
                added.replace(
                        partition,
                        new Notice(each.key(), /* isDeferred= */ true).entry(),
                        Notice.state(event.now().wallMillis(), sinceMillis));
            }
        }
        added.persist(event.out());
    }

    private List<Mutation> add(int partition, Key key, long sinceMillis, WriteId writeId, EventContext event) {
        Topology topology = event.cluster().view().topology();
        EntryState state = Notice.state(event.now().wallMillis(), sinceMillis);
        DeliveryQueue.Additions added = queue.additions();
        added.replace(partition, new Notice(key, /* isDeferred= */ false).entry(), state);
        // A majority of the key's owners is departing, and may answer the reader's get without this write. So announce
        // the key again once the ring has settled, and reads go to the new owners.
        if (topology.losesMostOwners(partition)
                && topology.latest().owns(self, partition)
                && hasStreamOfKeys(key, event)) {
            added.replace(partition, new Notice(key, /* isDeferred= */ true).entry(), state);
        }
        return added.joinLogEntry(writeId, event.out());
    }

    private static boolean hasStreamOfKeys(Key key, EventContext event) {
        BucketProperties bucket = event.cluster().buckets().get(key.bucket());
        return bucket != null && bucket.latestStream() instanceof ChangeStream stream && !stream.isHistory();
    }

    private boolean needsNotice(
            Mutation.SetState set, BucketProperties bucket, Supplier<VersionSet> before, EventContext event) {
        ChangeStream stream = bucket.latestStream();
        boolean hasEnded = bucket.stream() == null;
        if (stream == null) {
            return false;
        }
        // A hint, a transfer or a repair may still bring a write from before the stream's end, which must be published.
        // In a history, the key's unsent changes tell.
        if (hasEnded && !stream.isHistory() && !bringsEarlierWrite(bucket, before, set.state())) {
            return false;
        }
        if (stream.isHistory() && !hasEnded) {
            expiries.stored(set, event);
        }
        return isNews(stream, before.get(), set.state());
    }

    private static boolean bringsEarlierWrite(BucketProperties bucket, Supplier<VersionSet> before, VersionSet after) {
        long endTime = bucket.endedStreams().getLast().time();
        return after.siblings().stream()
                .anyMatch(version ->
                        version.time() <= endTime && !before.get().context().covers(version.dot()));
    }

    /**
     * Whether a stored state needs a notice. In a history, it does if the key has unsent changes and they differ from
     * before. In a stream of keys, it does if the values may have changed.
     */
    private boolean isNews(ChangeStream stream, VersionSet before, VersionSet after) {
        if (stream.isHistory()) {
            // A value that no proposer has written is not among the unsent changes yet. Announce it anyway: the
            // publisher's read makes the owners adopt the value, which adds its change.
            return Register.hasPlainValue(after)
                    || (UnsentChanges.areIn(after)
                            && !Register.of(after)
                                    .changes()
                                    .equals(Register.of(before).changes()));
        }
        // A strong key (one with a register) without a value may get a new tombstone from a Paxos promise or a refused
        // write. A notice would show readers a delete that nobody has made, so send none.
        boolean staysEmpty = after.register() != null
                && after.values().isEmpty()
                && before.values().isEmpty();
        return !isTransfer && !staysEmpty && after.mayReadDifferentlyFrom(before);
    }

    private void deliver(PendingUpdate update, EventContext event) {
        Notice notice = Notice.of(update.id().entry());
        boolean awaitsRing = notice.isDeferred()
                && event.cluster().view().topology().losesMostOwners(update.id().partition());
        // If the bucket is unknown, this node has lost its catalogue, and would take the stream for ended and drop the
        // notice. So the notice stays on disk until the buckets change, as a deferred one does until the ring settles.
        if (awaitsRing || !event.cluster().buckets().containsKey(notice.key().bucket())) {
            queue.putOff(update, /* isSoon= */ false);
            return;
        }
        EntryState state = update.takeUnsent();
        Consumer<Boolean> done = isDelivered -> {
            if (isDelivered) {
                queue.settled(update, state);
            } else {
                queue.putOff(update, /* isSoon= */ true);
            }
        };
        // The wait for a ring change does not count as lag.
        long dueMillis = notice.isDeferred() ? event.now().wallMillis() : HybridLogicalClock.millis(state.time());
        addToBatch(update.id().entry(), notice.key(), dueMillis, Notice.sinceMillis(state), done, event);
    }

    private void addToBatch(
            Key entry, Key key, long dueMillis, long sinceMillis, Consumer<Boolean> done, EventContext event) {
        ChangeStream stream = event.cluster().bucket(key.bucket()).latestStream();
        if (stream == null) {
            // The bucket no longer has any stream, so nobody will publish this notice. Drop it as if delivered.
            stalledSinceMillis.remove(entry);
            done.accept(true);
            return;
        }
        Shard shard = new Shard(key.bucket(), stream.id(), event.cluster().partitionOf(key) % stream.shards());
        Batch batch = unsent.computeIfAbsent(shard, first -> new Batch());
        batch.keys.add(key);
        long firstMillis = stalledSinceMillis.getOrDefault(entry, dueMillis);
        batch.sinceMillis = Math.min(batch.sinceMillis, sinceMillis);
        batch.done.add(flushes.watching(entry, done).andThen(isDelivered -> ended(entry, firstMillis, isDelivered)));
        batch.oldestMillis = Math.min(batch.oldestMillis, firstMillis);
        batch.sizeBytes += key.sizeBytes();
        if (batch.keys.size() == event.knob(MAX_KEYS) || batch.sizeBytes >= MAX_BATCH_BYTES) {
            send(shard, unsent.remove(shard), event);
        }
    }

    private void ended(Key entry, long sinceMillis, boolean isDelivered) {
        if (isDelivered) {
            stalledSinceMillis.remove(entry);
        } else if (stalledSinceMillis.size() < MAX_STALLED) {
            stalledSinceMillis.put(entry, sinceMillis);
        }
    }

    public boolean isBusy() {
        return !queue.isEmpty() || flushes.isBusy();
    }

    public void flush(NodeId from, ShardMessage.Flush flush, EventContext event) {
        flushes.asked(from, flush, event);
    }

    /** Sends the notices that are due. Must come before the loop writes any state in the current event. */
    public void tick(EventContext event) {
        if (queue.tryBeginRound(event)) {
            queue.dropDelivered(event.out());
            while (requests.hasRoom() && queue.next() instanceof PendingUpdate update) {
                deliver(update, event);
            }
        }
        flushes.tick(event);
        unsent.forEach((shard, batch) -> send(shard, batch, event));
        unsent.clear();
        if (event.nanos() - forgetFailureNanos >= 0) {
            oldestFailedMillis = Long.MAX_VALUE;
        }
    }

    private void send(Shard shard, Batch batch, EventContext event) {
        NodeId publisher = shard.publisher(event.cluster().view());
        if (publisher == null) {
            end(batch, /* isPublished= */ false, event);
            return;
        }
        long id = event.out().nextId(RequestOrigin.BACKGROUND);
        long timeoutMillis = event.knob(TIMEOUT_MILLIS)
                + (long) ROUND_TRIPS * event.cluster().sites().roundTripMillis();
        sent.add(batch);
        long sinceMillis = event.cluster().view().version().allowsPreviousRelease() ? 0 : batch.sinceMillis;
        requests.send(
                publisher,
                id,
                new ShardMessage.Changed(id, shard, batch.keys, sinceMillis),
                timeoutMillis,
                batch,
                event);
    }

    private void end(Batch batch, boolean isPublished, EventContext event) {
        sent.remove(batch);
        if (!isPublished && batch.oldestMillis <= oldestFailedMillis) {
            oldestFailedMillis = batch.oldestMillis;
            forgetFailureNanos = event.nanosIn(FAILURE_MILLIS);
        }
        batch.done.forEach(done -> done.accept(isPublished));
    }

    /** Returns the age of the oldest notice that is on its way or has failed lately; 0 if there is none. */
    public long lagMillis(long wallMillis) {
        long oldest = Math.min(wallMillis, oldestFailedMillis);
        for (Batch batch : sent) {
            oldest = Math.min(oldest, batch.oldestMillis);
        }
        return wallMillis - oldest;
    }
}
