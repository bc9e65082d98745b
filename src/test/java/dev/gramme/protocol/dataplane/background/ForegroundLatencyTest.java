package dev.gramme.protocol.dataplane.background;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.RequestIds;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForegroundLatencyTest {
    private static final NodeId PEER = new NodeId("n2");

    private final List<Long> measured = new ArrayList<>();
    private final ForegroundLatency latency = new ForegroundLatency(new BackgroundAdmission() {
        @Override
        public BackgroundBudget of(BackgroundWork work) {
            throw new IllegalStateException("nothing here does background work");
        }

        @Override
        public void observe(LatencySignal what, long value, long nowNanos) {
            measured.add(value);
        }
    });

    private void receive(long id) {
        Message put = new Message.ReplicaPut(id, Key.of("b", "k"), VersionSet.EMPTY, null, PurgeFence.NONE);
        latency.eventBegins(new DataEvent.Received(PEER, put), 0, id);
    }

    @Test
    void writes_that_are_never_answered_do_not_end_the_measurement() {
        for (int id = 0; id < ForegroundLatency.MAX_WATCHED; id++) {
            receive(id);
        }
        long last = ForegroundLatency.MAX_WATCHED;
        receive(last);
        latency.eventEnds(
                List.of(new DataEffect.Send(PEER, new Message.ReplicaPutReply(last, ReplicaStatus.OK))), last + 7);
        assertEquals(List.of(7L), measured);
    }

    @Test
    void repairs_and_requests_for_internal_keys_are_not_taken_for_clients() {
        long repair = 1L << 44;
        assertEquals(RequestOrigin.BACKGROUND, RequestIds.originOf(repair));
        receive(repair);
        latency.eventBegins(
                new DataEvent.Get(1, new GetCommand(BackgroundDeletes.STATUSES, RequestOptions.DEFAULT)), 0, 0);

        latency.eventEnds(
                List.of(
                        new DataEffect.Send(PEER, new Message.ReplicaPutReply(repair, ReplicaStatus.OK)),
                        new DataEffect.Answer(1, GetOutcome.NO_MEMORY)),
                repair);

        assertEquals(List.of(), measured);
    }
}
