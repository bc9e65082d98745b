package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes, changes of buckets and requests for index checks that are still on their way when a round begins. */
class InFlightTest {
    private static final Key KEY = Key.of("b", "ann");

    private final ErasingCluster cluster = new ErasingCluster(0);
    private final MiniCluster planes = cluster.planes;
    private final NodeId first = planes.owners(KEY).getFirst();
    private final NodeId fallback = planes.nonOwner(KEY);

    private long watermark() {
        return cluster.status(first).watermark().millis();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_replica_write_that_is_delayed_for_a_whole_round_leaves_a_hint_only_without_the_fence(boolean isFenced) {
        cluster.skipped = isFenced ? Set.of() : Set.of(ErasureStep.FENCE);
        List<Message> delayed = new ArrayList<>();
        planes.down(planes.owners(KEY).getLast());
        planes.lost = flight -> flight.to().equals(fallback)
                && flight.message() instanceof Message.ReplicaPut
                && delayed.add(flight.message());
        CausalContext seen = planes.put(first, KEY, CausalContext.EMPTY, cluster.markers.of("old"))
                .context();
        planes.heal();
        planes.put(first, KEY, seen, "new");
        long replaced = planes.wallMillis();
        cluster.erase();
        assertThat(watermark()).isGreaterThanOrEqualTo(replaced);

        planes.deliver(first, fallback, delayed.getFirst());

        assertThat(cluster.held(fallback)).isEqualTo(isFenced ? Set.of() : Set.of("old"));
        assertThat(planes.count(MetricEvent.KEY_PURGED)).isZero();
    }

    @Test
    void the_fence_of_a_round_outdates_no_backup() {
        cluster.erase();

        int partition = planes.ring.partitionOf(KEY);
        assertThat(planes.disks.get(first).purgedFence(partition).isNone()).isFalse();
        assertThat(planes.disks.values())
                .allMatch(disk -> disk.restoreFence(partition).isNone());
    }

    @Test
    void without_purges_a_round_erases_values_but_claims_nothing() {
        ErasingCluster unfenced = new ErasingCluster(0, /* purgeAgeMillis= */ 0);
        CausalContext seen = unfenced.planes
                .put(first, KEY, CausalContext.EMPTY, unfenced.markers.of("old"))
                .context();
        unfenced.noteFiles();
        unfenced.planes.put(first, KEY, seen, "new");

        unfenced.erase();

        assertThat(unfenced.files.values()).allMatch(Set::isEmpty);
        assertThat(unfenced.watermark(first).millis()).isZero();
        assertThat(unfenced.status(first).holds()).containsExactly(Hold.of(Hold.Cause.TOMBSTONES, ""));
    }

    @Test
    void a_round_waits_until_a_switch_that_hides_siblings_has_reached_their_owners() {
        planes.put(first, KEY, CausalContext.EMPTY, "hidden");
        planes.put(first, KEY, CausalContext.EMPTY, "shown");
        long switched = planes.wallMillis();
        BucketProperties bucket = BucketProperties.builder("b")
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(2, 2)
                .time(HybridLogicalClock.firstOf(switched))
                .build();
        cluster.catalogues.put(fallback, Catalogue.EMPTY.with(bucket));
        planes.handle(fallback, new DataEvent.BucketsChanged(cluster.catalogues.get(fallback)));

        long requested = cluster.request();
        cluster.pass(10_000);
        assertThat(watermark()).isZero();

        planes.bucket(bucket);
        cluster.runUntil(() -> cluster.watermark(first).roundMillis() >= requested);
        assertThat(watermark()).isLessThan(switched);
    }

    @Test
    void the_first_round_after_a_start_requests_an_index_check_until_the_catalogue_has_it() {
        planes.bucket(BucketProperties.builder("b")
                .quorums(2, 2)
                .indexes(Indexes.of(List.of(new Index("mail", List.of("/mail"), 6, true))))
                .time(6)
                .build());
        long requested = cluster.request();
        cluster.pass(8_000);
        assertThat(cluster.rounds.get(first).task().step()).isEqualTo(ErasureStep.COMPARE);
        assertThat(planes.reports(first, ControlEvent.CheckIndexes.class)).hasSize(2);

        planes.grantIndexChecks();
        cluster.runUntil(() -> watermark() >= requested);
        assertThat(planes.count(MetricEvent.INDEX_PARTITION_PASSED)).isGreaterThanOrEqualTo(planes.ring.partitions());

        cluster.erase();
        assertThat(planes.reports(first, ControlEvent.CheckIndexes.class)).isEmpty();
    }
}
