package dev.gramme.protocol.replica;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica's side of consistent queries of a local index, for the partitions of one data loop. Not thread-safe.
 *
 * <p>The first query of a partition key reads its items from this node's store into a {@link SortedView}. From then on,
 * each write updates the view in the same event as the store. So a view is never behind what this replica has
 * acknowledged, unlike the entries of an index. It is dropped when the store may have changed in any other way, and
 * when more recently used views need its memory.
 */
public final class SortedViews {
    /** The views of all loops together take at most the heap divided by this. */
    public static final int HEAP_DIVISOR = 16;

    private static final int ITEMS_OF_READ = 1_000;
    private static final int MAX_WAITING = 1_024;

    /**
     * A view is valid while these stay the same. They change when the ring does, or when the partition is dropped or
     * loses data, none of which passes through {@link #written}.
     */
    private record Conditions(long epoch, int generation, long loss) {}

    private record PartitionKey(String bucket, Bytes name) {}

    private record Rows(List<SortedView.Row> all, @Nullable FullName last) {}

    /** @param again handles the request from the start */
    record Waiter(ListRequest.Sorted request, BiConsumer<ListReply, EventContext> then, Consumer<EventContext> again) {
        void refuse(ReplicaStatus status, EventContext event) {
            then.accept(request.refusal(status), event);
        }
    }

    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;
    private final long maxBytes;
    private final Map<PartitionKey, List<Kept>> byKey = new HashMap<>();

    /** The least recently used comes first. */
    private final SequencedSet<Kept> byUse = new LinkedHashSet<>();

    private long sizeBytes;

    public SortedViews(ReplicaStore store, IncompletePartitions incompletePartitions, long maxBytes) {
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.maxBytes = maxBytes;
    }

    /** A view, with the progress of its first read. */
    private final class Kept {
        private final ListRequest.Sorted first;
        private final Conditions conditions;
        private final SortedView view;
        private final List<Waiter> waiting = new ArrayList<>();

        /** The page that is being read may have older states of these items than the view. */
        private final Set<Bytes> writtenDuringRead = new TreeSet<>();

        /** Null once the view has all items. */
        private @Nullable KeyRange unread;

        private boolean isReading;

        /** True during {@link #fill}. A page may arrive at once, and must not deepen the stack. */
        private boolean isFilling;

        Kept(ListRequest.Sorted first, Conditions conditions) {
            this.first = first;
            this.conditions = conditions;
            // One view gets at most half of the memory, so that its own growth does not evict it.
            this.view = new SortedView(first.range(), maxBytes / 2);
            this.unread = KeyRange.ofRecords(
                    first.range().bucket(),
                    first.range().prefix(),
                    Bytes.EMPTY,
                    /* to= */ null,
                    /* backwards= */ false);
        }

        void fill(EventContext event) {
            isFilling = true;
            while (!isReading && byUse.contains(this) && unread instanceof KeyRange range) {
                isReading = true;
                writtenDuringRead.clear();
                long wallMillis = event.now().wallMillis();
                event.out()
                        .reads()
                        .readPage(
                                first.partition(),
                                ReadLane.LARGE,
                                () -> read(range, wallMillis),
                                event,
                                (rows, at) -> take(range, rows, at),
                                this::startOver);
            }
            isFilling = false;
            if (!isReading) {
                writtenDuringRead.clear();
                // The view may have been dropped before it was filled, for example because its read failed or other
                // views needed the memory. If its waiters started over, views could evict each other forever, so they
                // are refused.
                boolean isDropped = !byUse.contains(this);
                release(
                        isDropped
                                ? waiter -> waiter.refuse(ReplicaStatus.STORAGE_BROKEN, event)
                                : waiter -> waiter.again.accept(event));
            }
        }

        /** Runs on any thread. */
        private Rows read(KeyRange range, long wallMillis) {
            KeyPage page = store.list(first.partition(), range, ITEMS_OF_READ, /* withStates= */ true, wallMillis);
            List<SortedView.Row> rows = page.keys().stream()
                    .map(item ->
                            SortedView.Row.of(item.name(), Objects.requireNonNull(item.state()), first, wallMillis))
                    .toList();
            return new Rows(rows, page.last());
        }

