package dev.gramme.protocol.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.item.ItemStep;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.core.client.FanOut;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One search for DynamoDB items whose time to live has passed, in all tables. It covers the partitions of which this
 * node is the first owner that takes deletes. A table's time to live is an attribute of its items that holds their
 * expiry time. The search lists candidates from this node's own replica, which may be outdated. So for each page, it
 * reads the items from their owners, confirms with a majority that the table still has expiry enabled, and deletes the
 * items on the condition that they are still expired.
 *
 * <p>An {@link ExpirySurvey} first finds the tables and partitions that are worth a listing. The search then works on
 * several partitions at once, and on more when its {@link ReclaimPace} tells it to hurry. The items of a page are
 * handled concurrently, so that they share fsyncs. Anything that fails is left to the next search, which
 * {@link TableUpkeep} starts.
 */
final class ExpiryScan {
    private static final int PAGE_ITEMS = 256;
    private static final int PARTITIONS_AT_ONCE = 2;
    private static final int HURRIED_PARTITIONS_AT_ONCE = 8;

    /** A page ends when its items have this size, so that they are still cached when they are removed. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The least size that is assumed for an item in flight. It allows 128 removals of a page at once. */
    private static final int MIN_ITEM_BYTES = 16 << 10;

    /** Searching a full page of the index costs about as much as reading so many items. */
    private static final int READS_PER_FULL_PAGE = 1_000;

    /** A search that removes an item for so many reads has wasted none. */
    private static final int READS_PER_REMOVAL = 20;

    private record Removal(ItemCall call, long sizeBytes) {}

    private final String id;
    private final TableAgreement.Node node;
    private final Supplier<ClusterView> view;
    private final InternalClient client;
    private final ReclaimPace pace;
    private final LongConsumer done;
    private final List<Integer> partitions;

    /** The buckets that are still to be searched, each with its partitions. */
    private SortedMap<String, List<Integer>> due = new TreeMap<>();

    private long reads;
    private long removed;
    /** The removals that {@link #pace} has not heard of yet. */
    private int uncounted;

    /**
     * @param id of this search and no other
     * @param done receives the number of pages and items that were read in vain, which bounds the pause before the next
     *     search
     */
    ExpiryScan(
            NodeId self,
            String id,
            TableAgreement.Node node,
            Supplier<ClusterView> view,
            InternalClient client,
            ReclaimPace pace,
            LongConsumer done) {
        this.id = id;
        this.node = node;
        this.view = view;
        this.client = client;
        this.pace = pace;
        this.done = done;
        ClusterView atStart = view.get();
        this.partitions = IntStream.range(0, atStart.ring().partitions())
                .filter(partition -> self.equals(atStart.firstDeletingOwner(partition)))
                .boxed()
                .toList();
    }

    /** @param tables in the order of their buckets */
    void start(List<ListCommand.ExpiringTable> tables) {
        if (tables.isEmpty()) {
            done.accept(0);
            return;
        }
        client.after(0, now -> new ExpirySurvey(client, partitions, tables, dueMillis(now), this::surveyed).proceed());
    }

    /** A time to live is given in whole seconds, and an item expires only when that second is over. */
    private static long dueMillis(Now now) {
        return now.confirmedMillis() - 1_000;
    }

    private void surveyed(ExpirySurvey.Result result) {
        due = result.partitions();
        reads = result.reads();
        nextTable();
    }

    /** Every chain of callbacks must end here, or {@code done} is never called and no further search starts. */
    private void nextTable() {
        while (due.pollFirstEntry() instanceof Map.Entry<String, List<Integer>> next) {
            BucketProperties bucket = node.catalogue().get(next.getKey());
            Table table = ExpiringTables.tableIn(bucket);
            if (bucket != null && table != null) {
                // The timer supplies the current time, and keeps the stack from growing with the number of tables.
                client.after(0, now -> new TableScan(bucket, table, next.getValue(), now).beginPartitions());
                return;
            }
        }
        done.accept(Math.max(0, reads - READS_PER_REMOVAL * removed));
    }

    /**
     * Carries out the steps of one removal, each a read or a write whose outcome yields the next step, and tells
     * {@code then} whether it has succeeded. The first step is always a request, as {@link FanOut} demands.
     */
    private void run(Supplier<ItemStep> next, Consumer<Boolean> then) {
        ItemStep step;
        try {
            step = next.get();
        } catch (Refusal renewedOrUnavailable) {
            // The item was renewed meanwhile, or its owners are unavailable. If it is still expired, the next search
            // finds it again.
            then.accept(false);
            return;
        }
        switch (step) {
            case ItemStep.Get get ->
                client.get(
                        new GetCommand(get.command().key(), inSite(get.command().options())),
                        (outcome, now) -> run(() -> get.then().apply(outcome), then));
            case ItemStep.Put put ->
                client.put(
                        put.command().withOptions(inSite(put.command().options())),
                        (outcome, now) -> run(() -> put.then().apply(outcome), then));
            case ItemStep.Done last -> then.accept(true);
        }
    }

    private RequestOptions inSite(RequestOptions options) {
        return ItemRouting.inSite(options, view.get());
    }

    /** The search in one table. */
    private final class TableScan {
        private final BucketProperties bucket;
        private final Table table;
        private final String attribute;
        private final Iterator<Integer> partitionsLeft;

        /** The time of the last listing. */
        private Now listed;

