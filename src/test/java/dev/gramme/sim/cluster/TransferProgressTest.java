package dev.gramme.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.scenario.Scenario;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
    private static final long SILENCE_SECONDS = TransferProgress.MAX_SILENCE_NANOS / Timeline.SECOND;

    @Test
    void a_slow_transfer_has_time_until_it_stops_advancing() {
        assertThat(secondsUntilTimeout(second -> Math.min(second, 100) / 20)).isEqualTo(100 + SILENCE_SECONDS);
    }

    @Test
    void a_transfer_that_keeps_starting_again_gains_no_time() {
        assertThat(secondsUntilTimeout(second -> second % 3)).isEqualTo(2 + SILENCE_SECONDS);
    }

    @Test
    void an_endless_transfer_times_out() {
        assertThat(secondsUntilTimeout(second -> second)).isEqualTo(TransferProgress.MAX_WAIT_NANOS / Timeline.SECOND);
    }

    private static long secondsUntilTimeout(IntUnaryOperator pageAtSecond) {
        SimCluster cluster = new SimCluster(Scenario.named("nodes join"), 1, Tampering.NONE, new Trace(null));
        Timeline timeline = cluster.timeline();
        NodeId receiver = cluster.nodes().getFirst().id();
        NodeId source = cluster.nodes().getLast().id();
        BooleanSupplier hasTime = cluster.transferProgress().extend(() -> timeline.nowNanos() < Timeline.SECOND);
        int second = 0;
        for (; hasTime.getAsBoolean(); second++) {
            List<Key> keys = List.of(Key.of("carts", "k" + pageAtSecond.applyAsInt(second)));
            Message pull = new Message.PullKeys(second, 0, new Proposal.Id(1, receiver, 0), keys);
            cluster.transferProgress().sent(receiver, source, pull);
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        }
        return second;
    }
}
