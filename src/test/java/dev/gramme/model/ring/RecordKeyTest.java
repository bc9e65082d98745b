package dev.gramme.model.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of records: their place on the ring, and their encoded form. */
class RecordKeyTest {
    private final Random random = new Random(4);

    /** Bytes with zeros and high ones, where an encoding could go wrong. */
    private Bytes part() {
        byte[] bytes = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (random.nextInt(4) - 1);
        }
        return Bytes.of(bytes);
    }

    @Test
    void a_record_lies_in_the_partition_of_its_key_whatever_q_is() {
        for (int i = 0; i < 20_000; i++) {
            int partitions = i % 2 == 0 ? 1 + i % 7 : 1 + random.nextInt(Ring.MAX_PARTITIONS);
            Key key = Key.of("b", "key-" + i);
            Key record = Key.of("b", new FullName(key.name(), part()), partitions);
            assertEquals(key.token().partition(partitions), record.token().partition(partitions));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 256, 1_000, 65_535})
    void the_lowest_and_the_highest_hash_stay_in_the_partition(int partitions) {
        for (int i = 0; i < 1_000; i++) {
            Token key = new Token(i < 2 ? -i : random.nextLong(), 0);
            for (long hash : new long[] {0, -1}) {
                assertEquals(
                        key.partition(partitions),
                        new Token(hash, 0).inPartitionOf(key, partitions).partition(partitions));
            }
        }
    }

    @Test
    void the_records_of_one_key_spread_over_all_leaves() {
        int[] records = new int[MerkleTree.LEAVES];
        for (int i = 0; i < 40 * MerkleTree.LEAVES; i++) {
            Key record = Key.of("b", new FullName(Bytes.utf8("ann"), Bytes.utf8("order-" + i)), 256);
            records[MerkleTree.leafOf(record.token(), 256)]++;
        }
        assertThat(IntStream.of(records).boxed()).allMatch(inLeaf -> inLeaf > 10 && inLeaf < 80);
    }

    @Test
    void joined_names_keep_their_order_and_can_be_split() {
        for (int i = 0; i < 20_000; i++) {
            FullName one = new FullName(part(), i % 5 == 0 ? Bytes.EMPTY : part());
            FullName other = new FullName(part(), part());
            assertEquals(
                    Integer.signum(one.compareTo(other)),
                    Integer.signum(one.joined().compareTo(other.joined())));
            Key key = Key.of("b", one, 8);
            assertEquals(one, Key.decode(key.encodedBucket(), key.encodedName()).fullName());
        }
    }

    @Test
    void a_record_is_no_other_key_with_the_same_bytes() {
        Key record = Key.of("b", new FullName(Bytes.utf8("a"), Bytes.utf8("b")), 8);
        assertNotEquals(new Key("b", record.encodedName()), record);
    }

    @ParameterizedTest
    @CsvSource({"b/, a\0\1b", "b/0, a\0\1b", "b/08, a\0\1b", "b/65537, a\0\1b", "b/8, ab", "b/8, a\0\2b"})
    void bytes_that_no_record_has_are_refused(String bucket, String name) {
        assertThrows(IllegalArgumentException.class, () -> Key.decode(bucket, Bytes.utf8(name)));
    }

    /** Files hold these bytes, so they must never change. */
    @Test
    void the_token_of_a_record_is_fixed() {
        Key record = Key.of("orders", new FullName(Bytes.utf8("ann"), Bytes.utf8("2026-01")), 256);
        assertEquals("orders/256", record.encodedBucket());
        assertEquals("ann\0\0012026-01", record.encodedName().text());
        assertEquals(
                "a273017d02492d0d", HexFormat.of().toHexDigits(record.token().high()));
    }
}
