package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.SimNetwork;
import org.junit.jupiter.api.Test;

class ForwardBacklogsTest {
    private static final NodeId ASKED = new NodeId("n1");
    private static final NodeId OWNER = new NodeId("n2");

    private final ForwardBacklogs backlogs = new ForwardBacklogs();

    @Test
    void four_puts_are_a_backlog_from_their_timeout_to_their_deadline() {
        forwardFourPuts();
        assertFalse(hadBacklog(0, 399));
        assertTrue(hadBacklog(0, 400));
        assertFalse(hadBacklog(2_100, 3_000));
    }

    @Test
    void a_reply_ends_the_backlog_when_it_arrives() {
        forwardFourPuts();
        reply(600);
        assertTrue(hadBacklog(500, 1_000));
        assertFalse(hadBacklog(700, 1_000));
    }

    @Test
    void neither_a_lost_reply_nor_a_report_of_progress_ends_the_backlog() {
        forwardFourPuts();
        reply(SimNetwork.Observer.LOST);
        backlogs.sent(OWNER, ASKED, new Message.Progress(1), 0, 0);
        assertTrue(hadBacklog(700, 1_000));
    }

    private void forwardFourPuts() {
        Action change =
                Change.patch(Bytes.utf8("{\"increment\":{\"/visits\":1}}")).asPatch(Bytes.EMPTY);
        RequestOptions options = RequestOptions.DEFAULT.withTimeoutMillis(2_000);
        PutCommand put = new PutCommand(Key.of("carts", "one"), CausalContext.EMPTY, 0, change, options);
        for (long id = 1; id <= 4; id++) {
            backlogs.sent(ASKED, OWNER, new Message.CoordinatePut(id, put, PurgeFence.NONE, 0), 0, 0);
        }
    }

    private void reply(long lateMillis) {
        Message declined = new Message.Declined(1, /* isSlow= */ false, /* mayHaveActed= */ false);
        backlogs.sent(OWNER, ASKED, declined, lateMillis, 0);
    }

    private boolean hadBacklog(long sinceMillis, long nowMillis) {
        return backlogs.hadBacklog(ASKED, OWNER, sinceMillis * Timeline.MILLI, nowMillis * Timeline.MILLI);
    }
}
