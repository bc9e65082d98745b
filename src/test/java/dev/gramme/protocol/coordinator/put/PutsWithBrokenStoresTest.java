package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Writes succeed although some owners can't read their store of the partition. */
class PutsWithBrokenStoresTest {
    private static final Key KEY = Key.of("b", "k");

    private static PutOutcome.Written written(MiniCluster cluster, NodeId at, PutCommand command) {
        return assertInstanceOf(PutOutcome.Written.class, cluster.put(at, command));
    }

    @Test
    void a_put_at_an_owner_whose_store_is_broken_is_coordinated_by_another_owner() {
        for (int broken = 0; broken < 3; broken++) {
            MiniCluster three = new MiniCluster(3, 3);
            NodeId asked = three.owners(KEY).get(broken);
            three.disks.get(asked).broken = true;
            PutOutcome.Written written = written(three, asked, three.command(KEY, CausalContext.EMPTY, "v"));
            assertNotEquals(asked, written.coordinator());
            assertEquals(List.of("v"), texts(three.get(asked, KEY).versions()));
        }
    }

    @Test
    void a_put_forwarded_to_an_owner_with_a_broken_store_goes_to_the_next() {
        MiniCluster five = new MiniCluster(5, 3);
        NodeId broken = five.owners(KEY).get(0);
        five.disks.get(broken).broken = true;
        PutCommand preferring = with(
                five.command(KEY, CausalContext.EMPTY, "v"),
                RequestOptions.DEFAULT.withTimeoutMillis(1_000).withPreferred(broken));
        assertNotEquals(broken, written(five, five.nonOwner(KEY), preferring).coordinator());
    }

    @Test
    void fallbacks_take_the_put_when_the_stores_of_all_owners_are_broken() {
        MiniCluster five = new MiniCluster(5, 3);
        five.owners(KEY).forEach(owner -> five.disks.get(owner).broken = true);
        for (NodeId asked : five.ids) {
            written(five, asked, five.command(KEY, CausalContext.EMPTY, "v"));
        }
    }

    @Test
    void a_strict_put_succeeds_while_w_owners_can_read_their_stores() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId broken = three.owners(KEY).get(0);
        three.disks.get(broken).broken = true;
        for (NodeId asked : three.ids) {
            written(three, asked, with(three.command(KEY, CausalContext.EMPTY, "v"), options(0, 2, true, 1_000)));
        }
    }

    @Test
    void an_owner_gets_the_write_once_its_store_works_again() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId broken = three.owners(KEY).get(0);
        three.disks.get(broken).broken = true;
        written(three, broken, three.command(KEY, CausalContext.EMPTY, "v"));
        three.disks.get(broken).broken = false;
        three.pass(30_000);
        assertEquals(List.of("v"), texts(three.held(broken, KEY)));
        assertEquals(0, three.hints());
    }
}
