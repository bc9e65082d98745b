package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacedWritesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Shard SHARD = new Shard("b", 5, 0);

    private final MiniCluster nodes = new MiniCluster(1, 1);
    private final NodeId self = nodes.ids.getFirst();

    @BeforeEach
    void beginHistory() {
        nodes.bucket(BucketProperties.builder("b").policy(ConflictPolicy.STRONG).stream(
                        new ChangeStream(true, 1, SHARD.stream()))
                .time(5)
                .build());
        nodes.lost = flight -> flight.message() instanceof ShardMessage;
    }

    @ParameterizedTest
    @CsvSource({"0, 1000, first", "2, 1000, second", "0, 0, second"})
    void a_write_without_a_permit_waits_for_the_publisher_and_is_otherwise_refused(
            int published, int millis, String value) {

        nodes.deliver(self, self, new ShardMessage.Pace(SHARD, 0, 1_000));
        put("first");
        long request = put("second");
        assertThat(nodes.puts).hasSize(1);

        nodes.deliver(self, self, new ShardMessage.Pace(SHARD, published, millis));
        nodes.pass(1_200);
        assertThat(MiniCluster.texts(nodes.held(self, KEY))).containsExactly(value);
        assertThat(nodes.puts.get(request).equals(PutOutcome.HISTORY_BEHIND)).isEqualTo(value.equals("first"));
    }

    @ParameterizedTest
    @CsvSource({"512, 1", "32, 524288"})
    void a_full_queue_refuses_at_once_and_has_room_again_when_its_writes_have_left(int room, int valueBytes) {
        nodes.deliver(self, self, new ShardMessage.Pace(SHARD, 0, 5_000));
        put("first");
        String value = "v".repeat(valueBytes);
        IntStream.range(0, room).forEach(i -> put(value));
        assertThat(nodes.puts).hasSize(1);
        assertThat(nodes.puts.get(put("excess"))).isEqualTo(PutOutcome.HISTORY_BEHIND);

        nodes.pass(1_200);
        assertThat(nodes.puts.get(put("waits"))).isNull();
        assertThat(MiniCluster.texts(nodes.held(self, KEY))).containsExactly("first");
    }

    @Test
    void a_pace_holds_back_neither_other_buckets_nor_other_streams() {
        nodes.bucket("other", ConflictPolicy.STRONG);
        nodes.deliver(self, self, new ShardMessage.Pace(new Shard("b", 4, 0), 0, 1_000));
        put("first");
        put("second");
        nodes.deliver(self, self, new ShardMessage.Pace(SHARD, 0, 1_000));
        put("third");
        nodes.send(self, nodes.command(Key.of("other", "k"), CausalContext.EMPTY, "v"));

        assertThat(nodes.puts.values()).hasSize(4).hasOnlyElementsOfType(PutOutcome.Written.class);
    }

    private long put(String value) {
        return nodes.send(self, nodes.command(KEY, CausalContext.EMPTY, value).withTimeoutMillis(1_000));
    }
}
