package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingKeysTest {

    @Test
    void a_notice_that_comes_while_its_key_is_being_read_waits_for_a_later_read() {
        WaitingKeys keys = new WaitingKeys();
        List<Boolean> answers = new ArrayList<>();
        Runnable announce = () -> keys.add(
                FiveNodes.OWNERS.getFirst(),
                new ShardMessage.Changed(1, StreamNode.SHARD, List.of(Key.of("b", "k"))),
                answers::add,
                () -> {},
                0);
        announce.run();
        WaitingKeys.Waiting taken = keys.take(
                        Page.MAX_ENTRIES, FiveNodes.without().view(), Long.MAX_VALUE)
                .getFirst();
        taken.lastNoticed = new Dot(7, 1);
        announce.run();
        keys.putBack(taken);
        assertThat(taken.lastNoticed).isNull();

        keys.failAll();
        assertThat(answers).containsExactly(false, false);
    }
}
