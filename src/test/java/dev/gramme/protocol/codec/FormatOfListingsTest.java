package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Fixes the bytes of format 10, which has the messages of listings. Any change needs a later format. */
class FormatOfListingsTest {
    static Stream<Arguments> messages() {
        Bytes a = Bytes.utf8("a");
        Bytes b = Bytes.utf8("b");
        KeyPage keys = new KeyPage(
                List.of(new KeyPage.ListedKey(FullName.of(a), true), new KeyPage.ListedKey(FullName.of(b), false)),
                FullName.of(b));
        BucketPage buckets = new BucketPage(List.of(new BucketPage.BucketSize("b", 3, 200)), true);
        return Stream.of(
                Arguments.of(
                        new ListRequest.Keys(1, 2, 3, new KeyRange("b", a, b), 4, false),
                        "0a 1e 01 02 03 0162 0161 0162 04"),
                Arguments.of(
                        new ListRequest.Keys(1, 2, 0, KeyRange.all("b"), 4, false), "0a 1e 01 02 00 0162 00 00 04"),
                Arguments.of(
                        new ListReply.Keys(1, ReplicaStatus.OK, keys, PurgeFence.NONE),
                        "0a 1f 01 00 02 0161 01 0162 00 01 0162"),
                Arguments.of(new ListRequest.Buckets(1, 2, "b"), "0a 20 01 02 0162"),
                Arguments.of(
                        new ListReply.Buckets(1, ReplicaStatus.INCOMPLETE, buckets), "0a 21 01 05 01 0162 03 c801 01"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void the_bytes_of_each_message_stay_as_they_are(Message message, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(message).array());
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }

    @Test
    void keys_in_another_order_are_malformed() {
        Bytes bytes = Bytes.of(HexFormat.of().parseHex("0a1f01000201620101610000"));
        MalformedException malformed = assertThrows(MalformedException.class, () -> MessageCodec.decode(bytes));
        assertTrue(malformed.getMessage().contains("out of order"), malformed.getMessage());
    }
}
