package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of the messages of anti-entropy, which came with format 2. Any change needs a later format. */
class FormatTwoTest {
    private static final Key KEY = Key.of("b", "k");
    private static final long RING = 0x0102030405060708L;
    private static final String RING_BYTES = "0102030405060708";

    @Test
    void nodes_of_a_tree_and_their_hashes() {
        assertBytes(
                "02 13 07 8001" + RING_BYTES + "00 01 00 00000000000000ff",
                new RepairRequest.TreeNodes(7, 128, RING, 0, List.of(0), 255, PurgeFence.NONE));
        assertBytes(
                "02 13 07 03" + RING_BYTES + "02 02 01 ff01 0000000000000000",
                new RepairRequest.TreeNodes(7, 3, RING, 2, List.of(1, 255), 0, PurgeFence.NONE));
        assertBytes("02 14 07 00 01 00", new TreeReply.TreeHashes(7, ReplicaStatus.OK, true, List.of()));
        assertBytes(
                "02 14 07 00 00 02 0000000000000001 ffffffffffffffff",
                new TreeReply.TreeHashes(7, ReplicaStatus.OK, false, List.of(1L, -1L)));
        assertBytes("02 14 07 04 00 00", new TreeReply.TreeHashes(7, ReplicaStatus.NOT_OWNER, false, List.of()));
    }

    @Test
    void keys_of_leaves_and_their_digests() {
        assertBytes(
                "02 15 07 03" + RING_BYTES + "02 05 ff1f 00 e807",
                new RepairRequest.LeafKeys(7, 3, RING, List.of(5, 4_095), null, 1_000));
        assertBytes(
                "02 15 07 03" + RING_BYTES + "01 05 01 0162 016b e807",
                new RepairRequest.LeafKeys(7, 3, RING, List.of(5), KEY, 1_000));
        Message.Leaf some = new Message.Leaf(List.of(new KeyDigest(KEY, 255)), false);
        assertBytes(
                "02 16 07 00 02 00 01 01 0162 016b 00000000000000ff 00",
                new TreeReply.LeafDigests(7, ReplicaStatus.OK, List.of(new Message.Leaf(List.of(), true), some)));
    }

    @Test
    void keys_to_repair() {
        assertBytes(
                "02 17 07 03" + RING_BYTES + "01 0162 016b", new RepairRequest.RepairStates(7, 3, RING, List.of(KEY)));
    }

    private static void assertBytes(String expected, Message message) {
        byte[] encoded = MessageCodec.encode(message).array();
        byte[] bytes = HexFormat.of().parseHex(expected.replace(" ", ""));
        assertArrayEquals(bytes, encoded, HexFormat.of().formatHex(encoded));
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
