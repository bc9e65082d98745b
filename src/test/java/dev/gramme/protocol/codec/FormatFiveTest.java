package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.Message;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 5, as far as they differ from format 4. Any change needs a later format. */
class FormatFiveTest {
    private static final PutCommand DELETE = new PutCommand(
            Key.of("b", "k"),
            CausalContext.EMPTY,
            9,
            Content.delete(),
            RequestOptions.STRICT.withW(2).withTimeoutMillis(100));

    /** All fields but the fence and the boot id. */
    private static final String PUT_BYTES = "05 01 07 0162 016b 00 0000000000000009 01 00 00 00 00 00 02 01 64 00 00";

    @Test
    void a_put_for_one_boot_of_its_receiver() {
        assertBytes(
                PUT_BYTES + "ac02 0102030405060708",
                new Message.CoordinatePut(7, DELETE, PurgeFence.of(300), 0x0102030405060708L));
        assertBytes(PUT_BYTES + "00 ffffffffffffffff", new Message.CoordinatePut(7, DELETE, PurgeFence.NONE, -1));
    }

    @Test
    void a_put_for_any_boot_keeps_the_older_format() {
        assertEquals(4, MessageCodec.formatOf(new Message.CoordinatePut(7, DELETE, PurgeFence.of(300), 0)));
        assertEquals(1, MessageCodec.formatOf(new Message.CoordinatePut(7, DELETE, PurgeFence.NONE, 0)));
    }

    private static void assertBytes(String hex, Message message) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(message).array(), message.toString());
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
