package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuspectedCoordinatorTest {
    private final MiniCluster nodes = new MiniCluster(4, 3);

    @Test
    void puts_move_on_from_a_silent_suspect_when_the_hedging_budget_is_spent() {
        Key first = Key.of("b", "k");
        NodeId asked = nodes.nonOwner(first);
        NodeId suspect = nodes.owners(first).getFirst();
        nodes.owners(first).stream().skip(1).forEach(nodes::down);
        nodes.silentlyDown(suspect);
        nodes.publish(suspect, new Liveness(Liveness.State.SUSPECT, true));

        Stream.iterate(0, i -> i + 1)
                .map(i -> Key.of("b", "k" + i))
                .filter(key -> !nodes.owners(key).contains(asked))
                .limit(100)
                .forEach(key -> {
                    nodes.send(
                            asked,
                            nodes.command(key, CausalContext.EMPTY, "v")
                                    .withOptions(MiniCluster.options(0, 1, false, 700)));
                    nodes.pass(10);
                });
        nodes.pass(1_000);

        assertThat(nodes.puts.values()).hasSize(100).hasOnlyElementsOfType(PutOutcome.Written.class);
    }
}
