package dev.gramme.protocol.core.pending;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final int TIMEOUT_MILLIS = 400;

    private final PendingRequests requests = new PendingRequests();
    private final PendingRequests.Group group = requests.newGroup(1_000_000);
    private final List<String> heard = new ArrayList<>();
    private final List<Long> deadlinesMillis = new ArrayList<>();

    private final Requester requester = new Requester() {
        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            heard.add(reply.id() + " replied");
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            heard.add(id + " " + why);
        }
    };

    @Test
    void only_the_first_reply_of_the_node_that_was_asked_counts() {
        send(1, 0);
        requests.replied(new NodeId("other"), ok(1), at(1));
        assertThat(heard).isEmpty();

        requests.replied(PEER, ok(1), at(2));
        requests.replied(PEER, ok(1), at(3));
        requests.tick(at(10_000));
        assertThat(heard).containsExactly("1 replied");
        assertThat(requests.isBusy()).isFalse();
    }

    @Test
    void progress_restarts_the_timeout_of_its_request() {
        send(1, 0);
        send(2, 0);
        requests.replied(PEER, new Message.Progress(1), at(300));
        requests.tick(at(699));
        assertThat(heard).containsExactly("2 TIMED_OUT");

        requests.tick(at(700));
        requests.replied(PEER, ok(1), at(701));
        assertThat(heard).containsExactly("2 TIMED_OUT", "1 TIMED_OUT");
    }

    @Test
    void the_timeout_follows_the_bytes_in_flight_and_is_the_deadline_for_sending() {
        send(1, 500_000);
        send(2, 0);
        assertThat(deadlinesMillis).containsExactly(5_200L, 600L);

        requests.tick(at(5_199));
        assertThat(heard).containsExactly("2 TIMED_OUT");
    }

    @Test
    void a_request_that_expires_in_the_queue_has_timed_out() {
        send(1, 0);
        send(2, 0);
        requests.undeliverable(PEER, 1, at(399));
        requests.undeliverable(PEER, 2, at(400));
        assertThat(heard).containsExactly("1 UNDELIVERABLE", "2 TIMED_OUT");
    }

    @Test
    void a_full_group_blocks_no_other_and_has_room_again_when_it_is_cancelled() {
        send(1, 1_000_000);
        assertThat(group.hasRoom()).isFalse();
        assertThat(requests.newGroup(1).hasRoom()).isTrue();

        group.cancelAll();
        requests.replied(PEER, ok(1), at(1));
        assertThat(group.hasRoom()).isTrue();
        assertThat(heard).isEmpty();
    }

    private void send(long id, int valueBytes) {
        VersionSet state =
                Register.alone(new Version(new Dot(1, 1), 1, Content.value(Bytes.of(new byte[valueBytes]), "")));
        group.send(
                PEER,
                id,
                new Message.ReplicaPut(id, Key.of("b", "k"), state, null, PurgeFence.NONE),
                TIMEOUT_MILLIS,
                requester,
                at(0));
    }

    private static Message.KeyReply ok(long id) {
        return new Message.ReplicaPutReply(id, ReplicaStatus.OK);
    }

    private EventContext at(long millis) {
        return new EventContext(FiveNodes.without(), new Now(millis * 1_000_000, millis), new PartialEffects() {
            @Override
            public void send(NodeId to, Message message, long deadlineNanos) {
                deadlinesMillis.add(deadlineNanos / 1_000_000);
            }
        });
    }
}
