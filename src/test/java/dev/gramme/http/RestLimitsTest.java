package dev.gramme.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestLimitsTest {
    /** @param members how many the ring has */
    private record Ring(int members, int replicas) implements RingAdmin {
        @Override
        public List<SiteStatus> sites() {
            return List.of();
        }

        @Override
        public ClusterView view() {
            var all = IntStream.range(0, members)
                    .mapToObj(i -> new RingMember(new NodeId("n" + i), "", RingMember.DEFAULT_WEIGHT))
                    .toList();
            return Views.of(Claim.first(8, replicas, all), new TreeMap<>());
        }

        @Override
        public ClusterSnapshot cluster() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Uni<ClusterCommandOutcome> administer(ClusterCommand command) {
            throw new UnsupportedOperationException();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 33554432", "1, 2, 12000000", "3, 1, 12000000", "3, 3, 12000000"})
    void a_value_that_other_nodes_must_get_fits_into_one_message(int replicas, int members, int largest) {
        Map<Setting<?>, String> given = Map.of(Settings.LIMITS_VALUE_BYTES, "32m");
        NodeConfig config = new NodeConfig(setting -> Given.of(given.get(setting), "a test"));
        assertEquals(largest, new RestLimits(config, new Ring(members, replicas)).valueBytes());
    }
}
