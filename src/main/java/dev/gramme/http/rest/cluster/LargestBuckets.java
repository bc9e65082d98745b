package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.http.listing.BucketListing;
import dev.gramme.model.request.BucketPage.BucketSize;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.doctor.Rule;
import io.smallrye.mutiny.Uni;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the largest buckets in the first finding about a full or filling disk. An estimate asks all partitions, and the
 * console repeats the diagnosis, so it is kept for a while. Thread-safe.
 */
final class LargestBuckets {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int TIMEOUT_SECONDS = 2;
    private static final int KEPT = 100;
    private static final int SHOWN = 3;

    private final RequestCoordinator coordinator;
    private CompletableFuture<List<BucketSize>> estimate = CompletableFuture.completedFuture(List.of());
    private volatile List<BucketSize> latest = List.of();
    private volatile long endedNanos = System.nanoTime() - FRESH_NANOS;

    LargestBuckets(RequestCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    Uni<Diagnosis> addTo(Diagnosis diagnosis, int partitions, Predicate<String> isShown) {
        Optional<Diagnosis.Finding> first = diagnosis.findings().stream()
                .filter(each ->
                        List.of(Rule.DISK_FULL.id(), Rule.DISK_FILLING.id()).contains(each.rule()))
                .findFirst();
        if (first.isEmpty()) {
            return Uni.createFrom().item(diagnosis);
        }
        return Uni.createFrom()
                .completionStage(estimate(partitions))
                .map(sizes -> diagnosis.withEachFinding(
                        each -> each.equals(first.get()) ? each.alsoObserved(describe(sizes, isShown)) : each));
    }

    /** If a new estimate is slow or fails, the last one will do. */
    private synchronized CompletableFuture<List<BucketSize>> estimate(int partitions) {
        if (estimate.isDone() && System.nanoTime() - endedNanos >= FRESH_NANOS) {
            estimate = read(partitions, "", List.of())
                    .onFailure()
                    .recoverWithItem(latest)
                    .invoke(sizes -> {
                        latest = sizes;
                        endedNanos = System.nanoTime();
                    })
                    .subscribeAsCompletionStage();
        }
        return estimate.copy().completeOnTimeout(latest, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Uni<List<BucketSize>> read(int partitions, String after, List<BucketSize> before) {
        return new BucketListing(coordinator, partitions, Set.of(), after)
                .read()
                .chain(page -> {
                    List<BucketSize> largest = Stream.concat(before.stream(), page.sizes().values().stream())
                            .sorted(Comparator.comparingLong(BucketSize::bytes).reversed())
                            .limit(KEPT)
                            .toList();
                    return page.isCut()
                            ? read(partitions, page.sizes().lastKey(), largest)
                            : Uni.createFrom().item(largest);
                });
    }

    private static String describe(List<BucketSize> sizes, Predicate<String> isShown) {
        String shown = sizes.stream()
                .filter(size -> size.bytes() > 0 && isShown.test(size.bucket()))
                .limit(SHOWN)
                .map(size ->
                        TableBuckets.tableOf(size.bucket(), Stream::empty) + " (" + Units.bytes(size.bytes()) + ")")
                .collect(Collectors.joining(", "));
        return shown.isEmpty() ? "" : "The largest buckets, by the size of one copy: " + shown + ".";
    }
}
