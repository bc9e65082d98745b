package dev.gramme.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client writes through an owner whose actor is provisional. */
class RestartedOwnersTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster five = new MiniCluster(5, 3);
    private final NodeId restarted = five.owners(KEY).getFirst();
    private final List<NodeId> others = five.owners(KEY).subList(1, 3);

    @BeforeEach
    void restart() {
        five.disks.get(restarted).isActorProvisional = true;
    }

    private NodeId coordinator() {
        long request = five.send(restarted, five.command(KEY, CausalContext.EMPTY, "v"));
        return ((PutOutcome.Written) five.puts.get(request)).coordinator();
    }

    @Test
    void another_owner_coordinates_until_the_actor_is_settled() {
        assertThat(coordinator()).isIn(others);
        five.disks.get(restarted).isActorProvisional = false;
        assertThat(coordinator())
                .as("at the same instant, as for the rest of a batch")
                .isIn(others);
        five.pass(1);
        assertThat(coordinator()).isEqualTo(restarted);
    }

    @Test
    void that_ends_after_two_seconds() {
        assertThat(coordinator()).isIn(others);
        five.pass(1_900);
        assertThat(coordinator()).isIn(others);
        five.pass(100);
        assertThat(coordinator()).isEqualTo(restarted);
    }

    @Test
    void it_writes_itself_if_the_other_owners_are_down() {
        others.forEach(five::down);
        assertThat(coordinator()).isEqualTo(restarted);
    }

    @Test
    void it_writes_itself_if_the_other_owners_cannot_be_reached() {
        five.refused = flight -> others.contains(flight.to());
        assertThat(coordinator()).isEqualTo(restarted);
    }
}
