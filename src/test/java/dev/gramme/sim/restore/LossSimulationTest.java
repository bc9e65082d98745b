package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.Tampering;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All owners of a partition lose their replicas. */
class LossSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.loss.seeds", 20);
    private static final int MAX_SEEDS_FOR_A_FLAW = 60;

    @Test
    void lost_data_is_an_error_until_it_is_restored_or_given_up() {
        assertThat(LongStream.range(FIRST, FIRST + SEEDS)
                        .parallel()
                        .mapToObj(seed -> LossSimulation.run(seed, Tampering.NONE))
                        .filter(findings -> !findings.isEmpty()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "is read as absent",
                "a listing omits",
                "a backup omits",
                "a backup is complete",
                "given out twice",
                "the backup is rejected"
            })
    @Tag("slow")
    void owners_that_take_each_other_for_intact_are_noticed(String finding) {
        assertNoticed(mistaking(ReplicaStatus.DAMAGED, ReplicaStatus.OK), finding);
    }

    @Test
    @Tag("slow")
    void an_owner_that_does_not_inherit_the_loss_is_noticed() {
        assertNoticed(mistaking(ReplicaStatus.DAMAGED, ReplicaStatus.INCOMPLETE), "is read as absent");
    }

    @Test
    @Tag("slow")
    void an_owner_that_overlooks_an_intact_replica_is_noticed() {
        assertNoticed(mistaking(ReplicaStatus.OK, ReplicaStatus.INCOMPLETE), "stays lost");
    }

    private static void assertNoticed(Tampering flaw, String finding) {
        assertThat(LongStream.rangeClosed(1, MAX_SEEDS_FOR_A_FLAW)
                        .anyMatch(seed ->
                                LossSimulation.run(seed, flaw).toString().contains(finding)))
                .isTrue();
    }

    private static Tampering mistaking(ReplicaStatus sent, ReplicaStatus heard) {
        return new Tampering() {
            @Override
            public Event event(NodeId self, Event event) {
                return event instanceof DataEvent.Received(NodeId from, IntactReply reply) && reply.status() == sent
                        ? new DataEvent.Received(from, new IntactReply(reply.id(), heard))
                        : event;
            }
        };
    }
}
