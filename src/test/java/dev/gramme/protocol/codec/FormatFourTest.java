package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 4, as far as they differ from format 3. Any change needs a later format. */
class FormatFourTest {
    private static final Key KEY = Key.of("b", "k");
    private static final long RING = 0x0102030405060708L;
    private static final String RING_BYTES = "0102030405060708";
    private static final String NOTHING = stateBytes();

    private static String stateBytes() {
        ByteWriter out = new ByteWriter(8);
        StateCodec.write(out, VersionSet.EMPTY);
        return HexFormat.of().formatHex(out.toBytes().array());
    }

    @Test
    void states_with_their_fences() {
        assertBytes(
                "04 03 07 0162 016b" + NOTHING + "00 ac02",
                new Message.ReplicaPut(7, KEY, VersionSet.EMPTY, null, PurgeFence.of(300)));
        assertBytes(
                "04 06 07 00 00 01" + NOTHING + "05 04",
                new Message.ReplicaGetReply(
                        7, ReplicaStatus.OK, false, true, VersionSet.EMPTY, PurgeFence.of(5), PurgeFence.of(4)));
        assertBytes(
                "04 0c 07 00 00 01 05 04",
                new Message.StatesPage(7, ReplicaStatus.OK, List.of(), true, PurgeFence.of(5), PurgeFence.of(4)));
        assertBytes(
                "04 13 07 03" + RING_BYTES + "00 01 00 00000000000000ff 09",
                new RepairRequest.TreeNodes(7, 3, RING, 0, List.of(0), 255, PurgeFence.of(9)));
        assertBytes(
                "04 14 07 00 01 00 09",
                new TreeReply.TreeHashes(7, ReplicaStatus.OK, true, List.of(), PurgeFence.of(9)));
    }

    @Test
    void refusals_of_outdated_messages() {
        assertBytes("04 18 07 03 05 04", new Message.Outdated(7, 3, PurgeFence.of(5), PurgeFence.of(4)));
    }

    @Test
    void the_steps_of_a_purge_round() {
        KeyDigest named = new KeyDigest(KEY, 255);
        String key = "0162 016b 00000000000000ff";
        assertBytes("04 19 07 03" + RING_BYTES + "01" + key, new PurgeRequest.Ask(7, 3, RING, List.of(named)));
        assertBytes(
                "04 1a 07 00 05 04 0000000000000063 02 00 02",
                new PurgeReply.Keys(7, ReplicaStatus.OK, PurgeFence.of(5), PurgeFence.of(4), 99, List.of(0, 2)));
        assertBytes(
                "04 1a 07 07 00 00 0000000000000000 00",
                new PurgeReply.Keys(7, ReplicaStatus.NOT_COLLECTING, PurgeFence.NONE, PurgeFence.NONE, 0, List.of()));
        assertBytes(
                "04 1b 07 03" + RING_BYTES + "06 04 0000000000000063",
                new PurgeRequest.Raise(7, 3, RING, PurgeFence.of(6), PurgeFence.of(4), 99));
        assertBytes(
                "04 1c 07 03" + RING_BYTES + "06 01" + key,
                new PurgeRequest.Commit(7, 3, RING, PurgeFence.of(6), List.of(named)));
        assertBytes("04 1d 07 00 06 01", new PurgeReply.Done(7, ReplicaStatus.OK, PurgeFence.of(6), true));
    }

    @Test
    void answers_of_an_incomplete_owner_with_its_fences() {
        assertBytes(
                "04 06 07 05 00 00" + NOTHING + "05 04",
                new Message.ReplicaGetReply(
                        7,
                        ReplicaStatus.INCOMPLETE,
                        false,
                        false,
                        VersionSet.EMPTY,
                        PurgeFence.of(5),
                        PurgeFence.of(4)));
    }

    @Test
    void messages_from_before_any_purge_keep_the_older_format() {
        assertEquals(1, MessageCodec.formatOf(new Message.ReplicaPut(7, KEY, VersionSet.EMPTY, null, PurgeFence.NONE)));
        assertEquals(
                2, MessageCodec.formatOf(new RepairRequest.TreeNodes(7, 3, RING, 0, List.of(0), 255, PurgeFence.NONE)));
    }

    private static void assertBytes(String hex, Message message) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(message).array(), message.toString());
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
