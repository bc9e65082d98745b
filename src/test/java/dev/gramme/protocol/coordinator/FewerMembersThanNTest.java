package dev.gramme.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import org.junit.jupiter.api.Test;

/** A ring with N = 6 that has three members, as after the removal of a site. */
class FewerMembersThanNTest {
    private static final Key KEY = Key.of("b", "key");
    private static final RequestOptions STRICT = MiniCluster.options(0, 0, true, 1_000);
    private static final BucketProperties TABLE = BucketProperties.builder("b")
            .quorums(4, 4)
            .time(1)
            .table(new TableDefinition("{}", false))
            .build();

    private final MiniCluster cluster = new MiniCluster(3, 6);
    private final NodeId first = cluster.ids.getFirst();

    private PutOutcome put() {
        return cluster.put(first, MiniCluster.with(cluster.command(KEY, CausalContext.EMPTY, "v"), STRICT));
    }

    @Test
    void a_table_needs_a_majority_of_the_owners_that_exist() {
        cluster.bucket(TABLE);
        cluster.down(cluster.ids.get(2));

        assertThat(put()).isInstanceOf(PutOutcome.Written.class);
        assertThat(cluster.get(first, KEY, STRICT)).isInstanceOf(GetOutcome.Read.class);

        cluster.down(cluster.ids.get(1));
        assertThat(put()).isInstanceOf(PutOutcome.Failed.class);
    }

    @Test
    void the_majority_of_a_table_grows_with_the_ring() {
        assertThat(TABLE.writeQuorum(cluster.ring)).isEqualTo(2);
        assertThat(TABLE.writeQuorum(new MiniCluster(7, 6).ring)).isEqualTo(4);
    }

    @Test
    void a_strict_listing_asks_just_enough_owners_to_meet_every_write() {
        put();
        cluster.down(cluster.ids.get(2));
        var listing = new ListCommand.Keys(cluster.ring.partitionOf(KEY), KeyRange.all("b"), 9, true, STRICT);

        assertThat(cluster.list(first, listing))
                .isInstanceOfSatisfying(
                        ListOutcome.Keys.class,
                        page -> assertThat(page.entries()).hasSize(1));
    }

    @Test
    void a_read_of_more_replicas_than_exist_needs_all_of_them() {
        RequestOptions five = MiniCluster.options(5, 0, true, 1_000);
        assertThat(cluster.get(first, KEY, five)).isInstanceOf(GetOutcome.Read.class);

        cluster.down(cluster.ids.get(2));
        assertThat(cluster.get(first, KEY, five)).isInstanceOf(GetOutcome.Failed.class);
    }

    @Test
    void a_chosen_w_is_never_lowered() {
        cluster.bucket(BucketProperties.builder("b").quorums(2, 4).time(1).build());

        assertThat(put()).isInstanceOf(PutOutcome.Failed.class);
    }
}
