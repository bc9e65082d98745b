package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.MissedNews;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the catalogue of three nodes, one of which does not hear of it. */
@Tag("slow")
class AbsentMemberTest {
    private final SimCluster cluster = SimCluster.ofThree(new Randomness(1), Tampering.NONE);
    private final RecreatedTables tables = new RecreatedTables(cluster, new NamesReachLiveTables(cluster));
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

    private boolean succeeds(Consumer<Runnable> request) {
        AtomicBoolean isAcknowledged = new AtomicBoolean();
        request.accept(() -> isAcknowledged.set(true));
        for (int i = 0; i < 100 && !isAcknowledged.get(); i++) {
            pass(100);
        }
        return isAcknowledged.get();
    }

    private boolean puts(SimNode at, String table) {
        ItemRequest request = ItemRequest.at(cluster, at.process(), table, "ann");
        ItemWrite put = ItemWrites.of(request.table, "PUT", "", ItemWrite.Returned.NONE, Map.of());
        return succeeds(done -> request.write(put, "put", done));
    }

    private List<Boolean> finds(SimNode at, String table) {
        List<Boolean> answers = new ArrayList<>();
        ItemRequest.at(cluster, at.process(), table, "ann").get(answers::add);
        pass(1_000);
        return answers;
    }

    private void createAgain(String table) {
        assertThat(succeeds(done -> tables.delete(first.process(), table, done)))
                .isTrue();
        assertThat(succeeds(done -> tables.create(first.process(), table, done)))
                .isTrue();
    }

    /** Afterwards gossip knows nothing of the absent member. */
    private void restartWithoutOne() {
        cluster.nodes().forEach(SimNode::crash);
        cluster.nodes().subList(0, 2).forEach(SimNode::start);
        pass(5_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"strong", "writable"})
    void tables_are_created_and_deleted_while_a_member_is_down(String table) {
        restartWithoutOne();
        createAgain(table);
        assertThat(puts(first, table)).isTrue();

        createAgain(table);

        assertThat(finds(first, table)).containsExactly(false);
        assertThat(puts(first, table)).isTrue();
    }

    @Test
    void a_bucket_becomes_strong_while_a_member_is_down() {
        restartWithoutOne();
        List<KeyComparison> compared = new ArrayList<>();

        first.process()
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder("b")
                                .policy(ConflictPolicy.STRONG)
                                .build()));
        first.process().compareWithAll(compared::add);
        pass(5_000);

        AbsentMembers members =
                new AbsentMembers(compared.getFirst().others(), first.process().view());
        assertThat(members.ids()).containsExactly(absent.id());
        assertThat(members.rejectionOfStrong(BucketProperties.defaults("b", 3))).isEmpty();
        assertThat(cluster.nodes().get(1).buckets().get("b").policy()).isEqualTo(ConflictPolicy.STRONG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"strong", "writable"})
    void a_write_at_a_member_that_missed_the_change_fails_and_its_retry_reaches_the_new_table(String table) {
        createAgain(table);
        absent.missedNews().set(TableBuckets.PREFIX, Set.of(MissedNews.Kind.GOSSIP));
        createAgain(table);

        assertThat(puts(absent, table)).isFalse();
        assertThat(puts(absent, table)).isTrue();

        assertThat(finds(first, table)).containsExactly(true);
    }
}
