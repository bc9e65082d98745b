package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.erasure.KeyRemains;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredEventsTest {
    private final StreamNode node = new StreamNode(/* isHistory= */ false);

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void a_page_of_keys_and_its_copy_are_as_old_as_their_oldest_notice(long sinceMillis) {
        announce("ann", 9);
        announce("bob", sinceMillis);
        node.keys.pass(200);

        List<Long> times = new ArrayList<>();
        for (Key key : List.of(StreamNode.SHARD.head(), StreamNode.SHARD.page(1))) {
            node.keys.get(
                    new GetCommand(key, RequestOptions.DEFAULT),
                    (read, now) -> times.add(
                            new StoredEvents(((GetOutcome.Read) read).visible().latestValue()).oldestMillis()));
        }
        node.keys.pass(200);

        assertThat(times).containsExactly(sinceMillis, sinceMillis);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_reader_continues_after_an_erasure_has_emptied_the_head_of_a_quiet_shard(
            boolean isHistory, boolean readsEmptyHead) {
        StreamNode quiet = new StreamNode(isHistory);
        quiet.announce(quiet.write("ann", "a1"));
        Position position = found(quiet, Position.first(StreamNode.SHARD)).next();
        quiet.keys.pass((int) StoredEvents.PAGE_MILLIS - 60_000);
        assertThat(erasureOfHead(quiet)).isNull();
        quiet.keys.pass(60_000);

        assertThat(quiet.keys.apply(erasureOfHead(quiet))).isInstanceOf(PutOutcome.Written.class);
        assertThat(Page.in(head(quiet).latestValue()).entries()).isEmpty();
        if (readsEmptyHead) {
            position = found(quiet, position).next();
        }
        assertThat(quiet.announce(quiet.write("bob", "b1"))).isTrue();

        assertThat(found(quiet, position).events())
                .map(ChangesOutcome.Event::key)
                .containsExactly(Key.of("b", "bob"));
    }

    @Test
    void an_erasure_does_not_replace_a_head_that_was_published_after_its_scan() {
        node.announce(node.write("ann", "a1"));
        Position position = found(node, Position.first(StreamNode.SHARD)).next();
        node.keys.pass((int) StoredEvents.PAGE_MILLIS);
        PutCommand erasure = erasureOfHead(node);
        node.announce(node.write("bob", "b1"));

        node.keys.apply(erasure);

        assertThat(found(node, position).events())
                .map(ChangesOutcome.Event::key)
                .containsExactly(Key.of("b", "bob"));
    }

    private static VersionSet head(StreamNode at) {
        return at.keys.states.get(StreamNode.SHARD.head());
    }

    private static @Nullable PutCommand erasureOfHead(StreamNode at) {
        return new KeyRemains(FiveNodes.without(), at.now().wallMillis(), RetryWindow.DAY_MILLIS)
                .command(StreamNode.SHARD.head(), head(at));
    }

    /** Reads through another process, which has cached no page. The publisher keeps the head that it remembers. */
    private static ChangesOutcome.Found found(StreamNode at, Position from) {
        ChangeStreams publishing = at.streams;
        at.restart();
        ChangesOutcome outcome = at.read(from);
        at.streams = publishing;
        assertThat(outcome).isInstanceOf(ChangesOutcome.Found.class);
        return (ChangesOutcome.Found) outcome;
    }

    private void announce(String name, long sinceMillis) {
        node.streams.received(
                FiveNodes.OWNERS.getFirst(),
                new ShardMessage.Changed(1, StreamNode.SHARD, List.of(Key.of("b", name)), sinceMillis));
    }
}
