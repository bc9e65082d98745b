package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A network partition separates all three owners of a key, which hold a value, from the other two nodes. */
class DeletesInNetworkPartitionTest {
    private final MiniCluster five = new MiniCluster(5, 3);

    private NodeId cutOff(Key key) {
        List<NodeId> owners = five.owners(key);
        five.put(owners.get(0), key, CausalContext.EMPTY, "v");
        five.lost = flight -> owners.contains(flight.from()) != owners.contains(flight.to());
        owners.forEach(owner -> five.publish(owner, Liveness.DOWN));
        return five.nonOwner(key);
    }

    @Test
    void a_sloppy_read_finds_nothing_and_a_strict_one_is_unavailable() {
        Key key = Key.of("b", "k");
        NodeId at = cutOff(key);
        assertEquals(List.of(), texts(five.get(at, key).visible()));
        GetOutcome.Failed strict =
                assertInstanceOf(GetOutcome.Failed.class, five.get(at, key, options(0, 0, true, 100)));
        assertEquals(Failure.UNAVAILABLE, strict.failure());
    }

    @Test
    void with_last_write_wins_a_delete_without_a_context_deletes_values_it_could_not_see() {
        five.bucket("last", ConflictPolicy.LAST_WRITE_WINS);
        Key key = Key.of("last", "k");
        NodeId at = cutOff(key);
        five.pass(100);
        PutCommand delete = new PutCommand(key, CausalContext.EMPTY, 0, Content.delete(), RequestOptions.DEFAULT);
        assertInstanceOf(PutOutcome.Written.class, five.put(at, delete));
        five.heal();
        five.pass(5_000);
        for (NodeId owner : five.owners(key)) {
            assertEquals(List.of(), texts(five.held(owner, key)), owner.name());
        }
    }
}
