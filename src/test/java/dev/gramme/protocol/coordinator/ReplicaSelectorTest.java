package dev.gramme.protocol.coordinator;

import static dev.gramme.protocol.coordinator.FiveNodes.OTHERS;
import static dev.gramme.protocol.coordinator.FiveNodes.OWNERS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.ClusterState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaSelectorTest {
    private static final NodeId FIRST = OWNERS.get(0);
    private static final NodeId SECOND = OWNERS.get(1);
    private static final NodeId THIRD = OWNERS.get(2);

    private final PeerLatency latency = new PeerLatency(10);

    private static List<NodeId> coordinators(@Nullable NodeId preferred, boolean strict, NodeId self) {
        PutCommand command = new PutCommand(
                new Key("b", Bytes.utf8("k")),
                CausalContext.EMPTY,
                0,
                Content.value(Bytes.utf8("v"), "text/plain"),
                RequestOptions.DEFAULT
                        .withQuorum(strict ? Quorum.STRICT : Quorum.SLOPPY)
                        .withTimeoutMillis(1_000)
                        .withPreferred(preferred));
        CommandRequest request = new CommandRequest(new ReplyTarget.Client(1), command, FiveNodes.PARTITION, 2, 0);
        return ReplicaSelector.coordinators(request, FiveNodes.without(), self, node -> false);
    }

    private List<NodeId> replicas(boolean strict, NodeId self, ClusterState cluster) {
        return ReplicaSelector.replicas(cluster.forReads(FiveNodes.PARTITION), self, strict, latency);
    }

    @Test
    void the_owner_that_answered_the_read_first_coordinates_then_this_node_then_the_other_owner() {
        assertEquals(List.of(THIRD, SECOND, FIRST), coordinators(THIRD, true, SECOND));
        assertEquals(List.of(SECOND, FIRST, THIRD), coordinators(null, true, SECOND));
    }

    @Test
    void a_node_that_is_no_owner_coordinates_only_if_no_owner_can() {
        NodeId self = OTHERS.get(1);
        assertEquals(List.of(FIRST, SECOND, THIRD, self, OTHERS.get(0)), coordinators(null, false, self));
    }

    @Test
    void a_get_asks_this_node_first_and_then_the_fastest_owners() {
        latency.measured(FIRST, 3_000);
        latency.measured(THIRD, 1_000);
        assertEquals(List.of(SECOND, THIRD, FIRST), replicas(true, SECOND, FiveNodes.without()));
    }

    @Test
    void a_get_asks_fallbacks_after_all_owners_and_a_strict_one_never() {
        ClusterState cluster = FiveNodes.without(SECOND);
        assertEquals(List.of(FIRST, THIRD, OTHERS.get(0), OTHERS.get(1)), replicas(false, FIRST, cluster));
        assertEquals(List.of(FIRST, THIRD), replicas(true, FIRST, cluster));
    }
}
