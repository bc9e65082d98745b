package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ShardMessage;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NoticesOfTransfersTest {
    private static final Key KEY = Key.of("b", "k");

    @Test
    void an_owner_that_stays_announces_a_missed_write_that_a_transfer_brings() {
        TransitionCluster three = TransitionCluster.of(3, 3);
        MiniCluster nodes = three.nodes;
        NodeId lagging = three.id(1);
        Set<NodeId> announcers = new HashSet<>();
        nodes.lost = flight -> {
            if (flight.message() instanceof ShardMessage.Changed) {
                announcers.add(flight.from());
                return true;
            }
            return flight.message() instanceof RepairRequest
                    || (flight.message() instanceof Message.ReplicaPut
                            && flight.to().equals(lagging));
        };
        nodes.put(three.id(2), KEY, CausalContext.EMPTY, "v");
        nodes.bucket(BucketProperties.builder(KEY.bucket()).quorums(2, 2).time(1).stream(new ChangeStream(false, 1, 5))
                .build());

        three.propose(nodes.ids.subList(0, 2));
        three.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(2_000);

        assertThat(MiniCluster.texts(nodes.held(lagging, KEY))).containsExactly("v");
        assertThat(announcers).containsExactly(lagging);
    }
}
