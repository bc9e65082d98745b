package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnavailableStreamsTest {
    private static final Shard SHARD = StreamNode.SHARD;

    private final StreamNode node = new StreamNode(true);
    private final List<ChangesOutcome> answers = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"true, true, Found", "true, false, Found", "false, true, Gone", "false, false, Failed"})
    void an_unknown_stream_is_gone_only_if_a_majority_does_not_know_it_either(
            boolean isLearned, boolean isMajority, String outcome) {
        Catalogue learned = isLearned ? node.keys.buckets : Catalogue.EMPTY;
        node.keys.buckets = Catalogue.EMPTY;
        node.comparison = then -> {
            node.keys.buckets = learned;
            then.accept(isMajority);
        };

        assertThat(node.read(Position.first(SHARD)).getClass().getSimpleName()).isEqualTo(outcome);
    }

    @Test
    void a_position_outside_the_shards_or_its_page_is_gone() {
        node.announce(node.write("a", "a1"));
        long stamp =
                ((ChangesOutcome.Found) node.read(Position.first(SHARD))).next().stamp();

        assertThat(List.of(Position.first(new Shard("b", SHARD.stream(), 1)), new Position(SHARD, 1, 5, stamp)))
                .map(node::read)
                .hasOnlyElementsOfType(ChangesOutcome.Gone.class);
    }

    @Test
    void a_stopping_node_fails_waiting_and_new_readers() {
        node.streams.read(new ChangeStreams.Query(Position.first(SHARD), 1, 5_000, false), answers::add);
        node.keys.pass(100);
        node.streams.stopReaders();
        answers.add(node.read(Position.first(SHARD)));

        assertThat(answers).extracting("failure").containsExactly(Failure.UNAVAILABLE, Failure.UNAVAILABLE);
    }

    @Test
    void too_many_notices_are_refused_without_being_published() {
        assertThat(node.announce(
                        Collections.nCopies(65_537, node.write("a", "a1")).toArray(Key[]::new)))
                .isFalse();
        assertThat(node.readAll()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_head_of_a_shard_is_deleted_only_once_its_stream_is_forgotten(boolean isForgotten) {
        node.streams.begin();
        node.announce(node.write("a", "a1"));
        if (isForgotten) {
            node.keys.buckets = Catalogue.EMPTY;
        }
        node.keys.pass(21_000);

        assertThat(node.keys.states.get(SHARD.head()).values().isEmpty()).isEqualTo(isForgotten);
    }

    @Test
    void an_ended_stream_reports_no_end_while_owners_are_silent() {
        node.keys.buckets =
                Catalogue.EMPTY.with(BucketProperties.defaults("b", 3).at(9).with(new EndedStream(node.stream, 9, "")));
        node.streams.end(SHARD, answers::add);
        node.keys.pass(1_000);
        assertThat(answers).isEmpty();
        node.keys.pass(3_000);

        assertThat(answers)
                .singleElement()
                .matches(answer -> answer instanceof ChangesOutcome.Found && !answer.isEnd());
        assertThat(node.sent).anyMatch(ShardMessage.Flush.class::isInstance);
    }

    @Test
    void writers_are_paced_only_while_a_working_publisher_is_behind() {
        Backpressure backpressure = new Backpressure(SHARD, node);
        WaitingKeys waiting = new WaitingKeys();
        waiting.add(
                FiveNodes.OWNERS.getFirst(),
                new ShardMessage.Changed(1, SHARD, List.of(Key.of("b", "k"))),
                any -> {},
                () -> {},
                node.now().nanos());
        backpressure.pageEnded(5, true, 10, waiting);
        node.keys.pass(1_100);
        backpressure.pageEnded(5, false, 10, waiting);
        assertThat(node.sent).isEmpty();

        backpressure.pageEnded(5, true, 10, waiting);
        assertThat(node.sent).hasSize(5).containsOnly(new ShardMessage.Pace(SHARD, 5, 1_020));
        backpressure.pageEnded(0, true, 10, waiting);
        assertThat(node.sent).endsWith(new ShardMessage.Pace(SHARD, 0, 0));
    }
}
