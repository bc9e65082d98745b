package dev.gramme.protocol.drop;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes the states and hints of dropped buckets from one data loop's partitions, a page at a time. One pass over a
 * partition serves all drops that had begun before it. Nothing is stored about it, so a restart begins again.
 */
public final class DropSweep {
    private static final String MARKERS = "#drops";
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PAGE_HINTS = 256;
    private static final int RETRY_MILLIS = 1_000;
    private static final int MAX_PAUSE_MILLIS = 100;

    /** @param generation that of the partition in the store, which changes if its data is replaced */
    private record Swept(List<KeyDigest> markers, int generation) {}

    private final LoopPartitions loopPartitions;
    private final ReplicaStore store;
    private final Hints hints;
    private final BackgroundBudget budget;

    private final SortedMap<Integer, Swept> swept = new TreeMap<>();
    private final SortedMap<Integer, Pass> passes = new TreeMap<>();

    private long overdueNanos = Long.MIN_VALUE;

    public DropSweep(LoopPartitions loopPartitions, ReplicaStore store, Hints hints, BackgroundBudget budget) {
        this.loopPartitions = loopPartitions;
        this.store = store;
        this.hints = hints;
        this.budget = budget;
    }

    /** Returns the key that stands for the bucket's drop in a purge round. No state is ever stored under it. */
    static KeyDigest markerOf(BucketProperties dropped) {
        long time = Objects.requireNonNull(dropped.drop()).time();
        return new KeyDigest(Key.of(MARKERS, dropped.bucket()), time);
    }

    public static boolean isMarker(Key key) {
        return key.bucket().equals(MARKERS);
    }

    /** Whether the disk holds nothing of the marker's bucket in this partition, as an owner or as hints. */
    public boolean hasSwept(int partition, KeyDigest marker) {
        return swept.get(partition) instanceof Swept last
                && last.generation() == store.generation(partition)
                && last.markers().contains(marker);
    }

    /** A file has brought states that no write has shown. */
    public void receivedAsFile(int partition) {
        swept.remove(partition);
        passes.remove(partition);
    }

    public boolean isBusy() {
        return !passes.isEmpty();
    }

    /** Must come before the tick writes states or hints, because the stores do not show those yet. */
    public void tick(EventContext event) {
        List<KeyDigest> markers = event.cluster().buckets().list(Catalogue.Kind.BEING_DROPPED).stream()
                .filter(bucket -> Objects.requireNonNull(bucket.drop()).discards())
                .map(DropSweep::markerOf)
                .toList();
        passes.values().removeIf(pass -> !markers.containsAll(pass.result.markers()));
        if (markers.isEmpty()) {
            swept.clear();
            return;
        }
        beginPasses(markers, event);
        for (Pass pass : List.copyOf(passes.values())) {
            if (pass.advance(event)) {
                passes.remove(pass.partition);
                swept.put(pass.partition, pass.result);
            }
        }
        // Without a pass in progress, the loop would sleep.
        beginPasses(markers, event);
    }

    private void beginPasses(List<KeyDigest> markers, EventContext event) {
        for (int partition : loopPartitions.among(event.cluster().view().ring().partitions())) {
            if (passes.size() < DiskReads.MAX_PAGES_OF_TASK
                    && !passes.containsKey(partition)
                    && !markers.stream().allMatch(marker -> hasSwept(partition, marker))) {
                passes.put(partition, new Pass(partition, new Swept(markers, store.generation(partition)), event));
            }
        }
    }

    /** The sweep yields to clients, but somebody is waiting for the name, so it never stands still. */
    private boolean mayRead(EventContext event) {
        boolean mayRead = budget.isOpen(event.nanos()) || event.nanos() >= overdueNanos;
        overdueNanos = mayRead ? event.nanosIn(MAX_PAUSE_MILLIS) : overdueNanos;
        return mayRead;
    }

    /** Goes through the hints of a partition, owner by owner, and then through its states. */
    private final class Pass {
        private final int partition;
        private final Swept result;
        private final ArrayDeque<NodeId> owners;
        private final PolledPage<OwnedStates.Page> page = new PolledPage<>(BackgroundWork.PURGES);

        private @Nullable Key last;
        private boolean isReading;
        private boolean isRead;

        private boolean isWriting;
        private long dueNanos;

        Pass(int partition, Swept result, EventContext event) {
            this.partition = partition;
            this.result = result;
            this.owners =
                    new ArrayDeque<>(hints.hasAny(partition) ? hints.counts().keySet() : Set.of());
            this.isRead = !store.holds(partition);
            this.dueNanos = event.nanos();
        }

        /** Returns whether the pass is over. */
        boolean advance(EventContext event) {
            boolean isAtEnd = owners.isEmpty() && isRead;
            if (isAtEnd || isWriting) {
                return !isWriting;
            }
            if (event.nanos() >= dueNanos
                    && store.takesDeletes()
                    && hints.takesDrops()
                    && (isReading || mayRead(event))) {
                try {
                    write(owners.isEmpty() ? nextStates(event) : nextHints(event), event);
                } catch (UnreadableException alreadyReported) {
                    dueNanos = event.nanosIn(RETRY_MILLIS);
                }
            }
            return owners.isEmpty() && isRead && !isWriting;
        }

        private List<Mutation> nextHints(EventContext event) {
            NodeId owner = owners.getFirst();
            List<Key> keys = hints.keys(owner, partition, last, PAGE_HINTS);
            budget.used((long) keys.size() * BackgroundBudget.KEY_COST_BYTES, event.nanos());
            last = keys.isEmpty() ? null : keys.getLast();
            if (keys.isEmpty()) {
                owners.removeFirst();
            }
            return keys.stream()
                    .filter(key ->
                            DroppedBuckets.isDiscarded(key, event.cluster().buckets()))
                    .<Mutation>map(key -> new Mutation.DropHint(partition, key, owner))
                    .toList();
        }

        private List<Mutation> nextStates(EventContext event) {
            Key after = last;
            int maxBytes = budget.sliceBytes(PAGE_BYTES);
            OwnedStates.Page found =
                    page.poll(partition, () -> store.scanDigests(partition, after, /* until= */ null, maxBytes), event);
            isReading = found == null;
            if (found == null) {
                return List.of();
            }
            budget.used((long) found.entries().size() * BackgroundBudget.KEY_COST_BYTES, event.nanos());
            isRead = found.complete();
            last = found.entries().isEmpty() ? last : found.entries().getLast().key();
            List<KeyDigest> keys = found.entries().stream()
                    .filter(entry -> DroppedBuckets.isDiscarded(
                            entry.key(), event.cluster().buckets()))
                    .map(entry -> new KeyDigest(entry.key(), entry.digest()))
                    .toList();
            return keys.isEmpty()
                    ? List.of()
                    : List.of(new Mutation.Purge(partition, store.purgedFence(partition), keys));
        }

        private void write(List<Mutation> removals, EventContext event) {
            if (!removals.isEmpty()) {
                isWriting = true;
                event.out().await(event.out().persist(removals), (writeId, at) -> isWriting = false);
            }
        }
    }
}
