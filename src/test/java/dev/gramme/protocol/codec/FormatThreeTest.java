package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 3, as far as they differ from format 2. Any change needs a later format. */
class FormatThreeTest {
    @Test
    void answers_of_an_incomplete_owner() {
        assertBytes(
                "03 06 07 05 00 00" + HexFormat.of().formatHex(empty()),
                new Message.ReplicaGetReply(7, ReplicaStatus.INCOMPLETE, false, false, VersionSet.EMPTY));
        assertBytes("03 04 07 05", new Message.ReplicaPutReply(7, ReplicaStatus.INCOMPLETE));
        assertBytes("03 0c 07 05 00 00", new Message.StatesPage(7, ReplicaStatus.INCOMPLETE, List.of(), false));
        assertBytes("03 14 07 05 00 00", new TreeReply.TreeHashes(7, ReplicaStatus.INCOMPLETE, false, List.of()));
    }

    private static byte[] empty() {
        ByteWriter out = new ByteWriter(16);
        StateCodec.write(out, VersionSet.EMPTY);
        return out.toBytes().array();
    }

    private static void assertBytes(String expected, Message message) {
        byte[] encoded = MessageCodec.encode(message).array();
        byte[] bytes = HexFormat.of().parseHex(expected.replace(" ", ""));
        assertArrayEquals(bytes, encoded, HexFormat.of().formatHex(encoded));
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
