package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A batch has more records than the queues have room for. Once it is admitted, it must stay whole. */
class ForwardedBatchesTest {
    private static final int ROOM = 2;

    private final MiniCluster nodes = new MiniCluster(
            4, 4, 3, PlaneSettings.builder().requests(ROOM, ROOM).build());
    private final List<Key> records = Stream.of("a", "b", "c", "d")
            .map(sort -> Key.of("b", new FullName(Bytes.utf8("k"), Bytes.utf8(sort)), nodes.ring.partitions()))
            .toList();
    private final List<NodeId> owners = nodes.owners(records.getFirst());
    private final NodeId asked = nodes.nonOwner(records.getFirst());

    @Test
    void all_records_turn_to_the_same_next_coordinator() {
        nodes.refused = flight -> flight.to().equals(owners.getFirst());

        assertThat(coordinatorsOfBatch()).containsOnly(owners.get(1));
    }

    @Test
    void the_asked_node_coordinates_all_records_if_no_owner_answers() {
        owners.forEach(nodes::silentlyDown);

        assertThat(coordinatorsOfBatch()).containsOnly(asked);
    }

    private List<NodeId> coordinatorsOfBatch() {
        RequestOptions options = MiniCluster.options(0, 1, false, 10_000);
        nodes.sendTogether(
                asked,
                records.stream()
                        .map(key -> nodes.command(key, CausalContext.EMPTY, "v").withOptions(options))
                        .toList());
        nodes.pass(options.timeoutMillis() + 10);
        assertThat(nodes.puts.values()).hasSameSizeAs(records).hasOnlyElementsOfType(PutOutcome.Written.class);
        return nodes.puts.values().stream()
                .map(outcome -> ((PutOutcome.Written) outcome).coordinator())
                .toList();
    }
}
