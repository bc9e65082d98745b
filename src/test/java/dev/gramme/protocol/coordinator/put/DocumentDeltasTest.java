package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large document reaches its other owners as a delta, or else whole. */
class DocumentDeltasTest {
    private static final Key KEY = Key.of("shop", "ann");
    private static final String ONE_MORE = "{\"increment\":{\"/n\":1}}";

    private final MiniCluster four = new MiniCluster(4, 3);
    private final NodeId first = four.owners(KEY).getFirst();
    private final NodeId last = four.owners(KEY).getLast();
    private final List<Message.ReplicaPut> toLast = new ArrayList<>();
    private boolean isLastCutOff;
    private int changes;

    @BeforeEach
    void writeLargeDocument() {
        four.bucket("shop", ConflictPolicy.MERGE);
        create(KEY);
        four.lost = flight -> {
            if (flight.to().equals(last) && flight.message() instanceof Message.ReplicaPut put) {
                toLast.add(put);
            }
            return isLastCutOff && flight.to().equals(last);
        };
    }

    private PutCommand patch(Key key, String json) {
        Action action = Change.patch(Bytes.utf8(json)).asPatch(Bytes.utf8("change " + changes++));
        return new PutCommand(key, CausalContext.EMPTY, 0, action, RequestOptions.DEFAULT);
    }

    private void create(Key key) {
        four.send(first, patch(key, "{\"set\":{\"/text\":\"" + "x".repeat(20_000) + "\"}}"));
    }

    private void increment() {
        assertThat(four.puts.get(four.send(first, patch(KEY, ONE_MORE)))).isInstanceOf(PutOutcome.Written.class);
    }

    private void assertLastCaughtUpBy(String... messages) {
        assertThat(toLast)
                .extracting(put -> put.delta() == null ? "whole" : "delta")
                .containsExactly(messages);
        assertThat(four.held(last, KEY)).isEqualTo(four.held(first, KEY));
    }

    @Test
    void an_owner_rebuilds_the_state_from_a_short_message_that_may_arrive_twice() {
        four.doubled = true;
        increment();
        assertLastCaughtUpBy("delta");
        assertThat(MessageCodec.encode(toLast.getFirst()).size()).isLessThan(500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_owner_without_the_base_gets_this_state_and_the_next_one_whole(boolean isDoubled) {
        isLastCutOff = true;
        increment();
        isLastCutOff = false;
        toLast.clear();
        four.doubled = isDoubled;
        increment();
        assertLastCaughtUpBy("delta", "whole");
        increment();
        increment();
        assertLastCaughtUpBy("delta", "whole", "whole", "delta");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_forwarded_change_brings_what_it_has_read_only_if_the_first_owner_lacks_that(boolean isBehind) {
        four.refused = flight -> isBehind && flight.to().equals(first);
        four.send(last, patch(KEY, ONE_MORE));
        NodeId entry = four.nonOwner(KEY);
        GetOutcome.Read read =
                (GetOutcome.Read) four.gets.get(four.send(entry, new GetCommand(KEY, RequestOptions.DEFAULT)));
        List<Boolean> areSmall = new ArrayList<>();
        four.refused = flight -> {
            if (flight.message() instanceof Message.CoordinatePut put) {
                Bytes bytes = MessageCodec.encode(put);
                assertThat(MessageCodec.decode(bytes)).isEqualTo(put);
                areSmall.add(bytes.size() < 500);
            }
            return false;
        };

        four.send(entry, patch(KEY, "{\"set\":{\"/n\":7}}").withFound(read));

        assertThat(areSmall).isEqualTo(isBehind ? List.of(true, false) : List.of(true));
        assertThat(MiniCluster.texts(four.get(last, KEY).visible()))
                .singleElement()
                .asString()
                .startsWith("{\"n\":7,\"text\"");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_only_owner_within_reach_gets_the_whole_read_if_it_lacks_that(boolean isRetry) {
        four.refused = flight -> flight.to().equals(first);
        four.send(last, patch(KEY, ONE_MORE));
        NodeId entry = four.nonOwner(KEY);
        GetOutcome.Read read =
                (GetOutcome.Read) four.gets.get(four.send(entry, new GetCommand(KEY, RequestOptions.DEFAULT)));
        four.refused = flight -> !flight.to().equals(first) && !flight.to().equals(entry);
        PutCommand change = patch(KEY, "{\"increment\":{\"/m\":1}}").withOptions(RequestOptions.STRICT.withW(1));
        if (isRetry) {
            four.send(first, change);
        }

        assertThat(four.puts.get(four.send(entry, change.withFound(read)))).isInstanceOf(PutOutcome.Written.class);

        four.refused = flight -> false;
        assertThat(MiniCluster.texts(four.get(first, KEY).visible()))
                .singleElement()
                .asString()
                .startsWith("{\"m\":1,\"n\":1,\"text\"");
    }

    @Test
    void the_only_owner_that_has_what_the_client_of_a_put_has_read_gets_the_whole_read_at_once() {
        four.refused = flight -> true;
        four.send(first, patch(KEY, ONE_MORE).withOptions(RequestOptions.STRICT.withW(1)));
        CausalContext seen = four.held(first, KEY).context();
        four.refused = flight -> flight.to().equals(first);
        four.send(last, patch(KEY, ONE_MORE).withOptions(RequestOptions.STRICT));
        NodeId entry = four.nonOwner(KEY);
        GetOutcome.Read read =
                (GetOutcome.Read) four.gets.get(four.send(entry, new GetCommand(KEY, RequestOptions.STRICT)));
        four.refused = flight -> false;
        Action save = Change.put(Bytes.utf8("{\"n\":1}")).asPatch(Bytes.utf8("save"));

        long put = four.send(entry, new PutCommand(KEY, seen, 0, save, RequestOptions.DEFAULT).withFound(read));

        assertThat(four.puts.get(put)).isInstanceOf(PutOutcome.Written.class);
        assertThat(MiniCluster.texts(four.get(last, KEY).visible())).containsExactly("{\"n\":2}");
    }

    @Test
    void a_fallback_gets_the_whole_state() {
        isLastCutOff = true;
        increment();
        four.pass(1_000);
        isLastCutOff = false;
        four.silentlyDown(first);
        four.pass(5_000);
        assertThat(four.held(last, KEY)).isEqualTo(four.held(first, KEY));
    }

    @Test
    void a_batch_of_records_is_stored_together_although_one_base_is_missing() {
        List<Key> records = Stream.of("a", "b")
                .map(sort -> Key.of("shop", new FullName(KEY.name(), Bytes.utf8(sort)), 8))
                .toList();
        create(records.getFirst());
        isLastCutOff = true;
        create(records.getLast());
        four.lost = flight -> flight.from().equals(last);

        four.sendTogether(
                first, records.stream().map(key -> patch(key, ONE_MORE)).toList());

        records.forEach(key -> assertThat(four.held(last, key)).isEqualTo(four.held(first, key)));
    }
}
