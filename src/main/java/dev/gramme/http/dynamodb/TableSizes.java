package dev.gramme.http.dynamodb;

import dev.gramme.http.listing.BucketListing;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;

/**
 * Caches the item counts and sizes that DescribeTable shows. An estimate has to ask all partitions, so a request never
 * waits for one: it gets the last result, and triggers a refresh in the background at most once a minute.
 */
@Singleton
class TableSizes {
    private static final Logger LOG = Logger.getLogger(TableSizes.class);
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);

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
}
