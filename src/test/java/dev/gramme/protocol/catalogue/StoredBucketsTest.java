package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bytes like these are on the disks of running clusters, so they must never change. */
class StoredBucketsTest {
    private static final BucketProperties PLAIN =
            BucketProperties.builder("a").quorums(1, 3).time(5).build();
    private static final BucketProperties TABLE = BucketProperties.builder("t")
            .policy(ConflictPolicy.STRONG)
            .quorums(2, 2)
            .ttlSeconds(60)
            .hasRecords(true)
            .indexes(new Indexes(List.of(new Index("i", List.of("/f"), 6, true)), true))
            .table(new TableDefinition("{}", false))
            .stream(new ChangeStream(true, 4, 7))
            .endedStreams(List.of(new EndedStream(new ChangeStream(false, 2, 3), 4, "")))
            .time(8)
            .times(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L))
            .build();

    @Test
    void plain_buckets_are_stored_in_the_first_format() {
        assertStoredAs(List.of(), "010800");
        assertStoredAs(List.of(PLAIN), "01080101610001030000000000000005");
    }

    @Test
    void all_buckets_are_stored_in_the_format_of_the_newest_property() {
        assertStoredAs(
                List.of(PLAIN, TABLE),
                "0f080201610001030000000000000000000501740302023cde0101016901022f6600000000000000"
                        + "0601027b7d0001040000000000000007010002000000000000000300000000000000040000000000"
                        + "00000008000000000000000100000000000000020000000000000003000000000000000400000000"
                        + "0000000500000000000000060000000000000007000000000000000800");
    }

    @ParameterizedTest
    @CsvSource({
        "ff0800, this version supports formats up to",
        "010900, not a list of buckets",
        "020800, which need format 1",
        "0e080001, do not end with a zero",
        "01080000, 1 bytes too many"
    })
    void other_bytes_are_refused(String hex, String reason) {
        assertThatThrownBy(() -> decode(hex))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(reason);
    }

    private static void assertStoredAs(List<BucketProperties> buckets, String hex) {
        assertThat(HexFormat.of().formatHex(StoredBuckets.encode(buckets).array()))
                .isEqualTo(hex);
        assertThat(decode(hex)).isEqualTo(buckets);
    }

    private static List<BucketProperties> decode(String hex) {
        return StoredBuckets.decode(Bytes.of(HexFormat.of().parseHex(hex)));
    }
}
