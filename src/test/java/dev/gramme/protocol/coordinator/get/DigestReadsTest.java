package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is no owner reads a large value, so one owner sends its state, and the others only their digests. */
class DigestReadsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final String OLD = "old".repeat(2_000);
    private static final String NEW = "new".repeat(2_000);

    private final MiniCluster five = new MiniCluster(5, 3);
    private final List<NodeId> owners = five.owners(KEY);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_write_that_only_one_owner_has_is_returned(int holder) {
        writeOnlyTo(owners.get(holder));

        assertThat(readFromAll()).containsExactly(NEW);
        assertThat(five.count(MetricEvent.GET_DIGEST_DIFFERED)).isPositive();
    }

    @Test
    void the_read_repairs_the_owners_that_have_missed_a_write() {
        writeOnlyTo(owners.getLast());

        readFromAll();

        assertThat(owners)
                .allSatisfy(owner ->
                        assertThat(MiniCluster.texts(five.held(owner, KEY))).containsExactly(NEW));
    }

    private void writeOnlyTo(NodeId holder) {
        five.lost = flight -> flight.message() instanceof RepairRequest;
        five.put(holder, KEY, CausalContext.EMPTY, OLD);
        VersionSet old = five.held(holder, KEY);
        five.put(holder, KEY, old.context(), NEW);
        for (NodeId owner : owners) {
            if (!owner.equals(holder)) {
                five.disks.get(owner).owned.put(KEY, old);
                five.start(owner);
            }
        }
        five.pass(5_000);
    }

    private List<String> readFromAll() {
        GetOutcome outcome = five.get(five.nonOwner(KEY), KEY, MiniCluster.options(3, 0, true, 1_000));
        return MiniCluster.texts(((GetOutcome.Read) outcome).visible());
    }
}
