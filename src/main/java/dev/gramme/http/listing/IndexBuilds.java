package dev.gramme.http.listing;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.index.PassMarkers;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether a new secondary index is complete, so that queries can be refused until then.
 *
 * <p>When its pass has finished, each partition writes a <i>marker</i>, a hidden key that any node can read
 * ({@link PassMarkers}). Empty partitions share one. This class reads the markers of the partitions that are not known
 * to be done. Once all are, it records in the bucket's properties that the index is built.
 */
@ApplicationScoped
public class IndexBuilds {
    private static final int READS_AT_ONCE = 32;

    private final RequestCoordinator coordinator;
    private final Buckets buckets;
    private final PassMarkers markers;

    /** The partitions that are known to be done, for each unfinished index by the name of its hidden bucket. */
    private final Map<String, Set<Integer>> passed = new ConcurrentHashMap<>();

    public IndexBuilds(RequestCoordinator coordinator, Buckets buckets) {
        this.coordinator = coordinator;
        this.buckets = buckets;
        this.markers = new PassMarkers(buckets.partitions());
    }

    /** Returns in how many partitions the index is complete: all of them if the index is built. */
    public Uni<Integer> partitionsDone(String bucket, Index index) {
        int partitions = buckets.partitions();
        if (index.isBuilt()) {
            return Uni.createFrom().item(partitions);
        }
        if (passed.size() > Indexes.MAX_OF_CLUSTER) {
            passed.clear();
        }
        String hidden = Entries.bucketOf(bucket, index);
        Set<Integer> done = passed.computeIfAbsent(hidden, first -> ConcurrentHashMap.newKeySet());
        return Multi.createFrom()
                .range(0, partitions)
                .filter(partition -> !done.contains(partition))
                .onItem()
                .transformToUni(partition -> coordinator
                        .get(new GetCommand(markers.of(hidden, partition), RequestOptions.DEFAULT))
                        .invoke(outcome -> {
                            if (outcome instanceof GetOutcome.Read read) {
                                PassMarkers.builtBy(partition, read.visible()).stream()
                                        .forEach(done::add);
                            }
                        }))
                .merge(READS_AT_ONCE)
                .collect()
                .last()
                .map(last -> done.size())
                .invoke(count -> {
                    if (count == partitions) {
                        buckets.built(bucket, index);
                    }
                });
    }
}
