package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 8, as far as they differ from format 7. Any change needs a later format. */
class FormatOfResolvingTest {
    private static Message.CataloguePage table(boolean latest) {
        return new Message.CataloguePage(List.of(BucketProperties.builder("b")
                .quorums(1, 2)
                .ttlSeconds(60)
                .resolvesToLatest(latest)
                .time(9)
                .build()));
    }

    @Test
    void a_bucket_that_resolves_to_the_latest_sibling() {
        byte[] bytes = HexFormat.of().parseHex("08 08 01 0162 00 01 02 3c 01 0000000000000009".replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(table(true)).array());
        assertEquals(table(true), MessageCodec.decode(Bytes.of(bytes)));
    }

    @Test
    void other_buckets_keep_the_older_format() {
        assertEquals(2, MessageCodec.formatOf(table(false)));
    }
}