        private void take(KeyRange range, Supplier<Rows> read, EventContext event) {
            isReading = false;
            try {
                Rows rows = read.get();
                rows.all.stream()
                        .filter(row -> !writtenDuringRead.contains(row.sort()))
                        .forEach(this::put);
                unread = rows.last == null ? null : range.behind(rows.last);
            } catch (UnreadableException reportedByStore) {
                drop(this);
            }
            if (!isFilling) {
                fill(event);
            }
        }

        private void startOver(EventContext event) {
            drop(this);
            release(waiter -> waiter.again.accept(event));
        }

        private void release(Consumer<Waiter> action) {
            List<Waiter> all = List.copyOf(waiting);
            waiting.clear();
            all.forEach(action);
        }

        void put(SortedView.Row row) {
            if (byUse.contains(this)) {
                long before = view.sizeBytes();
                view.put(row);
                grow(view.sizeBytes() - before);
            }
        }
    }

    /** Answers a request for a complete partition of this node, at once if a view has the page. */
    void answer(Waiter asker, EventContext event) {
        ListRequest.Sorted request = asker.request;
        Conditions now = new Conditions(
                event.cluster().view().topology().epoch(),
                store.generation(request.partition()),
                incompletePartitions.lossOf(request.partition()));
        for (Kept kept : viewsOf(keyOf(request))) {
            if (!kept.conditions.equals(now)) {
                drop(kept);
            } else if (kept.first.attribute().equals(request.attribute())
                    && kept.first.isMerged() == request.isMerged()
                    && serves(kept, asker, event)) {
                return;
            }
        }
        Kept kept = new Kept(request, now);
        byKey.computeIfAbsent(keyOf(request), first -> new ArrayList<>()).add(kept);
        byUse.add(kept);
        grow(kept.view.sizeBytes());
        kept.waiting.add(asker);
        kept.fill(event);
    }

    private boolean serves(Kept kept, Waiter asker, EventContext event) {
        ListReply page = kept.unread == null ? kept.view.page(asker.request) : null;
        if (page == null && kept.unread == null) {
            return false;
        }
        byUse.addLast(kept);
        if (page != null) {
            asker.then.accept(page, event);
        } else if (kept.waiting.size() < MAX_WAITING) {
            kept.waiting.add(asker);
        } else {
            asker.refuse(ReplicaStatus.OVERLOADED, event);
        }
        return true;
    }

    /** Must be called with each log entry of the loop, in the event that writes it. */
    public void written(List<Mutation> logEntry, long wallMillis) {
        if (byUse.isEmpty()) {
            return;
        }
        for (Mutation mutation : logEntry) {
            if (mutation instanceof Mutation.SetState set && set.key().isRecord()) {
                for (Kept kept :
                        viewsOf(new PartitionKey(set.key().bucket(), set.key().name()))) {
                    kept.put(SortedView.Row.of(set.key().fullName(), set.state(), kept.first, wallMillis));
                    if (kept.isReading) {
                        kept.writtenDuringRead.add(set.key().sort());
                    }
                }
            }
        }
    }

    /** Must be called when the store may differ from what was {@link #written}, as after a file transfer. */
    public void dropAll() {
        List.copyOf(byUse).forEach(this::drop);
    }

    private List<Kept> viewsOf(PartitionKey key) {
        return List.copyOf(byKey.getOrDefault(key, List.of()));
    }

    private static PartitionKey keyOf(ListRequest.Sorted request) {
        return new PartitionKey(request.range().bucket(), request.range().prefix());
    }

    private void grow(long bytes) {
        sizeBytes += bytes;
        while (sizeBytes > maxBytes) {
            drop(byUse.getFirst());
        }
    }

    private void drop(Kept kept) {
        if (byUse.remove(kept)) {
            sizeBytes -= kept.view.sizeBytes();
            Objects.requireNonNull(byKey.get(keyOf(kept.first))).remove(kept);
            byKey.remove(keyOf(kept.first), List.of());
        }
    }
}
