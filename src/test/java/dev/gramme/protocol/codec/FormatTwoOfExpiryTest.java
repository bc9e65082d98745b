package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Fixes the bytes of format 2 for values that expire. Running nodes and stored data depend on them. Values that never
 * expire keep format 1.
 */
class FormatTwoOfExpiryTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Dot DOT = new Dot(0x0102030405060708L, 300);
    private static final CausalContext SEEN = CausalContext.of(DOT);
    private static final Content CONTENT =
            new Content(false, Bytes.utf8("v"), "text/plain", new TreeMap<>(), Bytes.utf8("id"), 255);
    private static final VersionSet STATE = new VersionSet(SEEN, List.of(new Version(DOT, 5, CONTENT)));

    private static final String SEEN_BYTES = "01 0102030405060708 ac02";
    private static final String CONTENT_BYTES = "04 00000000000000ff 0176 0a746578742f706c61696e 00 026964";
    private static final String STATE_BYTES = SEEN_BYTES + "01 00 ac02 0000000000000005" + CONTENT_BYTES + "00";

    @Test
    void a_state_with_a_value_that_expires() {
        assertEquals(hex(STATE_BYTES), StateCodec.encode(STATE));
        assertEquals(STATE, StateCodec.decode(hex(STATE_BYTES)));
        assertBytes(
                "02 03 07 0162 016b" + STATE_BYTES + "00",
                new Message.ReplicaPut(7, KEY, STATE, null, PurgeFence.NONE));
        assertBytes(
                "02 06 07 00 00 01" + STATE_BYTES,
                new Message.ReplicaGetReply(7, ReplicaStatus.OK, false, true, STATE));
        assertBytes(
                "02 0c 07 00 01 0162 016b 00000000000000ff" + STATE_BYTES + "01",
                new Message.StatesPage(7, ReplicaStatus.OK, List.of(new Message.KeyState(KEY, 255, STATE)), true));
    }

    @Test
    void a_put_with_a_time_to_live() {
        RequestOptions options = new RequestOptions(0, 2, Quorum.STRICT, 5_000, 60, new NodeId("n1"));
        Content content = Content.value(Bytes.utf8("v"), "");
        String asked = "0162 016b" + SEEN_BYTES + "0000000000000009 00 0176 00 00 00 00 02 01 8827";
        assertBytes(
                "02 01 07" + asked + "3c 026e31",
                new Message.CoordinatePut(7, new PutCommand(KEY, SEEN, 9, content, options), PurgeFence.NONE, 0));
        assertBytes(
                "02 01 07" + asked + "ffffffff07 026e31",
                new Message.CoordinatePut(
                        7,
                        new PutCommand(KEY, SEEN, 9, content, options.withTtlSeconds(TimeToLive.UNLIMITED)),
                        PurgeFence.NONE,
                        0));
        Bytes tooLong = hex("02 01 07" + asked + "feffffff07 026e31");
        assertTrue(complaint(tooLong).contains("an invalid time to live of 2147483646 seconds"));
    }

    @Test
    void the_outcome_of_a_put_that_expires() {
        assertBytes(
                "02 02 07 00 0102030405060708 ac02 0000000000000005" + SEEN_BYTES + "026e31 02 01 03 00000000000000ff",
                new Message.CoordinatePutReply(
                        7, new PutOutcome.Written(DOT, 5, SEEN, new NodeId("n1"), 2, 1, 3, 255)));
    }

    @Test
    void a_bucket_whose_values_expire() {
        assertBytes(
                "02 08 01 0162 01 01 02 3c 0000000000000009",
                new Message.CataloguePage(List.of(BucketProperties.builder("b")
                        .policy(ConflictPolicy.LAST_WRITE_WINS)
                        .quorums(1, 2)
                        .ttlSeconds(60)
                        .time(9)
                        .build())));
    }

    @Test
    void a_message_in_another_format_than_its_own_is_malformed() {
        Bytes early = hex("01 03 07 0162 016b" + STATE_BYTES + "00");
        assertTrue(complaint(early).contains("in format 1, which needs format 2"));
        Bytes late = hex("02 04 07 00");
        assertTrue(complaint(late).contains("in format 2, which needs format 1"));
        Bytes never = hex("02 03 07 0162 016b" + STATE_BYTES.replace("00000000000000ff", "0000000000000000") + "00");
        assertTrue(complaint(never).contains("a value that expires at 0"));
    }

    private static String complaint(Bytes bytes) {
        return String.valueOf(assertThrows(MalformedException.class, () -> MessageCodec.decode(bytes))
                .getMessage());
    }

    private static void assertBytes(String expected, Message message) {
        assertEquals(hex(expected), MessageCodec.encode(message));
        assertEquals(message, MessageCodec.decode(hex(expected)));
    }

    private static Bytes hex(String text) {
        return Bytes.of(HexFormat.of().parseHex(text.replace(" ", "")));
    }
}