        private int partitionsInProgress;
        /** Whether the table's definition could not be confirmed. */
        private boolean isGivenUp;

        TableScan(BucketProperties bucket, Table table, List<Integer> duePartitions, Now now) {
            this.partitionsLeft = duePartitions.iterator();
            this.listed = now;
            this.bucket = bucket;
            this.table = table;
            this.attribute = Objects.requireNonNull(table.timeToLive());
        }

        void beginPartitions() {
            int most = pace.isHurried(listed.nanos()) ? HURRIED_PARTITIONS_AT_ONCE : PARTITIONS_AT_ONCE;
            while (partitionsInProgress < most && partitionsLeft.hasNext() && mayGoOn()) {
                partitionsInProgress++;
                list(partitionsLeft.next(), KeyRange.all(bucket.bucket()).in(bucket));
            }
            if (partitionsInProgress == 0) {
                nextTable();
            }
        }

        private void endPartition() {
            partitionsInProgress--;
            beginPartitions();
        }

        private void list(int partition, KeyRange range) {
            client.list(
                    new ListCommand.ExpiredItems(
                            partition,
                            range,
                            PAGE_ITEMS,
                            attribute,
                            dueMillis(listed),
                            pace.writerDelayMillis(listed.nanos())),
                    (outcome, now) -> {
                        listed = now;
                        pace.reclaimed(uncounted, now.nanos());
                        uncounted = 0;
                        if (outcome instanceof ListOutcome.Keys page && mayGoOn()) {
                            reads += 1 + (page.last() == null ? page.entries().size() : READS_PER_FULL_PAGE);
                            read(page, last -> list(partition, range.behind(last)));
                        } else {
                            endPartition();
                        }
                    });
        }

        /** Reads the listed items from their owners, and then removes those that have expired. */
        private void read(ListOutcome.Keys page, Consumer<FullName> listBehind) {
            List<ListOutcome.Entry> entries = page.entries();
            List<Removal> removals = new ArrayList<>();
            List<Key> unread = new ArrayList<>();
            BiConsumer<Integer, LongConsumer> readOne = (index, ended) -> {
                Key key = Key.of(
                        bucket.bucket(),
                        entries.get(index).name(),
                        view.get().ring().partitions());
                client.get(new GetCommand(key, ItemRouting.consistent(table, view.get())), (outcome, now) -> {
                    if (outcome instanceof GetOutcome.Read found) {
                        int size = found.latestValue().size();
                        removalOf(key, found)
                                .ifPresent(call -> removals.add(new Removal(call, Math.max(size, MIN_ITEM_BYTES))));
                        ended.accept(size);
                    } else {
                        // The item can't be read. The page's other keys have the same owners, and each would wait for
                        // its timeout. So report the size of a full page, which stops further reads.
                        unread.add(key);
                        ended.accept(PAGE_BYTES);
                    }
                });
            };
            FanOut.untilFull(
                    entries.size(),
                    /* likelyBytes= */ 0,
                    PAGE_BYTES,
                    readOne,
                    begun -> {
                        FullName last =
                                begun < entries.size() ? entries.get(begun - 1).name() : page.last();
                        confirmAndRemove(
                                removals,
                                // More reads have failed than items can be removed, so the owners are in trouble. Leave
                                // the rest of the partition to the next search.
                                last == null || unread.size() > removals.size()
                                        ? this::endPartition
                                        : () -> listBehind.accept(last));
                    });
        }

        private Optional<ItemCall> removalOf(Key key, GetOutcome.Read found) {
            Condition expired = ItemExpiry.condition(attribute, listed.confirmedMillis());
            Item item = table.itemIn(found.latestValue());
            if (item == null || !expired.holdsFor(item)) {
                return Optional.empty();
            }
            // All deletes of a search can share one idempotency key, because it visits each item only once.
            Bytes idempotencyKey = ItemExpiry.marked(
                    Bytes.of(Arrays.copyOf(Bytes.utf8(id).sha256().array(), 16)));
            ItemWrite delete = new ItemWrite(
                    table,
                    item.only(table.key().names()),
                    /* isDelete= */ true,
                    /* update= */ null,
                    expired,
                    ItemWrite.Shown.NOTHING);
            return Optional.of(new ItemCall(key, delete, idempotencyKey, /* mayBeRetry= */ false));
        }

        private void confirmAndRemove(List<Removal> removals, Runnable then) {
            if (removals.isEmpty()) {
                then.run();
                return;
            }
            TableAgreement.refresh(node, client, bucket.bucket(), outcome -> {
                isGivenUp |= !(outcome instanceof TableAgreement.Agreed);
                if (mayGoOn()) {
                    FanOut.all(removals, Removal::sizeBytes, this::remove, then);
                } else {
                    endPartition();
                }
            });
        }

        private void remove(Removal removal, Runnable then) {
            run(() -> ItemExpiry.begin(removal.call), isRemoved -> {
                if (isRemoved) {
                    removed++;
                    uncounted++;
                }
                then.run();
            });
        }

        private boolean mayGoOn() {
            return !isGivenUp && isStillExpiring();
        }

        /** The table may have changed since the search began. Go on only if it still expires by the same attribute. */
        private boolean isStillExpiring() {
            BucketProperties current = node.catalogue().get(bucket.bucket());
            return bucket.equals(current)
                    || (ExpiringTables.tableIn(current) instanceof Table changed
                            && attribute.equals(changed.timeToLive()));
        }
    }
}
