package dev.gramme.http.dynamodb;

import dev.gramme.http.ProblemReply;
import dev.gramme.http.listing.BucketListing;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Caches the item counts and sizes that DescribeTable shows. An estimate has to ask all partitions, so a request never
 * waits for one: it gets the last result, and triggers a refresh in the background at most once a minute. Only a
 * node for tests waits.
 */
@Singleton
class TableSizes {
    private static final Logger LOG = Logger.getLogger(TableSizes.class);
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_COUNTED_ITEMS = 10_000;
    private static final int PAGE_ITEMS = 1_000;

    private final RequestCoordinator coordinator;
    private final Buckets buckets;
    private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - FRESH_NANOS);
    private volatile Map<String, BucketPage.BucketSize> sizes = Map.of();

    TableSizes(RequestCoordinator coordinator, Buckets buckets) {
        this.coordinator = coordinator;
        this.buckets = buckets;
    }

    /** Returns the last estimate, which is 0 at first. */
    BucketPage.BucketSize of(String bucket) {
        long asked = askedNanos.get();
        long now = System.nanoTime();
        if (now - asked >= FRESH_NANOS && askedNanos.compareAndSet(asked, now)) {
            new BucketListing(coordinator, buckets.partitions(), Set.of(), TableBuckets.PREFIX)
                    .read()
                    .subscribe()
                    .with(
                            listing -> sizes = listing.sizes(),
                            failure -> LOG.debug("the table sizes could not be refreshed", failure));
        }
        return sizes.getOrDefault(bucket, new BucketPage.BucketSize(bucket, 0, 0));
    }

    /** Makes a new estimate. That only samples recent writes, so the items of a small table are counted. */
    Uni<BucketPage.BucketSize> current(BucketProperties table) {
        String bucket = table.bucket();
        String justBefore = bucket.substring(0, bucket.length() - 1);
        return new BucketListing(coordinator, buckets.partitions(), Set.of(bucket), justBefore)
                .read()
                .map(listing -> Objects.requireNonNull(listing.sizes().get(bucket)))
                .chain(estimate -> estimate.keys() > MAX_COUNTED_ITEMS
                        ? Uni.createFrom().item(estimate)
                        : count(KeyRange.all(bucket).in(table))
                                .map(items ->
                                        new BucketPage.BucketSize(bucket, items, items == 0 ? 0 : estimate.bytes())));
    }

    private Uni<Integer> count(KeyRange range) {
        return Multi.createFrom()
                .range(0, buckets.partitions())
                .onItem()
                .transformToUniAndConcatenate(partition -> count(partition, range))
                .collect()
                .with(Collectors.summingInt(Integer::intValue));
    }

    private Uni<Integer> count(int partition, KeyRange range) {
        return coordinator
                .list(new ListCommand.Keys(partition, range, PAGE_ITEMS, /* values= */ false, RequestOptions.DEFAULT))
                .chain(outcome -> {
                    if (outcome instanceof ListOutcome.Failed failed) {
                        throw ProblemReply.of(failed.failure(), failed.detail()).toException();
                    }
                    ListOutcome.Keys page = (ListOutcome.Keys) outcome;
                    int items = page.entries().size();
                    return page.last() instanceof FullName last
                            ? count(partition, range.behind(last)).map(rest -> items + rest)
                            : Uni.createFrom().item(items);
                });
    }
}
