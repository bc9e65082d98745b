package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledLoad;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.outbox.PendingUpdate;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A background scan of one partition that builds, checks or removes its part of some secondary indexes. An entry and
 * its value mostly lie in different partitions, so a pass works through other nodes: it sends updates through the
 * outbox, and asks the owners of values <em>questions</em> about the entries that it finds.
 *
 * <p>{@link Passes} plans a pass as a list of {@linkplain Step steps}, most of which walk through a range of keys page
 * by page. The next page begins when all updates and questions of the last one are answered. If one has failed, the
 * same page is repeated after a pause.
 */
final class Pass implements PendingUpdate.Watcher, EntryRequests.Asker {
    private static final Knob MAX_PAGE = new Knob("page of an index pass", 128, 2);

    /** A page of values ends early when it has this many entries, because an array gives a value many. */
    private static final Knob MAX_ENTRIES = new Knob("entries in a page of an index pass", 4 * MAX_PAGE.usual(), 1);

    /** It also ends when this much was read, or as much as the budget for background work allows at once. */
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private static final int FIRST_RETRY_MILLIS = 1_000;
    private static final int MAX_RETRY_MILLIS = 4_000;

    /** The charge to this node's budget for an update. It includes the work of the entry's owners, who charge none. */
    private static final int ENTRY_COST_BYTES = 3 * BackgroundBudget.KEY_COST_BYTES;

    sealed interface Step {}

    /** Adds all entries of the values in the range to the outbox. */
    record Values(KeyRange range, List<Index> indexes) implements Step {}

    /** Asks an owner of each entry's value whether it is still right. */
    record Doubts(KeyRange range) implements Step {}

    /** Removes the entries and markers in the range that belong to dropped indexes. */
    record Removal(KeyRange range) implements Step {}

    /**
     * Stores the partition's marker for one index. Consecutive markers share a page.
     *
     * @param passed for how many partitions that completes a pass
     */
    record Marker(Key marker, MarkerValue value, int passed) implements Step {}

    final int partition;

    private final IndexStore store;
    private final DeliveryQueue queue;
    private final EntryRequests requests;
    private final ArrayDeque<Step> steps;

    /** The last name that the current step has finished; null at its beginning. */
    private @Nullable FullName done;

    /** The last name of the page in progress; null if the step ends with it. */
    private @Nullable FullName last;

    private final PolledPage<KeyPage> listing = new PolledPage<>(BackgroundWork.INDEXES);
    private final PolledLoad load = new PolledLoad(BackgroundWork.INDEXES);

    /** The keys of the next page, while they are being loaded. */
    private @Nullable List<Key> listed;

    /** How many of them to load. It is low while values are so large that pages end early. */
    private int maxLoaded = MAX_PAGE.usual();

    /** Whether a page has begun, and {@link #endPage} has yet to evaluate it. */
    private boolean hasPage;

    /** The updates and questions of the page in progress that have no answer yet. */
    private int waiting;

    /** The steps that end with the page in progress, if it has markers. */
    private List<Marker> markers = List.of();

