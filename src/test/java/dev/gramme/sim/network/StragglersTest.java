package dev.gramme.sim.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StragglersTest {
    private static final long END_NANOS = 10 * Timeline.SECOND;
    private static final Message MESSAGE = new IntactReply(1, ReplicaStatus.OK);

    private static Stragglers ofSeed(long seed) {
        return new Stragglers(new Randomness(seed), END_NANOS);
    }

    @Test
    void the_only_message_of_its_type_is_held_in_many_seeds() {
        assertThat(LongStream.range(0, 100).filter(seed -> ofSeed(seed).holdNanos(MESSAGE, 0) > 0))
                .hasSizeBetween(10, 30);
    }

    @Test
    void few_messages_of_a_common_type_are_held_and_none_beyond_the_end() {
        for (long seed = 0; seed < 20; seed++) {
            Stragglers stragglers = ofSeed(seed);

            List<Long> releases = LongStream.iterate(0, now -> now < END_NANOS, now -> now + Timeline.MILLI)
                    .flatMap(now -> LongStream.of(now + stragglers.holdNanos(MESSAGE, now))
                            .filter(release -> release > now))
                    .boxed()
                    .toList();

            assertThat(releases).hasSizeLessThan(30).allMatch(release -> release <= END_NANOS);
        }
    }
}
