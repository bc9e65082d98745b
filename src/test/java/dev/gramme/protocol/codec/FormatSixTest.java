package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 6, as far as they differ from format 5. Any change needs a later format. */
class FormatSixTest {
    private static final Key KEY = Key.of("b", "k");

    @Test
    void a_read_and_a_write_of_a_strict_quorum_name_its_ring() {
        assertBytes("06 05 07 0162 016b 00000000000000ff ac02", new Message.ReplicaGet(7, KEY, 255, 300));
        String state =
                HexFormat.of().formatHex(StateCodec.encode(VersionSet.EMPTY).array());
        assertBytes(
                "06 03 07 0162 016b" + state + "00 09 ac02",
                new Message.ReplicaPut(7, KEY, VersionSet.EMPTY, null, PurgeFence.of(9), 300));
    }

    @Test
    void requests_of_sloppy_quorums_keep_the_older_format() {
        assertEquals(1, MessageCodec.formatOf(new Message.ReplicaGet(7, KEY, 255)));
        assertEquals(
                4, MessageCodec.formatOf(new Message.ReplicaPut(7, KEY, VersionSet.EMPTY, null, PurgeFence.of(9))));
    }

    private static void assertBytes(String hex, Message message) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(message).array(), message.toString());
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
