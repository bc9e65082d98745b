package dev.gramme.protocol.strong;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.TransitionCluster;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A strong key's only replica moves, and the members end the ring change one after the other. */
class MovedStrongKeyTest {
    private final MiniCluster nodes = new MiniCluster(3, 2, 1, PlaneSettings.defaults(new NodeId("n"), 1));
    private final TransitionCluster ring = new TransitionCluster(nodes);
    private final NodeId asked = ring.id(1);
    private final NodeId oldOwner = ring.id(2);
    private final NodeId newOwner = ring.id(3);
    private final Key key = movingKey();

    private Key movingKey() {
        ring.propose(nodes.ids);
        return ring.movingKey(newOwner, oldOwner);
    }

    @BeforeEach
    void reachTheLastPhase() {
        nodes.bucket(key.bucket(), ConflictPolicy.STRONG);
        ring.setPhaseOfAll(Phase.PREPARED, /* transferring= */ true);
        nodes.pass(500);
        for (Phase phase : List.of(Phase.RECEIVED, Phase.LOCKED, Phase.READY)) {
            nodes.ids.forEach(id -> ring.setPhase(id, phase, /* transferring= */ true, ring.gainedPartitions(id)));
        }
    }

    /** Ends the change at these nodes, with some time after each. */
    private void end(NodeId... inOrder) {
        for (NodeId node : inOrder) {
            nodes.setTopology(
                    node, Topologies.of(ring.nextEpoch(node), ring.target(), null, null, false, new BitSet()));
            nodes.pass(60);
        }
    }

    private long put(NodeId at, int timeoutMillis) {
        return nodes.send(at, with(nodes.command(key, CausalContext.EMPTY, "v"), options(0, 0, false, timeoutMillis)));
    }

    private void assertWritten(long request) {
        nodes.pass(200);
        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertThat(texts(nodes.held(newOwner, key))).containsExactly("v");
    }

    @Test
    void a_write_that_the_old_owner_refuses_waits_until_the_asked_node_knows_the_new_one() {
        end(oldOwner, newOwner);
        long request = put(asked, 2_000);
        end(asked);

        assertWritten(request);
    }

    @Test
    void a_write_waits_as_well_if_the_old_owner_has_stopped_after_the_change() {
        end(oldOwner, newOwner);
        nodes.down(oldOwner);
        long request = put(asked, 2_000);
        end(asked);

        assertWritten(request);
    }

    @Test
    void a_write_is_repeated_until_the_new_owner_has_ended_the_change() {
        end(oldOwner, asked);
        long request = put(asked, 2_000);
        end(newOwner);

        assertWritten(request);
    }

    @Test
    void the_new_owner_proposes_its_own_clients_write_once_it_may() {
        end(oldOwner);
        long request = put(newOwner, 2_000);
        end(newOwner);

        assertWritten(request);
    }

    @Test
    void a_write_that_is_paused_beyond_its_deadline_is_not_sent_after_a_new_view() {
        end(oldOwner, newOwner);
        long request = put(asked, 400);
        nodes.pause(500);
        end(asked);

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Failed.class);
    }

    @Test
    void a_paused_write_blames_no_replica() {
        end(oldOwner);
        put(asked, 2_000);

        assertThat(nodes.planes.get(asked).waits().of(key)).isEqualTo(Wait.OTHER);
    }

    @Test
    void a_read_outlasts_both_refusals() {
        nodes.put(asked, key, CausalContext.EMPTY, "v");
        end(oldOwner);
        long request = nodes.send(asked, new GetCommand(key, options(0, 0, false, 2_000)));
        end(asked, newOwner);
        nodes.pass(200);

        assertThat(nodes.gets.get(request))
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(texts(read.versions())).containsExactly("v"));
    }

    @Test
    void a_write_fails_for_certain_before_its_deadline_if_the_change_does_not_end() {
        end(oldOwner);
        long request = put(asked, 400);
        nodes.pass(300);

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Failed.class);
    }
}
