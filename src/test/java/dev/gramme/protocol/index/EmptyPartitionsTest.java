package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.message.IndexRequest;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A new index costs no write for each partition in which it has no values. */
class EmptyPartitionsTest {
    private static final int PARTITIONS = 32;
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes =
            new MiniCluster(3, 3, 3, PlaneSettings.builder().build(), PARTITIONS);
    private final long createdTime = HybridLogicalClock.firstOf(nodes.wallMillis());
    private final Index index = new Index("town", List.of("/town"), createdTime, false);
    private final PassMarkers markers = new PassMarkers(PARTITIONS);

    @Test
    void an_index_on_an_empty_bucket_costs_each_node_one_marker_once() {
        addIndex("b");
        nodes.pass(1_000);
        assertThat(built("b").cardinality()).isEqualTo(PARTITIONS);
        assertThat(storedMarkers()).hasSize(nodes.ids.size());

        int logWrites = nodes.logWrites;
        nodes.pass(7_000);

        assertThat(nodes.logWrites).isEqualTo(logWrites);
    }

    @Test
    void the_markers_of_many_indexes_share_their_log_entries() {
        IntStream.range(0, 100).forEach(i -> addIndex("b" + i));
        nodes.pass(1_000);

        assertThat(IntStream.range(0, 100)).allMatch(i -> built("b" + i).cardinality() == PARTITIONS);
        assertThat(nodes.logWrites).isLessThan(100);
    }

    @Test
    void a_partition_with_a_value_is_not_covered_by_the_others() {
        write();
        nodes.refused = flight -> flight.message() instanceof IndexRequest request
                && request.items().stream().anyMatch(item -> !PassMarkers.isMarker(item.entry()));
        addIndex("b");
        nodes.pass(1_000);

        assertThat(built("b").cardinality()).isEqualTo(PARTITIONS - 1);
        assertThat(built("b").get(nodes.ring.partitionOf(KEY))).isFalse();
    }

    @Test
    void a_repair_leaves_a_marker_in_each_partition_and_keeps_what_they_cover() {
        addIndex("b");
        nodes.pass(1_000);
        List<Key> shared = storedMarkers();

        nodes.ids.forEach(node -> nodes.handle(node, new DataEvent.RepairNow("b")));
        nodes.pass(3_000);

        assertThat(storedMarkers()).hasSize(PARTITIONS);
        assertThat(shared.stream().mapToInt(key -> builtBy(key).cardinality()).sum())
                .isEqualTo(PARTITIONS);
    }

    @Test
    void partitions_are_built_again_if_their_shared_marker_is_lost() {
        addIndex("b");
        nodes.pass(1_000);
        nodes.disks.values().forEach(disk -> disk.apply(new Mutation.DropPartition(0)));
        assertThat(built("b").cardinality()).isLessThan(PARTITIONS - 1);

        nodes.pass(7_000);

        assertThat(built("b").cardinality()).isEqualTo(PARTITIONS);
    }

    @Test
    void each_partition_gets_a_marker_while_the_previous_release_may_run() {
        nodes.setVersion(ClusterVersion.V0_9);
        addIndex("b");
        nodes.pass(2_000);

        assertThat(storedMarkers())
                .hasSize(PARTITIONS)
                .allMatch(key -> builtBy(key).cardinality() == 1);
    }

    @Test
    void the_daily_check_passes_over_partitions_without_values_and_entries() {
        write();
        long twoDaysAgo = HybridLogicalClock.firstOf(nodes.wallMillis() - 2 * RoutineChecks.MIN_INTERVAL_MILLIS);
        nodes.bucket(BucketProperties.defaults("b", 3)
                .with(Indexes.of(List.of(new Index("town", List.of("/town"), twoDaysAgo, true))))
                .at(createdTime));
        nodes.pass(7_000);

        // One partition has the value, and another has got its entry.
        assertThat(storedMarkers()).hasSize(2);
    }

    private void addIndex(String bucket) {
        nodes.bucket(BucketProperties.defaults(bucket, 3)
                .with(Indexes.of(List.of(index)))
                .at(createdTime));
    }

    private void write() {
        Content value = Content.value(Bytes.utf8("{\"town\":\"Ulm\"}"), "application/json");
        nodes.send(nodes.ids.getFirst(), new PutCommand(KEY, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT));
    }

    private List<Key> storedMarkers() {
        return nodes.disks.get(nodes.ids.getFirst()).owned.keySet().stream()
                .filter(PassMarkers::isMarker)
                .toList();
    }

    private BitSet built(String bucket) {
        BitSet built = new BitSet();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            built.or(builtBy(markers.of(Entries.bucketOf(bucket, index), partition)));
        }
        return built;
    }

    private BitSet builtBy(Key marker) {
        return PassMarkers.builtBy(nodes.ring.partitionOf(marker), nodes.held(nodes.ids.getFirst(), marker));
    }
}
