package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.coordinator.QuorumRules;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes that store a put when rome and oslo each have four members and three owners. */
class PutsInSitesTest {
    private static final List<NodeId> OWNERS = nodes("r1", "o1", "r2", "o2", "r3", "o3");
    private static final NodeId SELF = OWNERS.getFirst();

    private static List<NodeId> nodes(String... names) {
        return Stream.of(names).map(NodeId::new).toList();
    }

    /** Returns the hints of a put, each as holder and owner. */
    private static List<String> hints(int w, Quorum quorum, String... down) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        for (NodeId id : nodes("r1", "r2", "r3", "r4", "o1", "o2", "o3", "o4")) {
            members.put(id, new RingMember(id, id.name().substring(0, 1), 100));
            liveness.put(id, nodes(down).contains(id) ? Liveness.DOWN : Liveness.UP);
        }
        Topology topology = Topologies.settled(new Ring(1, 6, members, List.of(OWNERS)));
        ClusterView view = new ClusterView(
                topology,
                liveness,
                new TreeSet<>(),
                ClusterVersion.V1_0,
                new TreeMap<>(),
                true,
                Sites.of(topology, SELF, "", 120));
        WritePlan plan = new WritePlan(0, any -> w, quorum, SecondReplica.NONE, SELF, view, new PeerLatency(16));
        return plan.tooFewNodes() != null
                ? List.of("refused")
                : plan.attempts().stream()
                        .filter(attempt -> attempt.isHint)
                        .map(attempt -> attempt.node + " for " + attempt.owner)
                        .toList();
    }

    @Test
    void a_missing_owner_gets_a_fallback_from_its_own_site() {
        assertThat(hints(2, Quorum.SLOPPY, "o2", "r3")).containsExactlyInAnyOrder("o4 for o2", "r4 for r3");
    }

    @ParameterizedTest
    @CsvSource({"r1 o1 r2 o2 r3 o3, 2", "r1 o1 p1, 1", "r1 o1 p1 r2 o2 r3 o3, 1"})
    void a_local_write_may_lie_on_the_majority_of_the_smallest_site_alone(String names, int copies) {
        List<NodeId> owners = nodes(names.split(" "));
        ClusterView view = viewOf(owners, 120);
        BucketProperties bucket = BucketProperties.defaults("b", owners.size());

        assertThat(bucket.withQuorum(BucketQuorum.LOCAL).leastReplicas(view)).isEqualTo(copies);
        assertThat(bucket.leastReplicas(view)).isEqualTo(bucket.w());
    }

    @ParameterizedTest
    @CsvSource({"MERGE, true, 120, 3", "MERGE, true, 0, 2", "MERGE, false, 120, 2", "STRONG, true, 120, 2"})
    void a_strict_listing_of_an_always_writable_table_meets_a_write_that_only_one_site_has(
            ConflictPolicy policy, boolean isTable, int roundTripMillis, int askedOwners) {
        ClusterView view = viewOf(nodes("r1", "o1", "p1"), roundTripMillis);
        BucketProperties plain = BucketProperties.builder("b").policy(policy).build();
        BucketProperties bucket = isTable ? plain.with(new TableDefinition("{}", false)) : plain;
        RequestOptions strict = RequestOptions.DEFAULT.withQuorum(Quorum.STRICT);

        assertThat(QuorumRules.ofListing(strict, bucket, view, 0)).isEqualTo(askedOwners);
    }

    private static ClusterView viewOf(List<NodeId> owners, int roundTripMillis) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        owners.forEach(id -> members.put(id, new RingMember(id, id.name().substring(0, 1), 100)));
        Topology topology = Topologies.settled(new Ring(1, owners.size(), members, List.of(owners)));
        Sites sites = Sites.of(topology, SELF, "", roundTripMillis);
        return new ClusterView(
                topology, new TreeMap<>(), new TreeSet<>(), ClusterVersion.V1_0, new TreeMap<>(), true, sites);
    }

    @Test
    void a_cut_link_makes_no_further_replicas() {
        assertThat(hints(2, Quorum.SLOPPY, "o1", "o2", "o3", "o4"))
                .containsExactly("r1 for o1", "r1 for o2", "r1 for o3");
    }

    @Test
    void another_site_stands_in_if_w_needs_it() {
        assertThat(hints(4, Quorum.SLOPPY, "o1", "o2", "o3", "o4")).contains("r4 for o1");
    }

    @Test
    void a_local_put_counts_neither_far_owners_nor_fallbacks() {
        assertThat(hints(2, Quorum.LOCAL, "r2")).containsExactly("r1 for r2");
        assertThat(hints(2, Quorum.LOCAL, "r2", "r3")).containsExactly("refused");
    }
}
