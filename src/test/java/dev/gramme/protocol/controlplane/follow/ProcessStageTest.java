package dev.gramme.protocol.controlplane.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.FiveNodes;
import org.junit.jupiter.api.Test;

class ProcessStageTest {

    @Test
    void a_process_is_ready_only_when_it_has_recovered_and_knows_a_ring() {
        Topology known = FiveNodes.without().view().topology();
        Topology none = Topologies.settled(Ring.empty(8, 3));

        assertThat(ProcessStage.of(false, /* isRecovered= */ false, known)).isEqualTo(ProcessStage.STARTING);
        assertThat(ProcessStage.of(false, /* isRecovered= */ true, none)).isEqualTo(ProcessStage.STARTING);
        assertThat(ProcessStage.of(false, /* isRecovered= */ true, known)).isEqualTo(ProcessStage.READY);
    }
}
