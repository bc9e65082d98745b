package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A client retries a conditional write through a node that does not know the first attempt. The read before the write
 * finds the first attempt and stores it at W nodes, so the retry makes no second version.
 */
class RetriedConditionalWritesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId first = three.ids.get(0);
    private final NodeId second = three.ids.get(1);
    private final NodeId third = three.ids.get(2);

    @Test
    void a_retried_delete_that_one_node_had_is_stored_at_others_and_survives_the_loss_of_that_node() {
        PutOutcome.Written old = three.put(first, KEY, CausalContext.EMPTY, "old");
        three.lost = flight -> flight.from().equals(first);
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(first, delete(old.context())));
        again(second);
        three.lost = flight -> flight.from().equals(first) || flight.to().equals(first);
        assertEquals(List.of(), texts(three.get(second, KEY).versions()));
        assertEquals(List.of(), texts(three.get(third, KEY).versions()));
    }

    @Test
    void a_retried_write_that_was_deleted_meanwhile_stays_deleted_and_a_concurrent_write_is_kept() {
        PutCommand mine = with(three.command(KEY, CausalContext.EMPTY, "mine"), options(0, 2, false, 500));
        three.lost = flight -> flight.to().equals(third) || flight.from().equals(third);
        CausalContext seen = assertInstanceOf(PutOutcome.Written.class, three.put(first, mine))
                .context();
        assertInstanceOf(PutOutcome.Written.class, three.put(first, delete(seen)));
        GetOutcome.Read found = again(third);
        assertNotNull(found.versions().replaced().find(mine.action().idempotencyKey()));
        assertEquals(List.of(), texts(three.get(third, KEY).versions()));
        three.put(second, KEY, found.versions().context(), "theirs");
        three.pass(2_000);
        for (NodeId node : three.ids) {
            assertEquals(List.of("theirs"), texts(three.held(node, KEY)));
        }
    }

    @Test
    void a_retried_strict_write_is_stored_at_the_owners_and_makes_no_second_version() {
        MiniCluster four = new MiniCluster(4, 3);
        List<NodeId> owners = four.owners(KEY);
        NodeId outsider = four.nonOwner(KEY);
        PutCommand mine = with(four.command(KEY, CausalContext.EMPTY, "mine"), options(0, 2, true, 500));
        four.lost = flight -> flight.from().equals(owners.getLast());
        assertInstanceOf(PutOutcome.Indeterminate.class, four.put(owners.getLast(), mine));
        four.lost = flight -> flight.message() instanceof Message.ReplicaPut;
        GetOutcome.Read found =
                assertInstanceOf(GetOutcome.Read.class, four.get(outsider, KEY, options(3, 0, true, 500)));
        four.heal();
        Renewal again = Renewal.replicateOnly(KEY, found, mine.options());
        assertInstanceOf(PutOutcome.Written.class, four.renew(outsider, again));
        for (NodeId owner : owners) {
            assertEquals(1, four.held(owner, KEY).siblings().size());
        }
    }

    /** Retries at {@code asked}, without the help of read repair, which a client can't count on. */
    private GetOutcome.Read again(NodeId asked) {
        three.lost = flight -> flight.message() instanceof Message.ReplicaPut;
        GetOutcome.Read found =
                assertInstanceOf(GetOutcome.Read.class, three.get(asked, KEY, options(3, 0, false, 500)));
        three.heal();
        assertInstanceOf(PutOutcome.Written.class, three.renew(asked, KEY, found, TimeToLive.UNLIMITED));
        return found;
    }

    private static PutCommand delete(CausalContext seen) {
        Content tombstone = Content.delete().withIdempotencyKey(Bytes.utf8("the delete"));
        return new PutCommand(KEY, seen, 0, tombstone, options(0, 2, false, 500));
    }
}
