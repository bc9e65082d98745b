package dev.gramme.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The index sorts keys by bucket and then by the bytes of their names. */
class IndexKeysTest {
    private final Random random = new Random(8);

    private Key key() {
        byte[] name = new byte[random.nextInt(4)];
        for (int i = 0; i < name.length; i++) {
            name[i] = (byte) (random.nextInt(5) - 2);
        }
        return new Key(new String[] {"b", "b-", "b0", "ba"}[random.nextInt(4)], Bytes.of(name));
    }

    private static byte[] encoded(Key key) {
        return IndexKeys.ofRowKey(StateKeys.of(key));
    }

    @Test
    void entries_lie_in_the_order_of_bucket_and_name() {
        for (int i = 0; i < 20_000; i++) {
            Key one = key();
            Key other = key();
            int order = one.bucket().compareTo(other.bucket());
            order = order != 0 ? order : one.name().compareTo(other.name());
            assertThat(Integer.signum(Arrays.compareUnsigned(encoded(one), encoded(other))))
                    .as("%s and %s", Arrays.toString(encoded(one)), Arrays.toString(encoded(other)))
                    .isEqualTo(Integer.signum(order));
            assertThat(IndexKeys.name(encoded(one))).isEqualTo(one.fullName());
        }
    }

    @Test
    void what_follows_a_key_is_behind_everything_that_could_lie_beneath_it() {
        for (int i = 0; i < 20_000; i++) {
            Key one = key();
            Key other = key();
            Bytes next =
                    KeyRange.all(one.bucket()).behind(one.fullName()).from().key();
            byte[] after = IndexKeys.prefix(one.bucket(), next);
            byte[] beneath = Arrays.copyOf(encoded(one), encoded(one).length + 2);
            beneath[beneath.length - 2] = (byte) 0xFF;
            assertThat(Arrays.compareUnsigned(beneath, after)).isNegative();
            boolean follows = Arrays.compareUnsigned(encoded(one), encoded(other)) < 0;
            assertThat(Arrays.compareUnsigned(after, encoded(other)) < 0).isEqualTo(follows);
            assertThat(Arrays.compareUnsigned(beneath, encoded(other)) < 0).isEqualTo(follows);
        }
    }
}
