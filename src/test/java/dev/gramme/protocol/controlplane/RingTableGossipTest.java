package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.StagedChange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How often members send each other a changed ring table. A table lists thousands of owners, and members encode and
 * decode it while serving clients.
 */
class RingTableGossipTest {
    private static final int MEMBERS = 5;
    private static final long SETTLED_MILLIS = 10_000;

    private final ControlCluster cluster = new ControlCluster(MEMBERS, 5);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @Tag("slow")
    void a_changed_table_is_sent_to_each_of_five_members_about_once(long seed) {
        ControlCluster other = new ControlCluster(MEMBERS, seed);
        other.startAll();
        other.run(SETTLED_MILLIS);
        long before = tables(other);
        stageALeave(other);
        other.run(SETTLED_MILLIS);
        assertAllKnow(other);
        long sent = tables(other) - before;
        assertTrue(sent <= 2 * (MEMBERS - 1), "sent " + sent + " times");
    }

    @Test
    void a_member_that_the_sender_cannot_reach_gets_the_table_from_others() {
        cluster.startAll();
        cluster.run(SETTLED_MILLIS);
        cluster.cut(1, 4);
        stageALeave(cluster);
        cluster.run(SETTLED_MILLIS);
        assertAllKnow(cluster);
    }

    private static void stageALeave(ControlCluster cluster) {
        NodeId last = ControlCluster.node(MEMBERS);
        cluster.at(1)
                .handle(new ControlEvent.Administer(
                        1, new ClusterCommand.Stage(StagedChange.Kind.LEAVE, last, 0, null)));
    }

    private static void assertAllKnow(ControlCluster cluster) {
        for (ControlCluster.Process process : cluster.running()) {
            assertEquals(1, process.snapshot().ring().staged().size(), process.id + " knows what is staged");
        }
    }

    private static long tables(ControlCluster cluster) {
        return cluster.running().stream()
                .flatMap(process -> process.effects.stream())
                .filter(e -> e instanceof ControlEffect.Send(NodeId to, Message.Sync sync, long deadline)
                        && sync.ring() != null)
                .count();
    }
}