    private long pagesDone;
    private boolean hasFailed;
    private final Backoff backoff = new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);

    Pass(int partition, List<Step> steps, IndexStore store, DeliveryQueue queue, EntryRequests requests) {
        this.partition = partition;
        this.steps = new ArrayDeque<>(steps);
        this.store = store;
        this.queue = queue;
        this.requests = requests;
    }

    long pagesDone() {
        return pagesDone;
    }

    boolean isOver() {
        return steps.isEmpty();
    }

    /** @throws UnreadableException if the partition can't be read */
    void tick(BackgroundBudget budget, EventContext event) {
        if (waiting > 0) {
            return;
        }
        if (hasPage) {
            endPage(event);
        }
        if (!steps.isEmpty() && backoff.isDue(event.nanos()) && budget.isOpen(event.nanos())) {
            int maxBytes = budget.sliceBytes(MAX_PAGE_BYTES);
            List<Key> keys = nextKeys(maxBytes, event);
            if (keys == null) {
                return;
            }
            DeliveryQueue.Additions added = queue.additions();
            try {
                long read = beginPage(keys, maxBytes, added, event);
                budget.used(read + (long) waiting * ENTRY_COST_BYTES, event.nanos());
            } finally {
                added.persist(event.out());
            }
        }
    }

    private void endPage(EventContext event) {
        hasPage = false;
        if (hasFailed) {
            hasFailed = false;
            backoff.failed(event.nanos());
            return;
        }
        backoff.reset();
        pagesDone++;
        done = last;
        if (steps.element() instanceof Marker) {
            for (Marker marker : markers) {
                steps.remove();
                for (int i = 0; i < marker.passed; i++) {
                    event.out().count(MetricEvent.INDEX_PARTITION_PASSED);
                }
            }
        } else if (last == null) {
            steps.remove();
        }
    }

    /** Adds the updates or questions of one page, each of which counts in {@link #waiting}. Returns the bytes read. */
    private long beginPage(List<Key> keys, int maxBytes, DeliveryQueue.Additions added, EventContext event) {
        hasPage = true;
        maxLoaded = MAX_PAGE.usual();
        long bytes = BackgroundBudget.KEY_COST_BYTES;
        switch (steps.element()) {
            case Values values -> {
                for (Key key : keys) {
                    VersionSet state = store.read(partition, key);
                    bytes += BackgroundBudget.KEY_COST_BYTES + StateCodec.sizeHint(state);
                    Entries.ofStored(key, state, values.indexes, event.cluster())
                            .forEach((entry, present) -> addUpdate(entry, present, added));
                    if (waiting >= event.knob(MAX_ENTRIES) || bytes >= maxBytes) {
                        last = key.fullName();
                        // The rest of the keys were loaded in vain. Load only twice as many as were used next time.
                        maxLoaded = 2 * (keys.indexOf(key) + 1);
                        break;
                    }
                }
            }
            case Doubts doubts -> keys.forEach(entry -> doubt(entry, event));
            // DOUBTED serves as a plain absent state here. Dated after the stored entry, it removes that entry.
            case Removal removal -> {
                for (Key entry : keys) {
                    if (Entries.isDropped(PassMarkers.indexOf(entry), event.cluster())) {
                        addUpdate(
                                entry,
                                EntryState.DOUBTED.after(
                                        store.read(partition, entry).latestTime()),
                                added);
                    }
                }
            }
            case Marker first -> markers.forEach(marker -> addMarker(marker, added, event));
        }
        return bytes;
    }

    private void addMarker(Marker marker, DeliveryQueue.Additions added, EventContext event) {
        EntryState now = new EntryState(
                HybridLogicalClock.firstOf(event.now().wallMillis()),
                /* isPresent= */ true,
                /* expiresMillis= */ 0,
                marker.value.encode());
        addUpdate(marker.marker, now.after(store.read(partition, marker.marker).latestTime()), added);
    }

    /** Returns the keys of the next page; null until they are listed and in memory. */
    private @Nullable List<Key> nextKeys(int maxBytes, EventContext event) {
        if (listed == null) {
            int size = Math.clamp(maxBytes / ENTRY_COST_BYTES, 1, event.knob(MAX_PAGE));
            last = null;
            listed = switch (steps.element()) {
                // A value has an entry in each index, so the page has fewer values if there are several.
                case Values values -> page(values.range, Math.max(1, size / values.indexes.size()), event);
                case Doubts doubts -> page(doubts.range, size, event);
                case Removal removal -> page(removal.range, size, event);
                case Marker first -> {
                    markers = steps.stream()
                            .takeWhile(Marker.class::isInstance)
                            .limit(size)
                            .map(Marker.class::cast)
                            .toList();
                    yield markers.stream().map(Marker::marker).toList();
                }
            };
        }
        List<Key> keys = listed;
        // A question needs only the entry's name, so no state is loaded for it.
        int needed = steps.element() instanceof Doubts ? 0 : maxLoaded;
        if (keys == null || !load.poll(keys.subList(0, Math.min(needed, keys.size())), event)) {
            return null;
        }
        listed = null;
        return keys;
    }

    /** Returns the next keys of the range, and sets {@link #last}; null while the listing is still in progress. */
    private @Nullable List<Key> page(KeyRange range, int size, EventContext event) {
        KeyRange rest = done == null ? range : range.behind(done);
        long wallMillis = event.now().wallMillis();
        KeyPage page = listing.poll(partition, () -> store.list(partition, rest, size, wallMillis), event);
        if (page == null) {
            return null;
        }
        last = page.last();
        int partitions = event.cluster().view().ring().partitions();
        return page.keys().stream()
                .map(listed -> Key.of(range.bucket(), listed.name(), partitions))
                .toList();
    }

    private void addUpdate(Key entry, EntryState state, DeliveryQueue.Additions added) {
        waiting++;
        added.add(partition, entry, state, this);
    }

    /**
     * Asks an owner of the entry's value whether the entry is still right. An empty state marks the item as a question.
     */
    private void doubt(Key entry, EventContext event) {
        ClusterView view = event.cluster().view();
        int ofValue =
                event.cluster().partitionOf(Entries.valueOf(entry, view.ring().partitions()));
        NodeId owner = view.firstWritableOwner(ofValue);
        // No owner of the value can be asked. The entry must not count as checked, so the page is repeated later.
        if (owner == null) {
            hasFailed = true;
        } else {
            waiting++;
            requests.add(owner, ofValue, entry, VersionSet.EMPTY, this, event);
        }
    }

    @Override
    public void ended(boolean isDelivered) {
        waiting--;
        hasFailed |= !isDelivered;
    }

    @Override
    public void answered(NodeId node, IndexReply.Answer answer, EventContext event) {
        ended(answer.isDone());
    }
}
