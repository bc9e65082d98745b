package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PartialEffects;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoutineChecksTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private final ClusterState cluster = FiveNodes.without();
    private final NodeId self = FiveNodes.OWNERS.getFirst();
    private final Index index = new Index("town", List.of("/town"), 7, true);
    private final BucketProperties bucket = BucketProperties.builder("b")
            .indexes(Indexes.of(List.of(index)))
            .time(7)
            .build();
    private final int led = (int) IntStream.range(0, cluster.view().ring().partitions())
            .filter(partition -> self.equals(cluster.view().firstWritableOwner(partition)))
            .count();

    private int[] checks(long keysOfNode, int days) {
        return checks(keysOfNode, days, 0);
    }

    /** Looks at each partition once an hour, as {@link Passes} does. Returns how often each was checked. */
    private int[] checks(long keysOfNode, int days, long firstMarkerMillis) {
        RoutineChecks routine = new RoutineChecks(self, LoopPartitions.ALL);
        String hidden = Entries.bucketOf("b", index);
        Map<String, BucketPage.BucketSize> sizes = Map.of(
                "b",
                new BucketPage.BucketSize("b", keysOfNode / led, 0),
                hidden,
                new BucketPage.BucketSize(hidden, keysOfNode / led, 0));
        long[] markers = new long[led];
        Arrays.fill(markers, firstMarkerMillis);
        int[] checks = new int[led];
        for (long millis = 0; millis <= 24 * days * HOUR_MILLIS; millis += HOUR_MILLIS) {
            EventContext event =
                    new EventContext(cluster, new Now(millis * 1_000_000, millis), new PartialEffects() {});
            for (int i = 0; i < led; i++) {
                if (routine.of(i, List.of(bucket), sizes, event).begins(bucket, index, millis - markers[i])) {
                    markers[i] = Math.max(millis, markers[i]);
                    checks[i]++;
                }
            }
        }
        return checks;
    }

    @Test
    void a_small_index_is_checked_daily() {
        assertThat(checks(10_000, 10)).containsOnly(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 50, 87_600})
    void a_small_index_is_checked_daily_after_the_clocks_were_set_back(long hours) {
        assertThat(checks(10_000, 10, hours * HOUR_MILLIS)).containsOnly(10);
    }

    @Test
    void markers_in_the_future_do_not_make_checks_of_a_large_index_more_frequent() {
        assertThat(checks(20_000_000, 400, 87_600 * HOUR_MILLIS)).isEqualTo(checks(20_000_000, 400));
    }

    @ParameterizedTest
    @ValueSource(longs = {20_000_000, 200_000_000})
    void checks_take_at_most_a_hundredth_of_the_time_and_reach_every_partition(long keys) {
        int days = 400;

        int[] checks = checks(keys, days);

        double workMillis = IntStream.of(checks).sum() * 2.0 * keys / led * RoutineChecks.KEY_NANOS / 1e6;
        assertThat(workMillis / (24 * days * HOUR_MILLIS)).isBetween(0.002, 0.01);
        assertThat(checks).doesNotContain(0);
    }

    @Test
    void large_partitions_that_were_built_together_are_checked_one_after_the_other() {
        assertThat(led).isGreaterThan(1);
        // All are due after 231 days.
        assertThat(IntStream.of(checks(200_000_000, 233)).sum()).isOne();
    }
}
