package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuspectedCoordinatorTest {
    private final MiniCluster nodes = new MiniCluster(4, 3);

    private void askCutOffNode(BiConsumer<NodeId, Key> request) {
        Key first = Key.of("b", "k");
        NodeId asked = nodes.nonOwner(first);
        NodeId suspect = nodes.owners(first).getFirst();
        nodes.silentlyDown(suspect);
        // Once an owner is known as slow, gets ask all owners before any fallback.
        for (int i = 0; i < 10; i++) {
            nodes.send(asked, nodes.command(first, CausalContext.EMPTY, "v"));
        }
        while (nodes.puts.size() < 10) {
            nodes.pass(5);
        }
        nodes.puts.clear();
        nodes.silentlyDown(nodes.owners(first).get(1));
        nodes.publish(nodes.owners(first).get(1), new Liveness(Liveness.State.SUSPECT, true));
        nodes.down(nodes.owners(first).get(2));
        nodes.publish(suspect, new Liveness(Liveness.State.SUSPECT, true));

        Stream.iterate(0, i -> i + 1)
                .map(i -> Key.of("b", "k" + i))
                .filter(key -> !nodes.owners(key).contains(asked))
                .limit(100)
                .forEach(key -> {
                    request.accept(asked, key);
                    nodes.pause(1);
                });
        nodes.pass(2_000);
    }

    @Test
    void puts_move_on_from_a_silent_suspect_when_the_hedging_budget_is_spent() {
        askCutOffNode((asked, key) -> nodes.send(
                asked,
                nodes.command(key, CausalContext.EMPTY, "v").withOptions(MiniCluster.options(0, 1, false, 1_500))));

        assertThat(nodes.puts.values())
                .hasSize(100)
                .filteredOn(outcome -> !(outcome instanceof PutOutcome.Written))
                .isEmpty();
    }

    @Test
    void a_suspected_fallback_coordinates_a_put_that_all_owners_refuse() {
        Key key = Key.of("b", "k");
        NodeId fallback = nodes.nonOwner(key);
        nodes.owners(key).forEach(owner -> nodes.disks.get(owner).broken = true);
        nodes.publish(fallback, new Liveness(Liveness.State.SUSPECT, true));

        PutOutcome outcome = nodes.put(
                nodes.owners(key).getFirst(),
                nodes.command(key, CausalContext.EMPTY, "v").withOptions(MiniCluster.options(0, 1, false, 1_500)));

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        PutOutcome.Written.class,
                        written -> assertThat(written.coordinator()).isEqualTo(fallback));
    }

    @Test
    void gets_move_on_from_a_silent_suspect_when_the_hedging_budget_is_spent() {
        askCutOffNode((asked, key) -> nodes.send(asked, new GetCommand(key, MiniCluster.options(1, 0, false, 1_500))));

        assertThat(nodes.gets.values()).hasSize(100).hasOnlyElementsOfType(GetOutcome.Read.class);
    }
}
