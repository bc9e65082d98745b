package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.StoredPages;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.deletion.StoredStatuses;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.replica.UnorderedWrites;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Remains that no reader sees, and that no tombstone stands for. */
class HiddenRemainsTest {
    private static final Key KEY = Key.of("b", "ann");
    private static final Key PAGE = Key.of(ChangeStream.PAGES, "b/5/0/1");
    private static final Index INDEX = new Index("mail", List.of("/mail"), 6, true);

    private final ErasingCluster cluster = new ErasingCluster(0);
    private final MiniCluster planes = cluster.planes;
    private final NodeId first = cluster.node(1);

    private long watermark() {
        return cluster.status(first).watermark().millis();
    }

    private List<Hold.Cause> causes() {
        return cluster.status(first).holds().stream().map(Hold::cause).toList();
    }

    private Set<String> inFiles() {
        return cluster.files.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    private void store(Key key, VersionSet state) {
        Mutation set = new Mutation.SetState(planes.ring.partitionOf(key), key, state);
        planes.owners(key).forEach(owner -> planes.disks.get(owner).apply(set));
    }

    private long hideSibling(ConflictPolicy policy) {
        planes.put(first, KEY, CausalContext.EMPTY, cluster.markers.of("hidden"));
        planes.put(first, KEY, CausalContext.EMPTY, cluster.markers.of("shown"));
        long switched = planes.wallMillis();
        planes.bucket(BucketProperties.builder("b")
                .policy(policy)
                .quorums(2, 2)
                .time(HybridLogicalClock.firstOf(switched))
                .build());
        cluster.pass(100);
        return switched;
    }

    @Test
    void a_sibling_that_last_write_wins_has_hidden_holds_the_watermark_until_its_key_is_written() {
        long switched = hideSibling(ConflictPolicy.LAST_WRITE_WINS);

        cluster.erase();
        assertThat(watermark()).isLessThanOrEqualTo(switched);
        assertThat(cluster.status(first).holds())
                .containsExactly(new Hold(Hold.Cause.HIDDEN_SIBLINGS, "b", watermark(), 0));

        planes.put(first, KEY, CausalContext.EMPTY, "new");
        cluster.erase();
        assertThat(watermark()).isGreaterThan(switched);
        assertThat(inFiles()).isEmpty();
    }

    @Test
    void a_round_moves_a_sibling_that_a_strong_bucket_hides_to_lost_and_found() {
        long switched = hideSibling(ConflictPolicy.STRONG);
        cluster.pass(3 * ErasingCluster.PURGE_AGE_MILLIS);

        cluster.erase();

        assertThat(watermark()).isGreaterThan(switched);
        for (NodeId owner : planes.owners(KEY)) {
            assertThat(planes.disks.get(owner).owned.entrySet())
                    .filteredOn(entry -> MiniCluster.texts(entry.getValue()).contains(cluster.markers.of("hidden")))
                    .extracting(entry -> entry.getKey().bucket())
                    .containsExactly(UnorderedWrites.BUCKET);
        }
    }

    @Test
    void a_cancelled_bulk_delete_holds_the_watermark_and_later_stays_cancelled_without_its_keys() {
        long began = planes.wallMillis();
        StoredStatuses.cancelled("d", cluster.markers.of("prefix"), cluster.markers.of("last key"), began)
                .forEach(status -> planes.send(first, status));
        cluster.pass(100);

        cluster.erase();
        assertThat(watermark()).isEqualTo(began);
        assertThat(causes()).containsExactly(Hold.Cause.BULK_DELETES);

        cluster.pass(2 * ErasingCluster.PURGE_AGE_MILLIS);
        cluster.erase();
        assertThat(watermark()).isGreaterThan(began);
        assertThat(inFiles()).isEmpty();
        Key lasting = StoredStatuses.lasting("d");
        assertThat(planes.owners(lasting))
                .allMatch(owner -> StoredStatuses.isCancelledForever(planes.held(owner, lasting)));
    }

    /** A publisher moves a change from its key to the head, and from there to a copy, behind the back of a scan. */
    @ParameterizedTest
    @EnumSource(names = {"COMPARE_FORGOTTEN", "AUDIT"})
    void an_old_event_that_reaches_a_page_after_its_scan_holds_the_watermark(ErasureStep step) {
        long changed = planes.wallMillis();
        cluster.pass(100);
        long requested = cluster.request();
        cluster.runUntil(() -> cluster.rounds.get(first).task() instanceof ErasureTask task && task.step() == step);

        store(PAGE, StoredPages.ofChange(KEY, changed, planes.wallMillis()));
        cluster.runUntil(() -> cluster.status(first).watermark().roundMillis() >= requested);

        assertThat(watermark()).isEqualTo(changed);
        assertThat(causes()).containsExactly(Hold.Cause.STREAM_EVENTS);
    }

    @Test
    void a_requested_index_check_that_can_not_begin_yet_keeps_its_step_open() {
        planes.bucket(indexed());
        planes.sleep(1_000);
        planes.lost = flight -> true;
        planes.bucket(IndexCheckRequest.addTo(indexed(), HybridLogicalClock.firstOf(planes.wallMillis())));
        NodeId inCharge = planes.view().firstWritableOwner(0);
        ErasureTask task = new ErasureTask(1, planes.wallMillis(), ErasureStep.CHECK_INDEXES, 0);

        planes.erase(inCharge, task);
        planes.sleep(1_000);
        assertThat(planes.erase(inCharge, task).left()).isPositive();

        planes.heal();
        planes.sleep(60_000);
        assertThat(planes.erase(inCharge, task).left()).isZero();
    }

    @Test
    void the_index_entries_and_stream_pages_of_a_bucket_that_is_being_dropped_hold_the_watermark() {
        long changed = planes.wallMillis();
        planes.bucket(BucketDrop.begin(indexed(), HybridLogicalClock.firstOf(changed)));
        store(PAGE, StoredPages.ofChange(KEY, changed, changed));
        store(Key.of(Entries.bucketOf("b", INDEX), "entry"), new EntryState(7, true, 0).toVersionSet());
        planes.disks.values().forEach(disk -> disk.writable = false);
        planes.sleep(100);

        ErasureTask task = new ErasureTask(1, planes.wallMillis(), ErasureStep.FORGET, 0);
        planes.ids.forEach(node -> planes.erase(node, task));
        planes.sleep(1_000);

        assertThat(StepProgress.sum(planes.ids.stream()
                                .map(node -> planes.erase(node, task))
                                .toList())
                        .remains())
                .extracting(Hold::cause, Hold::sinceMillis)
                .containsExactly(tuple(Hold.Cause.STREAM_EVENTS, changed), tuple(Hold.Cause.DROPPED_DATA, 0L));
    }

    private static BucketProperties indexed() {
        return BucketProperties.builder("b")
                .quorums(2, 2)
                .indexes(Indexes.of(List.of(INDEX)))
                .time(6)
                .build();
    }
}
