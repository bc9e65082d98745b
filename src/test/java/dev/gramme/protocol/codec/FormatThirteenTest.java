package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.DotRange;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.message.Message;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Long ranges of dots and buckets of documents, in the bytes that other nodes and stored states rely on. */
class FormatThirteenTest {
    private static final CausalContext VECTOR = CausalContext.of(new Dot(5, 2));
    private static final CausalContext SEEN = VECTOR.withRanges(List.of(new DotRange(5, 9, 40)));

    private static Message.ReplicaPut put(CausalContext context) {
        return new Message.ReplicaPut(7, Key.of("b", "k"), new VersionSet(context, List.of()), null, PurgeFence.NONE);
    }

    @Test
    void a_state_with_a_long_range_of_dots() {
        String hex = "0d 03 07 0162 016b 01 0000000000000005 02 00 22 01 0000000000000005 09 1f 00 00 00 00";
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        byte[] encoded = MessageCodec.encode(put(SEEN)).array();
        assertArrayEquals(bytes, encoded, () -> HexFormat.of().formatHex(encoded));
        assertEquals(put(SEEN), MessageCodec.decode(Bytes.of(bytes)));
    }

    @Test
    void a_short_range_is_written_dot_by_dot_as_older_versions_do() {
        CausalContext listed = VECTOR.withRanges(List.of(new DotRange(5, 9, 11)));
        assertEquals(Formats.DOTS, MessageCodec.formatOf(put(listed)));
        assertEquals(put(listed), MessageCodec.decode(MessageCodec.encode(put(listed))));
    }

    @Test
    void members_that_know_no_ranges_get_the_last_dot_of_each() {
        Message older = FormatDowngrade.of(put(SEEN), Formats.LEAF_STATES);
        assertEquals(put(VECTOR.withDot(new Dot(5, 40))), older);
        assertTrue(MessageCodec.formatOf(older) < Formats.RANGES);
    }

    @Test
    void a_bucket_of_documents_that_merge() {
        Message.CataloguePage table = new Message.CataloguePage(List.of(BucketProperties.builder("b")
                .policy(ConflictPolicy.MERGE)
                .quorums(1, 2)
                .ttlSeconds(60)
                .time(9)
                .build()));
        byte[] bytes = HexFormat.of().parseHex("0d 08 01 0162 02 01 02 3c 00 0000000000000009".replace(" ", ""));
        assertArrayEquals(bytes, MessageCodec.encode(table).array());
        assertEquals(table, MessageCodec.decode(Bytes.of(bytes)));
        bytes[0] = 8;
        assertThrows(MalformedException.class, () -> MessageCodec.decode(Bytes.of(bytes)));
    }

    @Test
    void members_that_know_no_documents_get_neither_documents_nor_changes() {
        Content document = Content.value(Bytes.EMPTY, Content.DOCUMENT);
        VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(5, 1), 1, document, true));
        Message stored = new Message.ReplicaPut(7, Key.of("b", "k"), state, null, PurgeFence.NONE);
        PutCommand change = new PutCommand(
                Key.of("b", "k"), CausalContext.EMPTY, 0, Change.RENEWAL.asPatch(Bytes.EMPTY), RequestOptions.DEFAULT);
        for (Message message : List.of(stored, new Message.CoordinatePut(7, change, PurgeFence.NONE, 0))) {
            Message older = FormatDowngrade.of(message, Formats.LEAF_STATES);
            assertEquals(Formats.DOCUMENTS, MessageCodec.formatOf(older));
            assertEquals(message, MessageCodec.decode(MessageCodec.encode(message)));
        }
    }

    @Test
    void states_that_differ_in_a_range_have_different_digests() {
        CausalContext shorter = VECTOR.withRanges(List.of(new DotRange(5, 9, 39)));
        assertNotEquals(
                StateDigest.of(new VersionSet(SEEN, List.of())), StateDigest.of(new VersionSet(shorter, List.of())));
    }

    @Test
    void the_state_of_a_strong_key() {
        Version deleted = new Version(new Dot(5, 2), 9, Content.delete());
        VersionSet state = Register.promising(
                Register.proposed(new Ballot(3, 5, 1), deleted, Bytes.utf8("r"), null, Bytes.EMPTY),
                new Ballot(4, 6, 0));
        String hex = "01 0000000000000005 02 01 00 02 0000000000000009 01 00 00 00 00"
                + " 23 0000000000000003 0000000000000005 01 0000000000000004 0000000000000006 00 0172 00";
        Message stored = new Message.ReplicaPut(7, Key.of("b", "k"), state, null, PurgeFence.NONE);

        assertEquals(
                hex.replace(" ", ""),
                HexFormat.of().formatHex(StateCodec.encode(state).array()));
        assertEquals(stored, MessageCodec.decode(MessageCodec.encode(stored)));
        assertEquals(
                Formats.STRONG_BUCKETS,
                MessageCodec.formatOf(FormatDowngrade.of(stored, MessageCodec.RELEASED_FORMAT)));
        assertNotEquals(StateDigest.of(state), StateDigest.of(Register.promising(state, new Ballot(5, 6, 0))));
    }

    @Test
    void a_command_for_a_strong_key_and_its_outcome() {
        Preconditions preconditions =
                new Preconditions(true, new Preconditions.Tags(false, List.of(new Dot(5, 2))), Preconditions.Tags.ANY);
        PutCommand command = new PutCommand(Key.of("b", "k"), VECTOR, 0, Content.delete(), RequestOptions.DEFAULT);
        PutOutcome written =
                new PutOutcome.Written(new Dot(5, 2), 9, VECTOR, new NodeId("n1"), 2, 0, 1, 0, Content.delete());

        for (Message message : List.of(
                new Message.CoordinatePut(7, command.withMode(preconditions), PurgeFence.NONE, 0),
                new Message.CoordinatePutReply(7, written))) {
            assertEquals(Formats.STRONG_BUCKETS, MessageCodec.formatOf(message));
            assertEquals(message, MessageCodec.decode(MessageCodec.encode(message)));
        }
    }
}
