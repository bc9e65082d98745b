package dev.gramme.sim.tables;

import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemPositions;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.sim.clients.IndexedBucket;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the prices of a few items under one partition key of a strong bucket, lists them by price, and checks each
 * page. A page must be in order, show no price that was replaced before it began, and lack an item only if a write that
 * was not replaced by then has put it elsewhere.
 */
public final class LocalIndexesAreConsistent {
    private static final String BUCKET = Bucket.indexed(ConflictPolicy.STRONG);
    private static final Bytes KEY = Bytes.utf8("priced");
    private static final String PRICE = "price";
    private static final int ITEMS = 6;
    private static final int PRICES = 20;

    private static final class Write {
        /** Null for a delete. */
        private final @Nullable FullName position;

        private final String idempotencyKey;
        private final long sentNanos;
        private long acknowledgedNanos = Long.MAX_VALUE;

        Write(@Nullable FullName position, String idempotencyKey, long sentNanos) {
            this.position = position;
            this.idempotencyKey = idempotencyKey;
            this.sentNanos = sentNanos;
        }
    }

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final SortedMap<FullName, List<Write>> writes = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private boolean isKnownToAll;
    private boolean isFinished;

    public LocalIndexesAreConsistent(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("local index");
    }

    /** Does nothing unless the simulation has a strong bucket with indexes. */
    public void begin(List<IndexedBucket> indexed) {
        if (indexed.stream().anyMatch(bucket -> bucket.name.equals(BUCKET))) {
            actNowAndThen();
        }
    }

    public void finish() {
        isFinished = true;
    }

    public List<String> violations() {
        return violations;
    }

    private void actNowAndThen() {
        if (isFinished) {
            return;
        }
        isKnownToAll |= cluster.rings().settled().memberIds().stream().allMatch(this::knowsBucket);
        List<NodeProcess> serving = cluster.serving().stream()
                .filter(process -> knowsBucket(process.node()))
                .toList();
        if (isKnownToAll && !serving.isEmpty()) {
            write(random.pick(serving));
        }
        timeline.after(random.exponential(Timeline.SECOND / 10), this::actNowAndThen);
    }

    private boolean knowsBucket(NodeId node) {
        return cluster.node(node).buckets().containsKey(BUCKET);
    }

    /** Lists as soon as the write is answered, when some owners may still lack it. */
    private void write(NodeProcess process) {
        FullName name = new FullName(KEY, Bytes.utf8("item" + random.below(ITEMS)));
        boolean isDelete = random.chance(0.15);
        Item item = isDelete ? Item.EMPTY : Item.EMPTY.with(PRICE, ItemWrites.number(random.below(PRICES)));
        List<Write> ofItem = writes.computeIfAbsent(name, first -> new ArrayList<>());
        Write write =
                new Write(ItemPositions.of(name, item, PRICE), name + "-" + (ofItem.size() + 1), timeline.nowNanos());
        ofItem.add(write);
        cluster.history().losses().inspectVotes(keyOf(name), timeline.nowNanos());
        Content content = (isDelete
                        ? Content.delete()
                        : Content.value(StoredItems.encode(item), StoredItems.CONTENT_TYPE))
                .withIdempotencyKey(Bytes.utf8(write.idempotencyKey));
        PutCommand put = new PutCommand(
                keyOf(name), CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT.withTimeoutMillis(1_000));
        process.put(put.withMode(Preconditions.NONE), outcome -> {
            if (outcome instanceof PutOutcome.Written) {
                write.acknowledgedNanos = timeline.nowNanos();
            }
            timeline.after(1, this::list);
        });
    }

    private Key keyOf(FullName name) {
        return Key.of(BUCKET, name, cluster.partitions());
    }

    private void list() {
        NodeProcess process = cluster.serving().isEmpty() ? null : random.pick(cluster.serving());
        if (isFinished || process == null || !knowsBucket(process.node())) {
            return;
        }
        Bytes from = ItemPositions.firstWith(new Value.Decimal(BigDecimal.valueOf(random.below(PRICES / 2))).ordered());
        KeyRange range = KeyRange.ofRecords(BUCKET, KEY, from, null, random.chance(0.5));
        ListCommand.Keys keys = new ListCommand.Keys(
                range.firstPartition(cluster.partitions()),
                range,
                1 + random.below(ITEMS),
                true,
                RequestOptions.FROM_MAJORITY.withTimeoutMillis(1_000));
        long beganNanos = timeline.nowNanos();
        process.list(new ListCommand.Sorted(keys, PRICE), outcome -> {
            if (outcome instanceof ListOutcome.Keys page) {
                check(range, page, beganNanos);
            }
        });
    }

    private void check(KeyRange range, ListOutcome.Keys page, long beganNanos) {
        List<FullName> shown =
                page.entries().stream().map(ListOutcome.Entry::name).toList();
        Predicate<FullName> isCovered = position -> position != null
                && range.contains(position)
                && (page.last() == null || range.order().compare(position, page.last()) <= 0);
        if (!shown.equals(shown.stream().filter(isCovered).sorted(range.order()).toList())) {
            violations.add("the page from " + beganNanos + " ns is out of order or out of range: " + shown);
        }
        writes.forEach((name, ofItem) -> {
            long soundNanos = cluster.history().losses().soundSinceNanos(keyOf(name));
            boolean isKnown = soundNanos == 0
                    || ofItem.stream()
                            .anyMatch(write -> write.sentNanos >= soundNanos && write.acknowledgedNanos < beganNanos);
            if (!cluster.history().tally().judges(getClass(), isKnown ? null : Excuse.COPIES_LOST)) {
                return;
            }
            List<@Nullable FullName> possible = possiblePositions(ofItem, beganNanos);
            // An item that has lost votes may have forgotten an earlier write, whose duplicate then acts again.
            ofItem.stream()
                    .filter(write -> write.sentNanos < soundNanos
                            && cluster.history()
                                    .shortenedWindows()
                                    .mayBeInFlightSince(keyOf(name), write.idempotencyKey, soundNanos))
                    .forEach(write -> possible.add(write.position));
            List<FullName> found = shown.stream()
                    .filter(position -> ItemPositions.nameAt(position).equals(name))
                    .toList();
            if (found.isEmpty()
                    ? possible.stream().allMatch(isCovered)
                    : found.size() > 1 || !possible.containsAll(found)) {
                violations.add("the page from " + beganNanos + " ns has " + name + " at " + found + ", not at one of "
                        + possible);
            }
        });
    }

    /** Returns where the item may have been since that time; null stands for nowhere. */
    private static List<@Nullable FullName> possiblePositions(List<Write> ofItem, long sinceNanos) {
        OptionalLong replacedBefore = ofItem.stream()
                .filter(write -> write.acknowledgedNanos < sinceNanos)
                .mapToLong(write -> write.sentNanos)
                .max();
        List<@Nullable FullName> possible = new ArrayList<>();
        if (replacedBefore.isEmpty()) {
            possible.add(null);
        }
        ofItem.stream()
                .filter(write -> write.acknowledgedNanos >= replacedBefore.orElse(0))
                .forEach(write -> possible.add(write.position));
        return possible;
    }
}
