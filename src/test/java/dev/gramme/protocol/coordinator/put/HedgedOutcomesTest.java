package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first owner has written a hedged put, and the client's answer is held back while the second may take it. */
class HedgedOutcomesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final NodeId asked = nodes.nonOwner(KEY);
    private final List<MiniCluster.Flight> offers = new ArrayList<>();
    private final List<Message> replies = new ArrayList<>();

    /** Of the second owner. */
    enum Reaction {
        REFUSES,
        DECLINES,
        IS_UNREACHABLE,
        GOES_DOWN
    }

    @ParameterizedTest
    @EnumSource
    void the_loser_neither_changes_the_outcome_nor_causes_a_third_duplicate(Reaction reaction) {
        long request = hedge();
        nodes.deliver(offers.getFirst().to(), asked, replies.getFirst());
        assertThat(nodes.puts).doesNotContainKey(request);

        react(reaction, offers.get(1).to(), (Message.CoordinatePut)
                offers.get(1).message());
        nodes.sleep(1_000);

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertThat(offers).hasSize(2);
    }

    private long hedge() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.LAST_WRITE_WINS);
        nodes.send(asked, nodes.command(KEY, CausalContext.EMPTY, "usual"));
        nodes.lost = flight -> switch (flight.message()) {
            case Message.CoordinatePut put ->
                put.command().options().duplicate() != RequestOptions.Duplicate.REMINDER
                        && offers.add(flight)
                        && offers.size() > 1;
            case Message.CoordinatePutReply reply -> replies.add(reply);
            default -> false;
        };
        long request = nodes.send(asked, nodes.command(KEY, CausalContext.EMPTY, "hedged"));
        for (int tick = 0; tick < 20 && offers.size() < 2; tick++) {
            nodes.pass(DataPlane.TICK_MILLIS);
        }
        return request;
    }

    private void react(Reaction reaction, NodeId loser, Message.CoordinatePut offer) {
        switch (reaction) {
            case REFUSES ->
                nodes.deliver(
                        loser,
                        asked,
                        new Message.CoordinatePutReply(offer.id(), new PutOutcome.Failed(Failure.OVERLOADED, "")));
            case DECLINES -> nodes.deliver(loser, asked, new Message.Declined(offer.id(), false, false));
            case IS_UNREACHABLE -> nodes.handle(asked, new DataEvent.Undeliverable(loser, offer));
            case GOES_DOWN -> nodes.publish(loser, Liveness.DOWN);
        }
    }
}
