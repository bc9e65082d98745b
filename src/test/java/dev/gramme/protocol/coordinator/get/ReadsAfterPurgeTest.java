package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key was deleted and its tombstone purged. One owner has missed both, and the node that is asked knows neither. */
class ReadsAfterPurgeTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);

    private final MiniCluster five = new MiniCluster(5, 3);
    private final List<MiniCluster.Flight> requests = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void the_deleted_value_is_not_returned_whichever_answer_comes_first(int staleAnswer) {
        five.send(five.owners(KEY).getFirst(), five.command(KEY, CausalContext.EMPTY, "deleted"));
        VersionSet deleted = five.held(five.owners(KEY).getFirst(), KEY);
        long get = begin(2);
        for (int i = 0; i < requests.size(); i++) {
            PurgeFence fence = i == staleAnswer ? PurgeFence.NONE : FENCE;
            answer(requests.get(i), i == staleAnswer ? deleted : VersionSet.EMPTY, fence, fence);
        }

        assertThat(five.gets.get(get))
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(MiniCluster.texts(read.visible())).isEmpty());
    }

    @Test
    void a_later_value_is_not_discarded_together_with_the_deleted_one() {
        long get = begin(3);

        answer(requests.get(0), value(1, "deleted"), PurgeFence.NONE, PurgeFence.NONE);
        answer(requests.get(1), value(2, "later"), FENCE, PurgeFence.NONE);
        for (int i = 2; i < requests.size(); i++) {
            answer(requests.get(i), VersionSet.EMPTY, FENCE, FENCE);
        }

        assertThat(MiniCluster.texts(((GetOutcome.Read) five.gets.get(get)).visible()))
                .containsExactly("later");
    }

    /** Owners that have carried out the purge refuse a write with that fence, such as the renewal of the value. */
    @Test
    void a_result_is_as_old_as_its_oldest_answer() {
        five.disks.get(five.nonOwner(KEY)).apply(new Mutation.PromiseFence(five.ring.partitionOf(KEY), FENCE));
        five.start(five.nonOwner(KEY));
        long get = begin(2);

        answer(requests.get(0), value(1, "deleted"), PurgeFence.NONE, PurgeFence.NONE);
        answer(requests.get(1), VersionSet.EMPTY, FENCE, PurgeFence.NONE);

        assertThat(((GetOutcome.Read) five.gets.get(get)).fence()).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void a_result_is_no_older_than_its_answers_if_the_asked_node_has_yet_to_hear_of_their_fence() {
        long get = begin(2);

        answer(requests.get(0), value(1, "kept"), FENCE, PurgeFence.NONE);
        answer(requests.get(1), value(1, "kept"), FENCE, PurgeFence.NONE);

        assertThat(((GetOutcome.Read) five.gets.get(get)).fence()).isEqualTo(FENCE);
    }

    private long begin(int r) {
        five.lost = flight -> flight.message() instanceof Message.ReplicaGet && requests.add(flight);
        return five.send(five.nonOwner(KEY), new GetCommand(KEY, RequestOptions.DEFAULT.withR(r)));
    }

    private static VersionSet value(int actor, String text) {
        return Register.alone(new Version(new Dot(actor, 1), 1, Content.value(Bytes.utf8(text), "")));
    }

    private void answer(MiniCluster.Flight request, VersionSet state, PurgeFence fence, PurgeFence purgedFence) {
        long id = ((Message.ReplicaGet) request.message()).id();
        five.deliver(
                request.to(),
                request.from(),
                new Message.ReplicaGetReply(id, ReplicaStatus.OK, false, false, state, fence, purgedFence));
    }
}
