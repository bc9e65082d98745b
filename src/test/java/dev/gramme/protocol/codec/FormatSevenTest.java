package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ReplacedWrites;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixes the bytes of format 7, as far as they differ from format 6. Any change needs a later format. */
class FormatSevenTest {
    private static final Key KEY = Key.of("b", "k");
    private static final RequestOptions OPTIONS = RequestOptions.STRICT.withW(2).withTimeoutMillis(100);
    private static final Dot DOT = new Dot(5, 2);
    private static final Dot BEYOND = new Dot(5, 9);
    private static final CausalContext SEEN = CausalContext.of(DOT).withDot(BEYOND);

    private static final String VECTOR = "01 0000000000000005 02";
    private static final String DOTS = "01 0000000000000005 09";

    @Test
    void a_put_with_its_request_time_and_separate_dots() {
        assertBytes(
                "07 01 07 0162 016b" + VECTOR + "0000000000000009 01 00 00 00 00 00 02 01 64 00 00" + DOTS
                        + "0000000000000063 00 0000000000000000",
                new Message.CoordinatePut(
                        7,
                        new PutCommand(KEY, SEEN, 9, Content.delete(), OPTIONS).withRequestTime(99, 0),
                        PurgeFence.NONE,
                        0));
    }

    @Test
    void the_outcome_of_a_put_with_separate_dots() {
        assertBytes(
                "07 02 07 00 0000000000000005 09 0000000000000063" + VECTOR + "026e31 02 00 01 0000000000000000" + DOTS,
                new Message.CoordinatePutReply(
                        7, new PutOutcome.Written(BEYOND, 99, SEEN, new NodeId("n1"), 2, 0, 1, 0)));
        assertBytes(
                "07 02 07 01 07 0178",
                new Message.CoordinatePutReply(7, new PutOutcome.Failed(Failure.IDEMPOTENCY_KEY_REUSED, "x")));
    }

    @Test
    void a_state_with_digests_of_replaced_values() {
        ReplacedWrites replaced = ReplacedWrites.NONE.with(new ReplacedWrite(255, 3, DOT, 0x01020304));
        assertBytes(
                "07 03 07 0162 016b" + VECTOR + "00 21" + DOTS
                        + "01 00000000000000ff 0000000000000003 00 02 01020304 00 00 00",
                new Message.ReplicaPut(7, KEY, new VersionSet(SEEN, List.of(), replaced), null, PurgeFence.NONE));
    }

    private static void assertBytes(String hex, Message message) {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        byte[] encoded = MessageCodec.encode(message).array();
        assertArrayEquals(bytes, encoded, () -> HexFormat.of().formatHex(encoded));
        assertEquals(message, MessageCodec.decode(Bytes.of(bytes)));
    }
}
