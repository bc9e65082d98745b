package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredEventsTest {
    private final StreamNode node = new StreamNode(/* isHistory= */ false);

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void a_page_of_keys_and_its_copy_are_as_old_as_their_oldest_notice(long sinceMillis) {
        announce("ann", 9);
        announce("bob", sinceMillis);
        node.keys.pass(200);

        List<Long> times = new ArrayList<>();
        for (Key key : List.of(StreamNode.SHARD.head(), StreamNode.SHARD.page(1))) {
            node.keys.get(
                    new GetCommand(key, RequestOptions.DEFAULT),
                    (read, now) -> times.add(
                            new StoredEvents(((GetOutcome.Read) read).visible().latestValue()).oldestMillis()));
        }
        node.keys.pass(200);

        assertThat(times).containsExactly(sinceMillis, sinceMillis);
    }

    private void announce(String name, long sinceMillis) {
        node.streams.received(
                FiveNodes.OWNERS.getFirst(),
                new ShardMessage.Changed(1, StreamNode.SHARD, List.of(Key.of("b", name)), sinceMillis));
    }
}
