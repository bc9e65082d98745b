package dev.gramme.protocol.changes;

import static dev.gramme.protocol.changes.StreamNode.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.client.FaultyClient;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublisherTest {
    private final StreamNode history = new StreamNode(true);

    @Test
    void a_history_shows_each_change_once_whichever_request_fails() {
        FaultyClient.atEachRequest(() -> new StreamNode(true), node -> node.client, node -> {
            publish(node, node.write("a", "a1"), node.write("b", "b1"));
            publish(node, node.write("a", "a2"));
            node.restart();
            publish(node, node.write("a", "a3"));

            assertThat(node.readAll())
                    .containsExactlyInAnyOrder("a1", "b1", "a2", "a3")
                    .containsSubsequence("a1", "a2", "a3");
        });
    }

    @Test
    void a_stream_of_keys_shows_each_key_whichever_request_fails() {
        FaultyClient.atEachRequest(() -> new StreamNode(false), node -> node.client, node -> {
            publish(node, node.write("a", "a1"), node.write("b", "b1"));
            publish(node, node.write("c", "c1"));

            assertThat(node.readAll()).containsOnly("a1", "b1", "c1");
        });
    }

    @Test
    void a_lost_page_is_not_skipped_silently_whichever_request_fails() {
        FaultyClient.atEachRequest(() -> new StreamNode(true), node -> node.client, node -> {
            publish(node, node.write("a", "a1"));
            VersionSet head = node.keys.states.get(SHARD.head());
            publish(node, node.write("a", "a2"));
            node.keys.states.put(SHARD.head(), head);
            node.view = FiveNodes.without(FiveNodes.OTHERS.getLast()).view();
            publish(node, node.write("a", "a3"));

            assertThat(node.read(Position.first(SHARD))).isNotInstanceOf(ChangesOutcome.Found.class);
        });
    }

    @Test
    void a_publisher_that_a_rival_has_overtaken_does_not_repeat_its_changes() {
        publish(history, history.write("a", "a1"));
        ChangeStreams first = history.streams;
        history.restart();
        history.client.fails = command -> command.key().equals(SHARD.page(2)) && command instanceof PutCommand;
        assertThat(history.announce(history.write("a", "a2"))).isFalse();

        history.client.fails = command -> false;
        history.streams = first;
        assertThat(history.announce(history.write("a", "a3"))).isTrue();
        assertThat(history.readAll()).containsExactly("a1", "a2", "a3");
    }

    @Test
    void a_notice_is_confirmed_only_when_the_last_of_several_pages_has_its_changes() {
        List<String> values = Stream.of("1", "2", "3", "4")
                .map(digit -> digit.repeat(300_000))
                .toList();
        values.forEach(value -> history.write("a", value));
        history.client.fails = command -> command.key().equals(SHARD.page(2));
        assertThat(history.announce(Key.of("b", "a"))).isFalse();

        history.client.fails = command -> false;
        publish(history, Key.of("b", "a"));
        assertThat(history.readAll()).map(value -> value.charAt(0)).containsExactly('1', '2', '3', '4');
    }

    @Test
    void notices_are_confirmed_although_the_node_has_room_to_read_only_a_few_of_their_keys_at_once() {
        history.client.queued = command -> command instanceof PutCommand put && put.action() instanceof Action.Trim;

        assertThat(isConfirmedWithin(1, writeKeys(200))).isTrue();
        assertThat(history.keys.states.values()).noneMatch(UnsentChanges::areIn);
    }

    @Test
    void a_page_is_settled_although_the_node_has_room_to_trim_only_a_few_of_its_keys_at_once() {
        history.client.queued = command ->
                command instanceof PutCommand put && put.action() instanceof Action.Trim trim && trim.last() != null;

        assertThat(isConfirmedWithin(10, writeKeys(40))).isTrue();
        assertThat(history.readAll()).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void a_key_that_is_always_refused_fails_its_notices_and_holds_up_no_other_key() {
        List<Key> keys = writeKeys(3);
        history.client.overloads = command -> command.key().equals(keys.get(1));

        assertThat(isConfirmedWithin(1, keys)).isFalse();
        assertThat(history.readAll()).containsExactly("v0", "v2");
    }

    private List<Key> writeKeys(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> history.write("k" + i, "v" + i))
                .toList();
    }

    /** Sends the same notices again after each failure, as an owner does. */
    private boolean isConfirmedWithin(int attempts, List<Key> keys) {
        return IntStream.range(0, attempts).anyMatch(i -> history.announce(keys, 60_000));
    }

    @Test
    void a_publisher_leaves_the_changes_of_the_next_stream_alone() {
        history.keys.after(1, now -> {
            history.keys.buckets =
                    Catalogue.EMPTY.with(BucketProperties.defaults("b", 3).withStream(history.stream.begunAt(6)));
            history.write("a", "a2");
        });

        assertThat(history.announce(history.write("a", "a1"))).isFalse();
        assertThat(history.announce(Key.of("b", "a"))).isFalse();
        assertThat(history.keys.states.values()).anyMatch(UnsentChanges::areIn);
    }

    @Test
    void a_shard_counts_as_closed_only_with_its_last_page_whichever_request_fails() {
        FaultyClient.atEachRequest(() -> new StreamNode(true), node -> node.client, node -> {
            Publisher publisher = new Publisher(
                    SHARD,
                    true,
                    new StreamClient(node, node.client, "closer"),
                    new PageReservation(new ByteBudget(1 << 30)));
            List<Boolean> answers = new ArrayList<>();
            for (int i = 0; i < 2 && !answers.contains(true); i++) {
                publisher.close(answers::add);
                node.keys.pass(200);
            }
            publish(node, node.write("a", "too late"));

            assertThat(answers).endsWith(true);
            assertThat(node.readAll()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_ended_stream_is_closed_only_after_the_owners_have_delivered_their_notices(boolean isComplete) {
        history.keys.buckets = Catalogue.EMPTY.with(
                BucketProperties.defaults("b", 3).at(9).with(new EndedStream(history.stream, 9, "")));
        history.read(Position.first(SHARD));
        long round = ((ShardMessage.Flush) history.sent.getLast()).id();
        history.view
                .topology()
                .members()
                .forEach(member ->
                        history.streams.received(member, new ShardMessage.Flushed(round, SHARD, 0, 1, isComplete)));
        history.keys.pass(61_000);

        assertThat(history.read(Position.first(SHARD)).isEnd()).isEqualTo(isComplete);
    }

    @Test
    void the_search_for_the_oldest_page_skips_none_whichever_request_fails() {
        FaultyClient.atEachRequest(() -> new StreamNode(true), node -> node.client, node -> {
            List.of("a1", "a2", "a3").forEach(value -> publish(node, node.write("a", value)));
            node.keys.states.remove(SHARD.page(1));
            List<ChangesOutcome> answers = new ArrayList<>();
            node.streams.start(SHARD, Reservation.UNCOUNTED, answers::add);
            node.keys.pass(100);

            assertThat(answers)
                    .singleElement()
                    .matches(answer -> answer instanceof ChangesOutcome.Failed
                            || ((ChangesOutcome.Found) answer).next().page() == 2);
        });
    }

    private static void publish(StreamNode node, Key... changed) {
        if (!node.announce(changed)) {
            assertThat(node.announce(changed)).isTrue();
        }
        assertThat(node.keys.states.values()).noneMatch(UnsentChanges::areIn);
    }
}
