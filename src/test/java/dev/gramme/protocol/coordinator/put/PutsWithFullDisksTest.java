package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Too few disks have room for a put. The refusal says so, instead of blaming nodes that are down. */
class PutsWithFullDisksTest {
    private static final Key KEY = Key.of("b", "k");

    @Test
    void a_single_node_with_a_full_disk_refuses_writes_and_answers_reads() {
        MiniCluster one = new MiniCluster(1, 1);
        NodeId self = one.ids.get(0);
        one.put(self, KEY, CausalContext.EMPTY, "v");
        fill(one, self);
        assertEquals(Failure.STORAGE_FULL, failure(one, self, one.command(KEY, CausalContext.EMPTY, "w")));
        assertEquals(List.of("v"), texts(one.get(self, KEY).versions()));
    }

    @Test
    void a_node_whose_view_still_has_its_disk_as_full_does_not_call_itself_unreachable() {
        MiniCluster one = new MiniCluster(1, 1);
        NodeId self = one.ids.get(0);
        one.publish(self, new Liveness(Liveness.State.UP, false));
        assertEquals(Failure.STORAGE_FULL, failure(one, self, one.command(KEY, CausalContext.EMPTY, "v")));
    }

    @Test
    void every_node_reports_full_disks_when_too_few_have_room() {
        MiniCluster three = new MiniCluster(3, 3);
        fill(three, three.ids.get(0));
        fill(three, three.ids.get(1));
        for (NodeId node : three.ids) {
            assertEquals(Failure.STORAGE_FULL, failure(three, node, three.command(KEY, CausalContext.EMPTY, "v")));
        }
        assertEquals(0, three.hints());
    }

    @Test
    void a_put_is_unavailable_if_room_on_the_full_disks_would_not_be_enough() {
        MiniCluster three = new MiniCluster(3, 3);
        fill(three, three.ids.get(0));
        three.down(three.ids.get(1));
        NodeId asked = three.ids.get(2);
        PutCommand all = with(three.command(KEY, CausalContext.EMPTY, "v"), options(0, 3, false, 1_000));
        assertEquals(Failure.UNAVAILABLE, failure(three, asked, all));
        assertEquals(Failure.STORAGE_FULL, failure(three, asked, three.command(KEY, CausalContext.EMPTY, "v")));
    }

    @Test
    void a_strict_put_counts_the_owners_disks_only() {
        MiniCluster five = new MiniCluster(5, 3);
        NodeId owner = five.owners(KEY).get(0);
        five.ids.stream().filter(node -> !five.owners(KEY).contains(node)).forEach(node -> fill(five, node));
        five.down(five.owners(KEY).get(1));
        five.down(five.owners(KEY).get(2));
        PutCommand strict = with(five.command(KEY, CausalContext.EMPTY, "v"), options(0, 2, true, 1_000));
        assertEquals(Failure.UNAVAILABLE, failure(five, owner, strict));
        assertEquals(Failure.STORAGE_FULL, failure(five, owner, five.command(KEY, CausalContext.EMPTY, "v")));
    }

    private static void fill(MiniCluster cluster, NodeId node) {
        cluster.disks.get(node).writable = false;
        cluster.publish(node, new Liveness(Liveness.State.UP, false));
    }

    private static Failure failure(MiniCluster cluster, NodeId at, PutCommand command) {
        return assertInstanceOf(PutOutcome.Failed.class, cluster.put(at, command))
                .failure();
    }
}
