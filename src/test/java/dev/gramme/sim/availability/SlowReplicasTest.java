package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.SimNetwork;
import org.junit.jupiter.api.Test;

class SlowReplicasTest {
    private static final NodeId COORDINATOR = new NodeId("n1");
    private static final NodeId REPLICA = new NodeId("n2");

    private final SlowReplicas slow = new SlowReplicas();

    @Test
    void a_late_answer_counts_from_its_arrival_until_it_is_old() {
        writeFourTimes();
        reply(300);
        assertFalse(hasAnsweredLate(0, 299));
        assertTrue(hasAnsweredLate(0, 300));
        assertFalse(hasAnsweredLate(11_000, 12_000));
    }

    @Test
    void neither_a_timely_answer_nor_silence_lengthens_the_timeout() {
        writeFourTimes();
        reply(50);
        assertFalse(hasAnsweredLate(0, 5_000));
    }

    @Test
    void four_overdue_writes_are_a_backlog_but_three_are_not() {
        writeFourTimes();
        reply(SimNetwork.Observer.LOST);
        assertFalse(slow.hadBacklog(COORDINATOR, REPLICA, 0, 399 * Timeline.MILLI));
        assertTrue(slow.hadBacklog(COORDINATOR, REPLICA, 0, 400 * Timeline.MILLI));
        reply(50);
        assertFalse(slow.hadBacklog(COORDINATOR, REPLICA, 0, 400 * Timeline.MILLI));
    }

    @Test
    void a_long_wait_excuses_a_put_only_if_it_leaves_too_little_time_for_the_fallback() {
        assertTrue(withOneSilentOwner(3_000)
                .putEndsWithin(5_000, /* isForwarded= */ false, 0, /* needsLastResorts= */ true, 0));
        assertFalse(withOneSilentOwner(3_000)
                .putEndsWithin(5_000, /* isForwarded= */ false, 0, /* needsLastResorts= */ true, 2_800));
    }

    @Test
    void a_wait_beyond_three_quarters_of_the_time_is_not_excused() {
        assertTrue(withOneSilentOwner(500)
                .putEndsWithin(5_000, /* isForwarded= */ false, 0, /* needsLastResorts= */ true, 4_900));
    }

    private static WorstCase withOneSilentOwner(long delayMillis) {
        return new WorstCase(10, 0, delayMillis, 1, 0, 0);
    }

    private void writeFourTimes() {
        for (long id = 1; id <= 4; id++) {
            Message put = new Message.ReplicaPut(
                    id, Key.of("carts", "one"), VersionSet.EMPTY, /* hintFor= */ null, PurgeFence.NONE, 0);
            slow.sent(COORDINATOR, REPLICA, put, 0, 0);
        }
    }

    private void reply(long lateMillis) {
        slow.sent(REPLICA, COORDINATOR, new Message.ReplicaPutReply(1, ReplicaStatus.OK), lateMillis, 0);
    }

    private boolean hasAnsweredLate(long beganMillis, long nowMillis) {
        return slow.hasAnsweredLate(COORDINATOR, REPLICA, 0, beganMillis * Timeline.MILLI, nowMillis * Timeline.MILLI);
    }
}
