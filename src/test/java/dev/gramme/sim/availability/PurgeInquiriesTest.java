package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeReply.Knowledge;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeInquiriesTest {
    private static final NodeId RESTORED = new NodeId("n1");
    private static final NodeId FIRST = new NodeId("n2");
    private static final NodeId SECOND = new NodeId("n3");
    private static final NodeId ABSENT = new NodeId("n4");
    private static final int PARTITION = 3;
    private static final PurgeFence PURGE = PurgeFence.of(7);
    private static final PurgeRequest.Inquiry INQUIRY = new PurgeRequest.Inquiry(1, PARTITION, PURGE);

    private final PurgeInquiries inquiries = new PurgeInquiries();

    @Test
    void one_promise_leaves_a_node_waiting_only_while_an_owner_is_absent() {
        answer(FIRST, Knowledge.PROMISED);
        assertTrue(waits(PARTITION, PurgeFence.NONE, FIRST, ABSENT));
        assertFalse(waits(PARTITION, PurgeFence.NONE, FIRST, SECOND));
    }

    @Test
    void a_node_waits_neither_in_another_partition_nor_after_its_own_promise() {
        answer(FIRST, Knowledge.PROMISED);
        assertFalse(waits(PARTITION + 1, PurgeFence.NONE, FIRST, ABSENT));
        assertFalse(waits(PARTITION, PURGE, FIRST, ABSENT));
    }

    @Test
    void an_owner_that_has_carried_the_purge_out_or_missed_it_too_ends_the_wait() {
        for (Knowledge decisive : List.of(Knowledge.CARRIED_OUT, Knowledge.MISSED)) {
            answer(FIRST, decisive);
            assertFalse(waits(PARTITION, PurgeFence.NONE, FIRST, ABSENT));
        }
    }

    @Test
    void two_promises_end_the_wait() {
        answer(FIRST, Knowledge.PROMISED);
        answer(SECOND, Knowledge.PROMISED);
        assertFalse(waits(PARTITION, PurgeFence.NONE, FIRST, SECOND, ABSENT));
    }

    @Test
    void a_decisive_answer_leaves_a_node_waiting_until_it_stops_asking_an_absent_owner() {
        answer(FIRST, Knowledge.CARRIED_OUT);
        inquiries.sent(RESTORED, ABSENT, INQUIRY, 0);
        inquiries.sent(RESTORED, ABSENT, INQUIRY, 5 * Timeline.SECOND);
        assertTrue(awaitsSuspect(PARTITION, PurgeFence.NONE, 5 * Timeline.SECOND));
        assertFalse(awaitsSuspect(PARTITION, PurgeFence.NONE, 6 * Timeline.SECOND));
    }

    @Test
    void no_suspect_is_awaited_in_another_partition_or_after_the_promise() {
        inquiries.sent(RESTORED, ABSENT, INQUIRY, 0);
        assertFalse(awaitsSuspect(PARTITION + 1, PurgeFence.NONE, 0));
        assertFalse(awaitsSuspect(PARTITION, PURGE, 0));
    }

    @Test
    void an_owner_that_is_reachable_or_has_answered_is_not_awaited() {
        inquiries.sent(RESTORED, FIRST, INQUIRY, 0);
        answer(ABSENT, Knowledge.CARRIED_OUT);
        assertFalse(awaitsSuspect(PARTITION, PurgeFence.NONE, 0));
    }

    @Test
    void a_second_owner_that_has_missed_the_purge_ends_the_wait_for_a_suspect() {
        inquiries.sent(RESTORED, ABSENT, INQUIRY, 0);
        answer(FIRST, Knowledge.MISSED);
        assertFalse(awaitsSuspect(PARTITION, PurgeFence.NONE, 0));
    }

    private boolean awaitsSuspect(int partition, PurgeFence promised, long nowNanos) {
        return inquiries.awaitsSuspect(RESTORED, partition, promised, owner -> !owner.equals(ABSENT), nowNanos);
    }

    private void answer(NodeId owner, Knowledge knowledge) {
        inquiries.sent(RESTORED, owner, INQUIRY, 0);
        inquiries.sent(owner, RESTORED, new PurgeReply.PurgeStatus(INQUIRY.id(), knowledge), 0);
    }

    private boolean waits(int partition, PurgeFence promised, NodeId... otherOwners) {
        return inquiries.awaitsWitness(
                RESTORED, partition, promised, List.of(otherOwners), owner -> !owner.equals(ABSENT));
    }
}
