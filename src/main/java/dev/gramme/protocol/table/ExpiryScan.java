package dev.gramme.protocol.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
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
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.core.InternalClient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One search for DynamoDB items whose time to live has passed, in all tables. It covers the partitions of which this
 * node is the first writable owner. A table's time to live is an attribute of its items that holds their expiry time.
 * The search lists candidates from this node's own copy, which may be outdated. So for each page, it reads the items
 * from their owners, confirms with a majority that the table still has expiry enabled, and deletes the items on the
 * condition that they are still expired.
 *
 * <p>It sends one request at a time, and leaves anything that fails to the next search, which {@link TableUpkeep}
 * starts.
 */
final class ExpiryScan {
    private static final int PAGE_ITEMS = 1_000;

    private final String id;
    private final TableAgreement.Node node;
    private final Supplier<ClusterView> view;
    private final InternalClient client;
    private final LongConsumer done;
    private final List<Integer> partitions;
    private final Iterator<BucketProperties> buckets;

    private long reads;

    /**
     * @param id of this search and no other
     * @param done receives the number of pages and items that were read
     */
    ExpiryScan(
            NodeId self,
            String id,
            TableAgreement.Node node,
            Supplier<ClusterView> view,
            InternalClient client,
            LongConsumer done) {
        this.id = id;
        this.node = node;
        this.view = view;
        this.client = client;
        this.done = done;
        ClusterView atStart = view.get();
        this.partitions = IntStream.range(0, atStart.ring().partitions())
                .filter(partition -> self.equals(atStart.firstWritableOwner(partition)))
                .boxed()
                .toList();
        this.buckets = node.catalogue()
                .list(Catalogue.Kind.USED, TableBuckets.PREFIX, Integer.MAX_VALUE)
                .iterator();
    }

    /**
     * Begins or continues the search. Every chain of callbacks must end here, or {@code done} is never called and no
     * further search starts.
     */
    void nextTable() {
        while (buckets.hasNext() && !partitions.isEmpty()) {
            BucketProperties bucket = node.catalogue().get(buckets.next().bucket());
            Table table = expiringTableIn(bucket);
            if (bucket != null && table != null) {
                // The timer supplies the current time, and keeps the stack from growing with the number of tables.
                client.after(0, now -> new TableScan(bucket, table, now).nextPartition());
                return;
            }
        }
        done.accept(reads);
    }

    /** Returns null unless the bucket holds a table with a time to live. Most others are not even parsed. */
    private static @Nullable Table expiringTableIn(@Nullable BucketProperties bucket) {
        if (bucket == null
                || bucket.table() == null
                || bucket.isRetired()
                || !bucket.table().text().contains(Table.TIME_TO_LIVE)) {
            return null;
        }
        Table table = Table.parse(bucket.bucket(), bucket.table().text());
        return table == null || table.timeToLive() == null ? null : table;
    }

    /**
     * Carries out the steps of one removal, each a read or a write whose outcome yields the next step, and runs {@code
     * then} whether or not it has succeeded. The first step is always a request, so the removals of a page do not
     * recurse.
     */
    private void run(Supplier<ItemStep> next, Runnable then) {
        ItemStep step;
        try {
            step = next.get();
        } catch (Refusal renewedOrUnavailable) {
            then.run();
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
            case ItemStep.Done removed -> then.run();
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
        private final Iterator<Integer> partitionsLeft = partitions.iterator();

        /** The time of the last listing. */
        private long wallMillis;

        TableScan(BucketProperties bucket, Table table, Now now) {
            this.wallMillis = now.confirmedMillis();
            this.bucket = bucket;
            this.table = table;
            this.attribute = Objects.requireNonNull(table.timeToLive());
        }

        void nextPartition() {
            if (partitionsLeft.hasNext()) {
                list(partitionsLeft.next(), KeyRange.all(bucket.bucket()).in(bucket));
            } else {
                nextTable();
            }
        }

        private void list(int partition, KeyRange range) {
            client.list(
                    new ListCommand.ExpiredItems(partition, range, PAGE_ITEMS, attribute, wallMillis),
                    (outcome, now) -> {
                        wallMillis = now.confirmedMillis();
                        if (outcome instanceof ListOutcome.Keys page) {
                            FullName last = page.last();
                            reads += 1 + (last == null ? page.entries().size() : PAGE_ITEMS);
                            Runnable nextPage =
                                    last == null ? this::nextPartition : () -> list(partition, range.behind(last));
                            read(page.entries().iterator(), new ArrayList<>(), nextPage);
                        } else {
                            nextPartition();
                        }
                    });
        }

        /** Reads the listed items from their owners, and collects the removals of those that have expired. */
        private void read(Iterator<ListOutcome.Entry> listed, List<ItemCall> removals, Runnable nextPage) {
            if (!listed.hasNext()) {
                confirmAndRemove(removals, nextPage);
                return;
            }
            Key key = Key.of(
                    bucket.bucket(), listed.next().name(), view.get().ring().partitions());
            client.get(new GetCommand(key, ItemRouting.consistent(table, view.get())), (outcome, now) -> {
                if (outcome instanceof GetOutcome.Read found) {
                    removalOf(key, found).ifPresent(removals::add);
                    read(listed, removals, nextPage);
                } else {
                    // The partition's other keys have the same owners, and each would wait for its timeout.
                    confirmAndRemove(removals, this::nextPartition);
                }
            });
        }

        private Optional<ItemCall> removalOf(Key key, GetOutcome.Read found) {
            Condition expired = ItemExpiry.condition(attribute, wallMillis);
            Item item = table.itemIn(found.latestValue());
            if (item == null || !expired.holdsFor(item)) {
                return Optional.empty();
            }
            // All deletes of a search can share one idempotency key, because it visits each item only once.
            Bytes idempotencyKey = ItemExpiry.marked(
                    Bytes.of(Arrays.copyOf(Bytes.utf8(id).sha256().array(), 16)));
            ItemWrite delete =
                    new ItemWrite(table, item.only(table.key().names()), true, null, expired, ItemWrite.Shown.NOTHING);
            return Optional.of(new ItemCall(key, delete, idempotencyKey, /* mayBeRetry= */ false));
        }

        private void confirmAndRemove(List<ItemCall> removals, Runnable nextPage) {
            if (removals.isEmpty()) {
                remove(removals.iterator(), nextPage);
                return;
            }
            TableAgreement.refresh(node, client, bucket.bucket(), outcome -> {
                if (outcome instanceof TableAgreement.Agreed) {
                    remove(removals.iterator(), nextPage);
                } else {
                    nextTable();
                }
            });
        }

        private void remove(Iterator<ItemCall> removals, Runnable nextPage) {
            if (!isStillExpiring()) {
                nextTable();
            } else if (removals.hasNext()) {
                ItemCall removal = removals.next();
                boolean hasOlderOwners = ItemRouting.hasOlderOwners(removal.key(), view.get());
                run(() -> ItemExpiry.begin(removal, hasOlderOwners), () -> remove(removals, nextPage));
            } else {
                nextPage.run();
            }
        }

        private boolean isStillExpiring() {
            BucketProperties current = node.catalogue().get(bucket.bucket());
            return bucket.equals(current)
                    || (expiringTableIn(current) instanceof Table changed && attribute.equals(changed.timeToLive()));
        }
    }
}
