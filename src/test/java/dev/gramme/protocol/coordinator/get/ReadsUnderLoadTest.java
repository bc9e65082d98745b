package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads have been slow lately, and more gets meet silent owners than the budget for hedges covers. */
class ReadsUnderLoadTest {
    private static final Key KEY = Key.of("b", "k");
    private static final int GETS = 60;
    private static final int TIMEOUT_MILLIS = 700;

    private final MiniCluster cluster = new MiniCluster(6, 5);
    private final List<NodeId> owners = cluster.owners(KEY);
    private final NodeId asked = owners.getFirst();

    @BeforeEach
    void answerOneGetSlowly() {
        cluster.put(asked, KEY, CausalContext.EMPTY, "v");
        List<MiniCluster.Flight> late = new ArrayList<>();
        cluster.lost = flight -> flight.to().equals(asked) && late.add(flight);
        sendGet(/* strict= */ true);
        cluster.pass(300);
        cluster.lost = flight -> false;
        late.forEach(flight -> cluster.deliver(flight.from(), flight.to(), flight.message()));
    }

    @Test
    void gets_reach_a_fallback_behind_several_silent_owners() {
        cluster.lost = flight -> flight.to().equals(asked) && owners.contains(flight.from());

        assertAllGetsSucceed(/* strict= */ false);
    }

    @Test
    void strict_gets_reach_the_only_owner_that_answers() {
        cluster.lost = flight -> flight.to().equals(asked) && !flight.from().equals(owners.getLast());

        assertAllGetsSucceed(/* strict= */ true);
    }

    private void assertAllGetsSucceed(boolean strict) {
        List<Long> gets = Stream.generate(() -> sendGet(strict)).limit(GETS).toList();
        cluster.sleep(TIMEOUT_MILLIS);

        assertThat(gets).map(cluster.gets::get).hasOnlyElementsOfType(GetOutcome.Read.class);
    }

    private long sendGet(boolean strict) {
        return cluster.send(asked, new GetCommand(KEY, MiniCluster.options(2, 2, strict, TIMEOUT_MILLIS)));
    }
}
