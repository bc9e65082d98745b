package dev.gramme.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
    private final SplittableRandom random = new SplittableRandom(20_261_121);
    private final RandomMessages messages = new RandomMessages(random);

    @Test
    void a_decoded_message_equals_the_original() {
        for (int i = 0; i < 20_000; i++) {
            Message message = messages.next(i % RandomMessages.TYPES);
            assertEquals(message, MessageCodec.decode(MessageCodec.encode(message)));
        }
    }

    @Test
    void encoding_into_a_writer_appends_the_same_bytes() {
        ByteWriter out = new ByteWriter(0);
        for (int i = 0; i < 200; i++) {
            Message message = messages.next();
            out.clear().u8(7);
            MessageCodec.encode(message, out);
            byte[] written = Arrays.copyOfRange(out.array(), 1, out.size());
            assertEquals(MessageCodec.encode(message), Bytes.of(written));
        }
    }

    @Test
    void a_message_cut_short_anywhere_is_malformed() {
        for (int i = 0; i < 400; i++) {
            byte[] whole =
                    MessageCodec.encode(messages.next(i % RandomMessages.TYPES)).array();
            for (int length = 0; length < whole.length; length++) {
                Bytes cut = Bytes.of(Arrays.copyOf(whole, length));
                assertThrows(MalformedException.class, () -> MessageCodec.decode(cut));
            }
        }
    }

    @Test
    void a_message_with_extra_bytes_is_malformed() {
        byte[] whole = MessageCodec.encode(messages.next()).array();
        Bytes longer = Bytes.of(Arrays.copyOf(whole, whole.length + 1));
        assertTrue(complaint(longer).contains("1 bytes too many"));
    }

    @Test
    void a_mutated_message_is_malformed_or_encodes_to_the_same_bytes() {
        // Generating a message costs far more than decoding it, so each one is mutated many times.
        List<Bytes> originals = IntStream.range(0, 3_000)
                .mapToObj(i -> MessageCodec.encode(messages.next(i % RandomMessages.TYPES)))
                .toList();
        for (int i = 0; i < 60_000; i++) {
            byte[] bytes = originals.get(i % originals.size()).array().clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            assertMalformedOrFaithful(Bytes.of(bytes));
        }
    }

    @Test
    void random_bytes_are_malformed_or_encode_to_the_same_bytes() {
        for (int i = 0; i < 60_000; i++) {
            byte[] bytes = new byte[2 + random.nextInt(60)];
            random.nextBytes(bytes);
            bytes[0] = MessageCodec.FORMAT;
            bytes[1] = (byte) (1 + random.nextInt(RandomMessages.TYPES + 1));
            assertMalformedOrFaithful(Bytes.of(bytes));
        }
    }

    @Test
    void a_hostile_length_is_refused_before_anything_is_allocated_for_it() {
        ByteWriter out = new ByteWriter(64).u8(MessageCodec.FORMAT).u8(8).count(Integer.MAX_VALUE);
        assertTrue(complaint(out.toBytes()).contains("2147483647 buckets cannot fit in the 0 bytes that are left"));
        ByteWriter key =
                new ByteWriter(64).u8(MessageCodec.FORMAT).u8(5).varint(1).varint(-1);
        assertTrue(complaint(key.toBytes()).contains("18446744073709551615 bytes of bucket cannot fit"));
    }

    @Test
    void a_message_of_a_newer_format_is_not_taken_for_damaged() {
        assertEquals(
                "a message of type 37 in format " + (MessageCodec.FORMAT + 1) + "; this version supports formats up to "
                        + MessageCodec.FORMAT,
                unsupported(Bytes.of(new byte[] {MessageCodec.FORMAT + 1, 37, 1})));
        assertTrue(complaint(Bytes.of(new byte[] {0, 1, 1})).contains("the earlier format 0"));
    }

    @Test
    void an_unknown_type_is_reported() {
        assertEquals("a message of unknown type 7 in format 20", unsupported(Bytes.of(new byte[] {20, 7})));
    }

    @Test
    void keys_in_another_order_and_leaves_that_no_tree_has_are_malformed() {
        assertThat(complaint(hex("14 1f 00 01 00 03 016100 01 016300 01 016200 01 00 00")))
                .contains("out of order");
        assertThat(complaint(hex("14 24 01 02 0000000000000003 02 00 80808008 00 00 00")))
                .contains("first leaf");
    }

    @Test
    void a_lack_of_memory_is_overload_to_other_nodes() {
        assertThat(MessageCodec.decode(MessageCodec.encode(new Message.CoordinatePutReply(1, PutOutcome.NO_MEMORY))))
                .isEqualTo(new Message.CoordinatePutReply(
                        1, new PutOutcome.Failed(Failure.OVERLOADED, PutOutcome.NO_MEMORY.detail())));
    }

    @Test
    void constants_keep_their_ordinals() {
        assertOrder(ReplicaStatus.values(), """
                OK OVERLOADED STORAGE_FULL STORAGE_BROKEN NOT_OWNER INCOMPLETE OUTDATED NOT_COLLECTING DAMAGED
                LACKS_BASE STILL_SCANNING BUILDING_TREE MAY_HAVE_KEYS BUCKET_IS_STRONG ONLY_COPIED""");
        assertOrder(CommandCodec.FAILURES, """
                UNAVAILABLE TIMEOUT OVERLOADED IMPOSSIBLE_QUORUM STORAGE_FULL STORAGE_BROKEN TOO_MANY_SIBLINGS
                IDEMPOTENCY_KEY_REUSED CHANGE_REFUSED CONDITION_FAILED LOCKED DATA_LOST LATE_ATTEMPT
                UNSENT_CHANGES_FULL HISTORY_BEHIND BATCH_FULL READ_AGAIN BUCKET_DROPPED""");
        assertOrder(ConflictPolicy.values(), "SIBLINGS LAST_WRITE_WINS MERGE STRONG");
        assertOrder(MemberDescriptor.ServingState.values(), "SERVING IDLE LEAVING_FOR_RESTART");
        assertOrder(Phase.values(), "PREPARED RECEIVED LOCKED READY");
        assertOrder(StagedChange.Kind.values(), "NONE JOIN LEAVE REPLACE REMOVE WEIGHT ZONE REPLICAS EVICT");
    }

    private static void assertOrder(Enum<?>[] constants, String names) {
        assertThat(constants).extracting(Enum::name).containsExactly(names.split("\\s"));
    }

    private static Bytes hex(String text) {
        return Bytes.of(HexFormat.of().parseHex(text.replace(" ", "")));
    }

    private static String unsupported(Bytes bytes) {
        return String.valueOf(assertThrows(UnsupportedMessageException.class, () -> MessageCodec.decode(bytes))
                .getMessage());
    }

    private static void assertMalformedOrFaithful(Bytes bytes) {
        Message message;
        try {
            message = MessageCodec.decode(bytes);
        } catch (MalformedException e) {
            return;
        }
        assertEquals(bytes, MessageCodec.encode(message));
    }

    private static String complaint(Bytes bytes) {
        return String.valueOf(assertThrows(MalformedException.class, () -> MessageCodec.decode(bytes))
                .getMessage());
    }

    @Test
    void a_put_keeps_the_digest_of_the_state_that_it_replaces() {
        Message put = new Message.ReplicaPut(1, Key.of("b", "k"), VersionSet.EMPTY, null, PurgeFence.NONE, 0, null, -5);

        assertEquals(put, MessageCodec.decode(MessageCodec.encode(put)));
    }
}
