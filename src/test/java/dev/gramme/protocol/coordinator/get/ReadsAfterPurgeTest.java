package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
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
        five.lost = flight -> flight.message() instanceof Message.ReplicaGet && requests.add(flight);

        long get = five.send(five.nonOwner(KEY), new GetCommand(KEY, RequestOptions.DEFAULT));
        for (int i = 0; i < requests.size(); i++) {
            answer(
                    requests.get(i),
                    i == staleAnswer ? deleted : VersionSet.EMPTY,
                    i == staleAnswer ? PurgeFence.NONE : FENCE);
        }

        assertThat(five.gets.get(get))
                .isInstanceOfSatisfying(
                        GetOutcome.Read.class,
                        read -> assertThat(MiniCluster.texts(read.visible())).isEmpty());
    }

    private void answer(MiniCluster.Flight request, VersionSet state, PurgeFence fence) {
        long id = ((Message.ReplicaGet) request.message()).id();
        five.deliver(
                request.to(),
                request.from(),
                new Message.ReplicaGetReply(id, ReplicaStatus.OK, false, false, state, fence, fence));
    }
}
