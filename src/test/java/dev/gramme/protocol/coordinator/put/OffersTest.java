package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The losing duplicate of a hedged command can be taken only before the client can have written anything newer. */
class OffersTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final NodeId owner = nodes.owners(KEY).getFirst();
    private final NodeId forwarder = nodes.nonOwner(KEY);
    private final List<Message> replies = new ArrayList<>();

    @Test
    void the_answer_to_the_client_waits_until_the_other_offer_has_ended() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.LAST_WRITE_WINS);
        nodes.put(forwarder, KEY, CausalContext.EMPTY, "usual");
        List<MiniCluster.Flight> offers = new ArrayList<>();
        nodes.lost = flight -> switch (flight.message()) {
            case Message.CoordinatePut put -> offers.add(flight) && offers.size() > 1;
            case Message.CoordinatePutReply reply -> replies.add(reply);
            default -> false;
        };
        long request = nodes.send(forwarder, put("hedged"));
        for (int tick = 0; tick < 20 && offers.size() < 2; tick++) {
            nodes.pass(DataPlane.TICK_MILLIS);
        }
        long openMillis = ((Message.CoordinatePut) offers.get(1).message()).offerEndMillis() - nodes.wallMillis();

        nodes.deliver(offers.getFirst().to(), forwarder, replies.getFirst());
        assertThat(openMillis).isPositive();
        assertThat(nodes.puts).doesNotContainKey(request);

        nodes.pass(openMillis + DataPlane.TICK_MILLIS);
        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void an_offer_that_has_ended_is_declined() {
        offer(put("late"), 0);

        assertThat(replies).singleElement().isInstanceOf(Message.Declined.class);
        assertThat(nodes.held(owner, KEY).values()).isEmpty();
    }

    @Test
    void a_newer_version_ends_an_offer_at_an_owner_whose_clock_is_behind() {
        nodes.send(owner, put("newer").withRequestTime(HybridLogicalClock.firstOf(nodes.wallMillis() + 50), 0));

        offer(put("late"), 20);

        assertThat(replies).singleElement().isInstanceOf(Message.Declined.class);
        assertThat(MiniCluster.texts(nodes.held(owner, KEY))).containsExactly("newer");
    }

    @ParameterizedTest
    @CsvSource({"10, false", "100, true"})
    void a_lock_is_not_proposed_if_its_offer_ends_during_the_prepare(int offerMillis, boolean isLocked) {
        nodes.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        nodes.diskMillis = 20;
        Action lock = new Action.Lock(Bytes.utf8("t"), new Dot(9, 1), false);

        offer(
                new PutCommand(KEY, CausalContext.EMPTY, 0, lock, RequestOptions.DEFAULT).withMode(Preconditions.NONE),
                offerMillis);
        nodes.pass(100);

        assertThat(Register.of(nodes.held(owner, KEY)).lock() != null).isEqualTo(isLocked);
    }

    private PutCommand put(String value) {
        return nodes.command(KEY, CausalContext.EMPTY, value);
    }

    private void offer(PutCommand command, int forMillis) {
        nodes.lost = flight -> flight.to().equals(forwarder) && replies.add(flight.message());
        nodes.deliver(
                forwarder,
                owner,
                new Message.CoordinatePut(1, command, PurgeFence.NONE, 0, nodes.wallMillis() + forMillis));
    }
}
