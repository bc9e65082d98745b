package dev.gramme.protocol.drop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.testing.generators.TestBudget;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A dropped name is freed once the owners report their partitions as swept, so no key may be left by then. */
class DropSweepTest implements PartialEffects {
    private static final int PARTITION = FiveNodes.PARTITION;
    private static final int KEYS_PER_BUCKET = 3;
    private static final BucketProperties A = sweeping("a");
    private static final BucketProperties B = sweeping("b");

    private final MemoryDisk disk = new MemoryDisk(1);
    private final TestBudget budget = new TestBudget();
    private final DropSweep sweep = new DropSweep(LoopPartitions.ALL, disk, disk.hints(), budget);
    private Catalogue buckets = Catalogue.EMPTY;

    /** After four ticks, a pass has read some keys of each bucket, and is not over. */
    @BeforeEach
    void each_tick_reads_one_key_of_two_buckets() {
        budget.mostBytes = 1;
        fill();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 20})
    void a_pass_does_not_count_for_a_drop_that_began_after_it(int ticksBefore) {
        buckets = buckets.with(B);
        tick(ticksBefore);

        buckets = buckets.with(A);
        tick(20);

        assertThat(List.of(A, B)).allMatch(this::isSwept);
        assertThat(disk.owned).isEmpty();
    }

    @Test
    void a_pass_does_not_count_for_a_drop_that_stopped_discarding_during_it() {
        buckets = buckets.with(A).with(B);
        tick(1);

        buckets = buckets.with(A.drop().next().next().in(A));
        tick(20);

        assertThat(isSwept(A)).isFalse();
        assertThat(isSwept(B)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, 4", "true, 20", "false, 4", "false, 20"})
    void a_partition_is_swept_again_if_its_data_is_replaced_during_or_after_a_pass(
            boolean isReceivedAsFile, int ticksBefore) {
        buckets = buckets.with(A);
        tick(ticksBefore);

        if (isReceivedAsFile) {
            sweep.receivedAsFile(PARTITION);
        } else {
            disk.apply(new Mutation.DropPartition(PARTITION));
        }
        fill();
        assertThat(isSwept(A)).isFalse();
        tick(20);

        assertThat(isSwept(A)).isTrue();
        assertThat(disk.owned.keySet()).map(Key::bucket).containsExactly("b", "b", "b");
    }

    private static BucketProperties sweeping(String bucket) {
        BucketProperties announced = BucketDrop.begin(BucketProperties.defaults(bucket, 3), 2);
        return announced.drop().next().in(announced);
    }

    private void fill() {
        for (String bucket : List.of("a", "b")) {
            for (int i = 0; i < KEYS_PER_BUCKET; i++) {
                Version value = new Version(disk.mint(), 1, Content.value(Bytes.utf8("v"), ""));
                VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, value);
                disk.apply(new Mutation.SetState(PARTITION, Key.of(bucket, "k" + i), state));
            }
        }
    }

    private boolean isSwept(BucketProperties dropped) {
        return sweep.hasSwept(PARTITION, DropSweep.markerOf(dropped));
    }

    /** Checks after each tick that no key is left of a bucket that counts as swept. */
    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            sweep.tick(event());
            for (BucketProperties dropped : List.of(A, B)) {
                if (isSwept(dropped)) {
                    assertThat(disk.owned.keySet()).map(Key::bucket).doesNotContain(dropped.bucket());
                }
            }
        }
    }

    private EventContext event() {
        return new EventContext(FiveNodes.without().withBuckets(buckets), new Now(0, 1), this);
    }

    @Override
    public WriteId persist(List<Mutation> mutations) {
        mutations.forEach(disk::apply);
        return new WriteId(1);
    }

    @Override
    public void await(WriteId writeId, WriteWaiter waiter) {
        waiter.persisted(writeId, event());
    }
}
