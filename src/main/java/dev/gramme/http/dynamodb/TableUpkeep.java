package dev.gramme.http.dynamodb;

import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;

/**
 * Deletes the items of deleted tables, and those that have expired. Every node takes part, whether it serves the API or
 * not: it looks for expired items in the partitions of which it is the first owner that is up.
 *
 * <p>One node also compares the tables with their strong keys, a few at a time. That finishes a change whose node
 * stopped before it could tell the others.
 */
@Singleton
class TableUpkeep {
    private static final Logger LOG = Logger.getLogger(TableUpkeep.class);
    private static final int LEAST_PAUSE_MILLIS = 5_000;

    /** The search for expired items rests so many times as long as it works. */
    private static final int REST_FACTOR = 20;

    /** The time of a search includes waiting, so its rest is also limited by the pages and items that it has read. */
    private static final int MAX_REST_MILLIS_PER_READ = 5;

    /** Leaves room among the background deletes for those of clients. */
    private static final int MAX_DELETES = 4;

    private static final int COMPARED_AT_ONCE = 16;

    private final Vertx vertx;
    private final Buckets buckets;
    private final Tables tables;
    private final ItemStore items;
    private final BulkDeletes deletes;
    private final RingAdmin ring;
    private final LocalNode node;
    private final IdempotencyKeys idempotencyKeys;
    private final AtomicLong reads = new AtomicLong();
    private volatile List<BucketProperties> emptying = List.of();
    private volatile String comparedUpTo = "";

    TableUpkeep(
            Vertx vertx,
            Buckets buckets,
            Tables tables,
            ItemStore items,
            BulkDeletes deletes,
            RingAdmin ring,
            LocalNode node,
            IdempotencyKeys idempotencyKeys) {
        this.vertx = vertx;
        this.buckets = buckets;
        this.tables = tables;
        this.items = items;
        this.deletes = deletes;
        this.ring = ring;
        this.node = node;
        this.idempotencyKeys = idempotencyKeys;
    }

    void start(@Observes Router router) {
        repeat(this::emptyDeletedTables, tookMillis -> LEAST_PAUSE_MILLIS, LEAST_PAUSE_MILLIS);
        repeat(this::finishChanges, tookMillis -> LEAST_PAUSE_MILLIS, LEAST_PAUSE_MILLIS);
        repeat(this::deleteExpiredItems, tookMillis -> restMillis(tookMillis, reads.getAndSet(0)), LEAST_PAUSE_MILLIS);
    }

    static long restMillis(long tookMillis, long reads) {
        return Math.max(LEAST_PAUSE_MILLIS, Math.min(REST_FACTOR * tookMillis, MAX_REST_MILLIS_PER_READ * reads));
    }

    private void repeat(Supplier<Uni<?>> task, LongUnaryOperator rest, long afterMillis) {
        vertx.setTimer(afterMillis, timer -> {
            long began = System.nanoTime();
            Uni.createFrom()
                    .deferred(task::get)
                    .onTermination()
                    .invoke(() -> repeat(
                            task, rest, rest.applyAsLong(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began))))
                    .subscribe()
                    .with(done -> {}, TableUpkeep::postponed);
        });
    }

    private static void postponed(Throwable failure) {
        LOG.debug("table maintenance failed and will be retried", failure);
    }

    /** Does a task for each of some things in turn. One that fails does not stop the others. */
    private static <T> Uni<?> forEach(List<T> all, Function<T, Uni<?>> task) {
        return Multi.createFrom()
                .iterable(all)
                .onItem()
                .transformToUniAndConcatenate(each -> Uni.createFrom()
                        .deferred(() -> task.apply(each).replaceWithVoid())
                        .onFailure()
                        .invoke(TableUpkeep::postponed)
                        .onFailure()
                        .recoverWithNull())
                .collect()
                .last();
    }

    /** Whether this node does the tasks for which one node is enough. */
    private boolean isFirst() {
        return node.id().equals(ring.view().firstWritableOwner(0));
    }

    Uni<?> finishChanges() {
        tables.forgetOutdated();
        List<BucketProperties> next = buckets.catalogue()
                .tailMap(comparedUpTo + '\0')
                .list(Catalogue.Kind.USED, TableBuckets.PREFIX, isFirst() ? COMPARED_AT_ONCE : 0);
        comparedUpTo = next.size() < COMPARED_AT_ONCE ? "" : next.getLast().bucket();
        return forEach(
                next.stream().filter(bucket -> bucket.table() != null).toList(),
                bucket -> buckets.changeTable(TableBuckets.prefixOf(bucket.bucket()), present -> null));
    }

    Uni<?> emptyDeletedTables() {
        Catalogue all = buckets.catalogue();
        if (emptying.stream().noneMatch(bucket -> bucket.equals(all.get(bucket.bucket())))) {
            emptying = all.list(Catalogue.Kind.TO_EMPTY, "", MAX_DELETES);
        }
        return forEach(
                emptying.stream()
                        .filter(bucket -> isFirst() && bucket.equals(all.get(bucket.bucket())))
                        .toList(),
                this::empty);
    }

    /** Begins a background delete, or finds the one that was begun before. */
    private Uni<?> empty(BucketProperties bucket) {
        int r = bucket.ownersToMeetWrites(ring.view());
        return deletes.begin(
                        "table-" + Long.toHexString(bucket.time()),
                        KeyRange.all(bucket.bucket()).in(bucket),
                        r)
                .chain(answer -> answer instanceof DeleteAnswer.Found found
                                && found.delete().isOver()
                                && bucket.equals(buckets.properties(bucket.bucket()))
                        ? buckets.emptied(bucket)
                        : Uni.createFrom().nullItem());
    }

    Uni<?> deleteExpiredItems() {
        return forEach(
                tables.containing(Table.TIME_TO_LIVE).values().stream()
                        .filter(stored -> stored.table().timeToLive() != null)
                        .toList(),
                stored -> {
                    ClusterView view = ring.view();
                    return forEach(
                            IntStream.range(0, stored.partitions())
                                    .filter(partition -> node.id().equals(view.firstWritableOwner(partition)))
                                    .boxed()
                                    .toList(),
                            partition -> deleteExpired(stored, partition));
                });
    }

    private Uni<?> deleteExpired(StoredTable stored, int partition) {
        StoredTable current = tables.find(stored.table().name());
        String attribute = current == null
                        || !current.bucket().bucket().equals(stored.bucket().bucket())
                ? null
                : current.table().timeToLive();
        if (attribute == null) {
            return Uni.createFrom().voidItem();
        }
        Condition expired = ItemExpiry.condition(attribute, System.currentTimeMillis());
        KeyRange all = KeyRange.all(stored.bucket().bucket()).in(stored.bucket());
        Walk walk = new TableWalk(
                items,
                stored,
                ListPosition.first(all, 1, true, RequestOptions.DEFAULT, stored.partitions())
                        .part(partition, stored.partitions()),
                true);
        return Uni.createFrom()
                .deferred(() -> walk.next(Page.MAX_STEP))
                .invoke(reads::incrementAndGet)
                .call(some -> forEach(
                        some.<Item>mapMulti((item, toDelete) -> {
                                    reads.incrementAndGet();
                                    if (expired.holdsFor(item)) {
                                        toDelete.accept(
                                                item.only(stored.table().key().names()));
                                    }
                                })
                                .toList(),
                        item -> items.expire(stored, item, expired, idempotencyKeys.of(null))))
                .repeat()
                .whilst(some -> !walk.isOver())
                .collect()
                .last();
    }
}
