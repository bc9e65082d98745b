package dev.gramme.protocol.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a background delete in five data planes, while hints have the only copies of a value. */
class HintedValuesTest {
    private static final Key CART = Key.of("carts", "ann");

    private final MiniCluster cluster = new MiniCluster(5, 3);
    private final List<NodeId> owners = cluster.owners(CART);
    private final List<NodeId> fallbacks =
            cluster.ids.stream().filter(id -> !owners.contains(id)).toList();
    private final MiniClusterClient client = new MiniClusterClient(cluster, owners.getFirst());
    private final BackgroundDeletes deletes = client.deletes;

    @BeforeEach
    void two_fallbacks_have_a_value_that_they_do_not_deliver() {
        owners.forEach(cluster::down);
        cluster.put(fallbacks.getFirst(), CART, CausalContext.EMPTY, "milk");
        cluster.heal();
        cluster.lost = flight -> flight.message() instanceof Message.ReplicaPut put
                && put.key().equals(CART)
                && fallbacks.contains(flight.from());
        cluster.sleep(2_000);
        assertThat(cluster.held(owners.getFirst(), CART).isEmpty()).isTrue();
    }

    private void assertThatHintsBringNothing() {
        assertThat(deletes.running()).isEmpty();
        cluster.lost = flight -> false;
        cluster.sleep(15_000);
        assertThat(cluster.hints()).isZero();
        assertThat(cluster.get(owners.getFirst(), CART).visible().values()).isEmpty();
    }

    @Test
    void a_value_that_only_hints_have_is_deleted() {
        deletes.begin("id", KeyRange.all("carts"), answer -> {});
        client.pass(8_000);

        assertThatHintsBringNothing();
    }

    @Test
    void a_reply_lists_its_hints_in_the_order_that_its_encoding_needs() {
        owners.forEach(cluster::down);
        Stream.iterate(0, number -> number + 1)
                .map(number -> Key.of("carts", "k" + number))
                .filter(key -> cluster.ring.partitionOf(key) == cluster.ring.partitionOf(CART))
                .limit(8)
                .forEach(key -> cluster.put(fallbacks.getFirst(), key, CausalContext.EMPTY, "milk"));
        List<Key> listed = new ArrayList<>();
        cluster.lost = flight -> {
            if (flight.message() instanceof ListReply.Hinted reply) {
                reply.hints().forEach(hint -> listed.add(hint.key()));
            }
            return false;
        };

        cluster.send(
                fallbacks.getFirst(),
                new ListCommand.Hinted(cluster.ring.partitionOf(CART), KeyRange.all("carts"), null));
        cluster.sleep(20);

        assertThat(listed).hasSize(9).isSorted();
    }

    @Test
    void a_delete_is_not_done_while_both_fallbacks_are_silent() {
        Predicate<MiniCluster.Flight> deliveries = cluster.lost;
        cluster.lost = deliveries.or(
                flight -> flight.message() instanceof ListReply.Hinted && fallbacks.contains(flight.from()));
        deletes.begin("id", KeyRange.all("carts"), answer -> {});
        client.pass(40_000);
        assertThat(deletes.running())
                .singleElement()
                .extracting(BackgroundDelete::problem)
                .asString()
                .contains("did not answer");

        cluster.lost = deliveries;
        client.pass(8_000);

        assertThatHintsBringNothing();
    }
}
