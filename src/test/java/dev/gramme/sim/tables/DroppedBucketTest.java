package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.drop.DroppedBuckets;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drops a bucket in a cluster of more nodes than replicas, some of which miss that. */
class DroppedBucketTest {
    private static final List<Key> KEYS = IntStream.range(0, 20)
            .mapToObj(number -> Key.of(Bucket.DROPPED, "k" + number))
            .toList();

    private final SimCluster cluster = SimCluster.withPurges(new Randomness(1), Tampering.NONE);
    private final DroppedBucket bucket = new DroppedBucket(cluster);
    private final SimNode first = cluster.nodes().getFirst();
    private final SimNode absent = cluster.nodes().getLast();

    @BeforeEach
    void the_cluster_runs() {
        cluster.nodes().forEach(SimNode::start);
        pass(6_000);
    }

    private void pass(int millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }

    private <T> T answer(Consumer<Consumer<T>> request) {
        List<T> answers = new ArrayList<>();
        request.accept(answers::add);
        for (int i = 0; i < 500 && answers.isEmpty(); i++) {
            pass(20);
        }
        return answers.getFirst();
    }

    private PutOutcome put(Key key) {
        return answer(then -> bucket.put(first.process(), key, then));
    }

    private void fill(ConflictPolicy kind) {
        bucket.set(first.process(), kind);
        pass(500);
        KEYS.forEach(key -> assertThat(put(key)).isInstanceOf(PutOutcome.Written.class));
    }

    private void drop() {
        answer(then -> bucket.drop(first.process(), () -> then.accept(true)));
    }

    private void awaitFreeName() {
        bucket.checker().awaitDrops();
        assertThat(DroppedBucket.knownTo(first).isBeingDropped()).isFalse();
    }

    private static List<Key> keysAt(SimNode node) {
        return KEYS.stream()
                .filter(key -> !node.stored().mergedState(key).isEmpty())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"STRONG, SIBLINGS", "SIBLINGS, STRONG"})
    void the_name_is_free_for_another_kind_and_no_disk_has_a_key(ConflictPolicy before, ConflictPolicy after) {
        fill(before);

        drop();
        awaitFreeName();

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(keysAt(node)).isEmpty());
        fill(after);
        assertThat(DroppedBucket.knownTo(absent).policy()).isEqualTo(after);
        assertThat(bucket.checker().findings()).isEmpty();
    }

    @Test
    void the_name_stays_blocked_until_a_member_that_was_down_has_removed_its_copies() {
        fill(ConflictPolicy.SIBLINGS);
        absent.crash();
        pass(5_000);
        fill(ConflictPolicy.SIBLINGS);
        assertThat(cluster.pendingHints()).isPositive();

        drop();
        pass(5_000);

        assertThat(cluster.pendingHints()).isZero();
        assertThat(keysAt(first)).isEmpty();
        assertThat(keysAt(absent)).isNotEmpty();
        assertThat(put(KEYS.getFirst()))
                .isEqualTo(new PutOutcome.Failed(Failure.BUCKET_DROPPED, DroppedBuckets.refusal(Bucket.DROPPED)));

        absent.start();
        awaitFreeName();

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(keysAt(node)).isEmpty());
    }

    @Test
    void a_drop_that_only_a_minority_knows_removes_nothing() {
        fill(ConflictPolicy.SIBLINGS);
        List<Key> before = keysAt(first);
        cluster.nodes().stream().filter(node -> node != first).forEach(SimNode::crash);

        first.process().changeBuckets(request -> new ControlEvent.DropBucket(request, Bucket.DROPPED), answer -> {});
        pass(3_000);

        assertThat(DroppedBucket.knownTo(first).isBeingDropped()).isTrue();
        assertThat(keysAt(first)).isNotEmpty().isEqualTo(before);
    }

    @Test
    void a_disk_from_before_the_drop_brings_nothing_back() {
        fill(ConflictPolicy.SIBLINGS);
        absent.stopAndCopyDisk();
        absent.start();
        pass(3_000);
        drop();
        awaitFreeName();

        absent.crash();
        absent.restoreDiskImage();
        absent.start();
        pass(20_000);

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(keysAt(node)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"SIBLINGS, BACKGROUND", "STRONG, COORDINATOR"})
    void a_late_message_brings_nothing_back(ConflictPolicy kind, RequestOrigin origin) {
        fill(kind);
        Key key = KEYS.getFirst();
        List<NodeId> owners = cluster.rings().settled().owners(cluster.partitionOf(key));
        VersionSet state = cluster.mergedState(key);
        long id = (long) origin.ordinal() << 44;
        Message late = kind == ConflictPolicy.STRONG
                ? new VoteRequest.Accept(id, key, cluster.rings().settled().version(), state)
                : new Message.ReplicaPut(id, key, state, /* hintFor= */ null, PurgeFence.NONE);

        for (int drops = 0; drops < 2; drops++) {
            drop();
            awaitFreeName();
            cluster.node(owners.getLast()).receive(owners.getFirst(), late);
            pass(500);

            assertThat(cluster.mergedState(key).values()).isEmpty();
        }
    }
}
