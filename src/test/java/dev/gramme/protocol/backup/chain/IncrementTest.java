package dev.gramme.protocol.backup.chain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message.KeyState;
import dev.gramme.storage.Fixture;
import java.nio.LongBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncrementTest {
    private static final int PARTITIONS = 8;
    private static final Key CART = Key.of("carts", "ann");

    /** A key and its lock share a token, so the change of either has both fetched. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_key_that_changes_after_its_digest_was_read_has_one_state_in_the_chain(int changedFirst) {
        List<Key> keys = Stream.of(CART, CART.conditionLock()).sorted().toList();
        StateIndex chain = new StateIndex(LongBuffer::allocate);
        keys.forEach(key -> chain.add(StateIndex.Entry.of(version(key, 1), PARTITIONS)));
        Increment increment = new Increment(chain, PARTITIONS);

        keys.forEach(key -> increment.compare(List.of(version(key, key.equals(keys.get(changedFirst)) ? 2 : 1))));
        assertThat(increment.changedKeys())
                .singleElement()
                .matches(filter -> keys.stream().allMatch(filter::accepts));
        keys.forEach(key -> increment.offer(version(key, 2)));

        assertThat(increment.finish(new BitSet(), 0, piece -> {}).states()).isEqualTo(2);
    }

    private static KeyState version(Key key, int counter) {
        VersionSet state = Fixture.state(counter, key.bucket());
        return new KeyState(key, StateDigest.of(state), state);
    }
}
