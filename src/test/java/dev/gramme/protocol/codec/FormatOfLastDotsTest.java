package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Fixes the bytes of format 11, in which nodes tell each other their last dots. Any change needs a later format. */
class FormatOfLastDotsTest {
    static Stream<Arguments> messages() {
        CausalContext last = CausalContext.of(new Dot(7, 3)).withUpTo(new Dot(9, 200));
        return Stream.of(
                Arguments.of(new ListRequest.Dots(1, 2), "0b 22 01 02"),
                Arguments.of(
                        new ListReply.Dots(1, ReplicaStatus.OK, last),
                        "0b 23 01 00 02 0000000000000007 03 0000000000000009 c801"));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void the_bytes_of_each_message_stay_as_they_are(Message message, String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(message).array());
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
