package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeReply.Knowledge;
import dev.gramme.protocol.message.PurgeRequest;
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

    private void answer(NodeId owner, Knowledge knowledge) {
        inquiries.sent(RESTORED, owner, INQUIRY);
        inquiries.sent(owner, RESTORED, new PurgeReply.PurgeStatus(INQUIRY.id(), knowledge));
    }

    private boolean waits(int partition, PurgeFence promised, NodeId... otherOwners) {
        return inquiries.awaitsWitness(
                RESTORED, partition, promised, List.of(otherOwners), owner -> !owner.equals(ABSENT));
    }
}
