package dev.gramme.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that the checkers catch strong keys and histories that waste work. */
@Tag("slow")
class StrongCostMutantsTest {
    /** Each vote logs the whole state. */
    private static final class LogsWholeStates implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Persist(WriteId writeId, List<Mutation> logEntry)
                            ? new DataEffect.Persist(
                                    writeId,
                                    logEntry.stream()
                                            .map(LogsWholeStates::whole)
                                            .toList())
                            : effect)
                    .toList();
        }

        private static Mutation whole(Mutation mutation) {
            return mutation instanceof Mutation.SetState set
                    ? new Mutation.SetState(set.partition(), set.key(), set.state())
                    : mutation;
        }
    }

    /** Proposers take all writes, however far a history is behind. */
    private static final class IgnoresBackpressure implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, ShardMessage.Pace pace)
                    ? new DataEvent.Tick()
                    : event;
        }
    }

    @Test
    void locks_that_rewrite_their_values_exceed_the_traffic() {
        assertThat(new CostSimulation(CostCase.TRANSACTION_OVER_LARGE_VALUES, 1, new LogsWholeStates())
                        .run()
                        .findings())
                .anyMatch(finding -> finding.startsWith(TrafficIsBounded.class.getSimpleName()));
    }

    @Test
    void a_history_without_backpressure_does_not_catch_up_in_time() {
        assertThat(new CostSimulation(CostCase.HISTORY_UNDER_OVERLOAD, 1, new IgnoresBackpressure())
                        .run()
                        .findings())
                .anyMatch(finding -> finding.contains("the publishing has not ended"));
    }
}
