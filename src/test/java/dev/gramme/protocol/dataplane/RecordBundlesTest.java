package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecordBundlesTest {
    private static final NodeId PEER = new NodeId("n2");

    private final RecordBundles bundles = new RecordBundles();

    private static Key record(String key, String sort) {
        return Key.of("b", new FullName(Bytes.utf8(key), Bytes.utf8(sort)), 1);
    }

    private static DataEffect.Persist write(WriteId writeId, Key... keys) {
        return new DataEffect.Persist(
                writeId,
                Stream.of(keys)
                        .<Mutation>map(key -> new Mutation.SetState(0, key, VersionSet.EMPTY))
                        .toList());
    }

    private static Message.ReplicaPut put(Key key, int valueBytes) {
        Version version = new Version(new Dot(1, 1), 1, Content.value(Bytes.of(new byte[valueBytes]), ""));
        return new Message.ReplicaPut(
                1, key, VersionSet.EMPTY.put(CausalContext.EMPTY, version), null, PurgeFence.NONE);
    }

    @Test
    void the_writes_of_one_keys_records_become_one_and_keep_their_order_among_others() {
        Key a1 = record("a", "1");
        Key a2 = record("a", "2");
        DataEffect.Persist purge =
                new DataEffect.Persist(new WriteId(3), List.of(new Mutation.Purge(0, PurgeFence.of(1), List.of())));
        assertEquals(
                List.of(
                        write(new WriteId(2), a1, a2),
                        purge,
                        write(new WriteId(4), a1),
                        write(new WriteId(5), record("b", "1"))),
                bundles.bundle(
                        List.of(
                                write(new WriteId(1), a1),
                                write(new WriteId(2), a2),
                                purge,
                                write(new WriteId(4), a1),
                                write(new WriteId(5), record("b", "1"))),
                        false));
        assertFalse(bundles.isJoined(new WriteId(4)));
        assertEquals(List.of(new WriteId(1), new WriteId(2)), bundles.ended(new WriteId(2)));
        assertFalse(bundles.isJoined(new WriteId(2)));
    }

    @Test
    void keys_without_a_sort_key_stay_apart() {
        List<DataEffect> effects =
                List.of(write(new WriteId(1), Key.of("b", "a")), write(new WriteId(2), Key.of("b", "c")));
        assertEquals(effects, bundles.bundle(effects, false));
    }

    @Test
    void the_documents_that_forwarded_puts_have_read_count_towards_the_frame() {
        VersionSet read =
                put(record("a", "1"), RecordBundles.MAX_MESSAGE_BYTES * 2 / 3).state();
        List<DataEffect> sends = Stream.of("1", "2")
                .map(sort -> new PutCommand(
                                record("a", sort), CausalContext.EMPTY, 0, Content.delete(), RequestOptions.DEFAULT)
                        .withMode(new WriteMode.AfterRead(read, PurgeFence.NONE)))
                .<DataEffect>map(
                        command -> new DataEffect.Send(PEER, new Message.CoordinatePut(1, command, PurgeFence.NONE, 0)))
                .toList();
        assertEquals(2, bundles.bundle(sends, false).size());
    }

    @Test
    void replies_for_different_loops_of_a_peer_stay_apart() {
        List<DataEffect> replies = IntStream.range(0, 2)
                .mapToObj(loop -> new RequestIds(loop, 1, 2, new Now(0, 0, 0, Now.Trust.CONFIRMED)))
                .map(ids -> new Message.CoordinatePutReply(ids.next(RequestOrigin.COORDINATOR), PutOutcome.BATCH_FULL))
                .<DataEffect>map(reply -> new DataEffect.Send(PEER, reply))
                .toList();
        assertEquals(replies, bundles.bundle(replies, true));
    }

    @Test
    void a_bundle_that_no_frame_holds_is_divided() {
        List<Message.KeyRequest> puts = IntStream.range(0, 3)
                .<Message.KeyRequest>mapToObj(i -> put(record("a", "r" + i), RecordBundles.MAX_MESSAGE_BYTES * 2 / 5))
                .toList();
        assertEquals(
                List.of(
                        new DataEffect.Send(PEER, new Message.Requests(puts.subList(0, 2))),
                        new DataEffect.Send(PEER, puts.get(2))),
                bundles.bundle(
                        puts.stream()
                                .<DataEffect>map(put -> new DataEffect.Send(PEER, put))
                                .toList(),
                        false));
    }
}
