package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.MemberScenarios;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs 24 nodes. With {@code -Dsimulation.nodes=100}, it takes two minutes. */
@Tag("slow")
class WideClusterTest {
    private final Set<NodeId> written = new TreeSet<>();
    private final Set<NodeId> transferredTo = new TreeSet<>();

    private final Tampering observer = new Tampering() {
        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.Received(NodeId from, Message message)) {
                if (message instanceof Message.ReplicaPut) {
                    written.add(self);
                } else if (message instanceof Message.TransferRequest) {
                    transferredTo.add(from);
                }
            }
            return event;
        }
    };

    @Test
    void many_nodes_keep_every_promise_during_faults_and_a_join() {
        Simulation.Verdict verdict =
                Simulation.run(Long.getLong("simulation.first", 1), MemberScenarios.WIDE, observer, null);

        assertThat(verdict.findings()).as(verdict::report).isEmpty();
        assertThat(verdict.acknowledgedWrites()).isGreaterThan(300);
        assertThat(written).hasSizeGreaterThan(MemberScenarios.WIDE_NODES / 2);
        assertThat(transferredTo).contains(new NodeId("n" + (MemberScenarios.WIDE_NODES + 1)));
        assertThat(verdict.metricEvents()).containsKeys(MetricEvent.PARTITION_DROPPED, MetricEvent.HINT_DELIVERED);
    }
}
