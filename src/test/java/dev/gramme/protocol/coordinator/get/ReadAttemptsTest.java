package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.PeerLatency;
import org.junit.jupiter.api.Test;

class ReadAttemptsTest {
    @Test
    void a_result_from_fewer_than_r_nodes_violates_an_invariant() {
        ReadAttempts attempts = new ReadAttempts(0, 1, PurgeFence.NONE, new PeerLatency(2));
        attempts.refused(attempts.add(new NodeId("a"), 0));

        assertThatIllegalStateException().isThrownBy(attempts::result).withMessageContaining("R distinct nodes");
    }
}
