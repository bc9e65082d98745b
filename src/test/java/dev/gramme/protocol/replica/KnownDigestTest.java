package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica confirms the coordinator's state by its digest only if a full read would give the same answer. */
class KnownDigestTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final NodeId coordinator = nodes.ids.get(0);
    private final NodeId replica = nodes.ids.get(1);
    private final NodeId third = nodes.ids.get(2);
    private long knownDigest;

    @BeforeEach
    void write() {
        nodes.put(coordinator, KEY, CausalContext.EMPTY, "old");
        knownDigest = StateDigest.of(nodes.held(replica, KEY));
    }

    @Test
    void an_equal_state_is_confirmed() {
        assertThat(ask().unchanged()).isTrue();
    }

    @Test
    void a_newer_state_is_sent() {
        nodes.put(third, KEY, nodes.held(third, KEY).context(), "new");

        assertThat(MiniCluster.texts(ask().state())).containsExactly("new");
    }

    @Test
    void a_hint_is_sent_although_the_owned_state_is_equal() {
        VersionSet old = nodes.held(replica, KEY);
        nodes.put(coordinator, KEY, old.context(), "new");
        // The replica took the hint before it became an owner.
        MemoryDisk disk = nodes.disks.get(replica);
        disk.apply(new Mutation.SetHint(nodes.ring.partitionOf(KEY), KEY, third, nodes.held(coordinator, KEY)));
        disk.owned.put(KEY, old);

        Message.ReplicaGetReply reply = ask();

        assertThat(reply.hinted()).isTrue();
        assertThat(MiniCluster.texts(reply.state())).containsExactly("new");
    }

    @Test
    void an_incomplete_partition_says_so_although_the_state_is_equal() {
        nodes.disks.get(replica).losses.markIncomplete(nodes.ring.partitionOf(KEY));

        assertThat(ask().status()).isNotEqualTo(ReplicaStatus.OK);
    }

    private Message.ReplicaGetReply ask() {
        List<Message> replies = new ArrayList<>();
        nodes.lost = flight -> flight.message() instanceof Message.ReplicaGetReply && replies.add(flight.message());
        nodes.deliver(coordinator, replica, new Message.ReplicaGet(2, KEY, knownDigest));
        return (Message.ReplicaGetReply) replies.getFirst();
    }
}
