package dev.gramme.sim.changes;

import dev.gramme.model.version.Version;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.SimCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pages that were already published when the final wait for the readers began. Between far sites, a {@link
 * ShardReader} takes longer for a page than the publisher, so its lag grows with the length of the run, and no fixed
 * time suits every run. Later pages don't count, so a slow publisher gains nothing from being read.
 */
final class Backlog {
    /** Readers go back on purpose, but a stream that repeats itself forever must not prolong the wait. */
    private static final int MAX_DELIVERIES = 10;

    private final Map<Shard, Long> lastPages = new HashMap<>();
    private final Map<Position, Integer> deliveries = new HashMap<>();

    /** Looks at the stored heads, because requests would change the run. */
    void measure(SimCluster cluster, List<Shard> shards) {
        for (Shard shard : shards) {
            for (Version head : cluster.mergedState(shard.head()).siblings()) {
                lastPages.merge(shard, LostHead.numberOf(head.content()), Math::max);
            }
        }
    }

    /** Counts the delivery of an event, and returns whether that is progress through the backlog. */
    boolean countDelivery(Position at) {
        return at.page() <= lastPages.getOrDefault(at.shard(), 0L)
                && deliveries.merge(at, 1, Integer::sum) <= MAX_DELIVERIES;
    }
}
