package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the last of a key's three owners has its value. The others answer, but their answers prove nothing. */
class DoubtfulReadsTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster five = new MiniCluster(5, 3);
    private final int partition = five.ring.partitionOf(KEY);
    private final NodeId holder = five.owners(KEY).getLast();
    private final List<NodeId> empty = five.owners(KEY).subList(0, 2);

    @BeforeEach
    void write() {
        five.send(holder, five.command(KEY, CausalContext.EMPTY, "v"));
        for (NodeId owner : empty) {
            five.disks.get(owner).owned.remove(KEY);
            five.disks.get(owner).losses.markDamaged(partition);
            five.start(owner);
        }
        five.lost = flight -> flight.message() instanceof RepairRequest;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void damaged_owners_and_fallbacks_do_not_deny_the_key(int asked) {
        GetOutcome outcome = five.get(five.ids.get(asked), KEY, MiniCluster.options(1, 0, false, 100));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(MiniCluster.texts(read.visible())).containsExactly("v"));
    }

    @Test
    void a_suspected_owner_is_asked_before_the_key_is_reported_as_lost() {
        five.publish(holder, new Liveness(Liveness.State.SUSPECT, true));

        GetOutcome outcome = five.get(empty.getFirst(), KEY, MiniCluster.options(1, 0, true, 100));

        assertThat(outcome).isInstanceOf(GetOutcome.Read.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void without_the_holder_the_read_fails_and_does_not_deny_the_key(boolean isStrict) {
        five.down(holder);

        GetOutcome outcome = five.get(empty.getFirst(), KEY, MiniCluster.options(2, 0, isStrict, 100));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.DATA_LOST));
    }

    @Test
    void a_strict_read_does_not_settle_for_owners_that_are_being_rebuilt() {
        for (NodeId owner : empty) {
            IncompletePartitions losses = five.disks.get(owner).losses;
            losses.setDamaged(partition, losses.lossOf(partition), false);
        }
        five.down(holder);

        GetOutcome outcome = five.get(empty.getFirst(), KEY, MiniCluster.options(2, 0, true, 100));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.UNAVAILABLE));
    }

    @Test
    void fallbacks_do_not_deny_a_key_whose_owners_cannot_read_their_files() {
        five.owners(KEY).forEach(owner -> five.disks.get(owner).broken = true);

        GetOutcome outcome = five.get(five.nonOwner(KEY), KEY, MiniCluster.options(2, 0, false, 100));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.UNAVAILABLE));
    }

    @Test
    void a_node_is_its_own_fallback_if_all_but_one_owner_refuse() {
        MiniCluster four = new MiniCluster(4, 3);
        four.owners(KEY).stream().skip(1).forEach(owner -> four.disks.get(owner).broken = true);

        GetOutcome outcome = four.get(four.nonOwner(KEY), KEY, MiniCluster.options(2, 0, false, 100));

        assertThat(outcome).isInstanceOf(GetOutcome.Read.class);
    }

    @Test
    void one_intact_owner_confirms_a_miss_although_the_others_are_damaged() {
        five.disks.get(holder).owned.remove(KEY);
        five.start(holder);

        GetOutcome outcome = five.get(empty.getFirst(), KEY, MiniCluster.options(1, 0, false, 100));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(read.visible().values()).isEmpty());
    }

    @Test
    void a_value_that_only_a_damaged_owner_still_has_is_returned() {
        five.disks.get(holder).losses.markDamaged(partition);

        GetOutcome outcome = five.get(holder, KEY, MiniCluster.options(1, 0, false, 1_000));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(MiniCluster.texts(read.visible())).containsExactly("v"));
    }

    @Test
    void fallbacks_for_owners_that_are_down_do_not_deny_a_key_that_the_last_owner_cannot_read() {
        empty.forEach(five::down);
        five.disks.get(holder).broken = true;

        GetOutcome outcome = five.get(five.nonOwner(KEY), KEY, MiniCluster.options(2, 0, false, 100));

        assertThat(outcome).isInstanceOf(GetOutcome.Failed.class);
    }
}
