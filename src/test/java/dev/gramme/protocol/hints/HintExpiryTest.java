package dev.gramme.protocol.hints;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.LatencySignal;
import dev.gramme.storage.Fixture;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hints for an owner that stays down expire when they are too many or too old. */
@Timeout(1_200)
@Tag("slow")
class HintExpiryTest {
    private static final int AGE_MILLIS = 20_000;
    private static final int UNTIL_EXCHANGED_MILLIS = 60_000;
    private static final Key KEY = Key.of("b", "k");

    private static MiniCluster four(HintLimits bounds) {
        return new MiniCluster(4, 4, 3, PlaneSettings.builder().hints(bounds).build());
    }

    @Test
    void hints_for_an_owner_that_is_down_too_long_expire_and_it_gets_the_writes_by_exchanges() {
        MiniCluster four = four(new HintLimits(1 << 20, AGE_MILLIS));
        List<NodeId> owners = four.owners(KEY);
        NodeId absent = owners.get(2);
        four.down(absent);
        four.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        four.pass(AGE_MILLIS / 2);
        assertTrue(four.hints() > 0);
        four.pass(AGE_MILLIS);
        assertEquals(0, four.hints());
        assertTrue(four.metrics.getOrDefault(MetricEvent.HINT_RETIRED, 0L) > 0);
        four.heal();
        four.pass(UNTIL_EXCHANGED_MILLIS);
        assertEquals(List.of("v"), texts(four.held(absent, KEY)));
    }

    @Test
    void hints_beyond_the_size_limit_expire_at_once() {
        MiniCluster four = four(new HintLimits(64, 1_000_000));
        List<NodeId> owners = four.owners(KEY);
        four.down(owners.get(2));
        four.put(owners.get(0), KEY, CausalContext.EMPTY, "v".repeat(100));
        four.pass(1_000);
        assertEquals(0, four.hints());
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void hints_level_off_near_the_limit_while_clients_leave_no_time_for_background_work(int writes) {
        int limit = 32 << 10;
        MiniCluster four = four(new HintLimits(limit, 1_000_000));
        four.control = node -> new NoBackgroundWork();
        four.ids.forEach(four::start);
        NodeId absent = four.ids.getLast();
        four.down(absent);

        for (int i = 1; i <= writes; i++) {
            four.send(four.ids.get(i % 3), four.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v".repeat(1_000)));
            if (i % 20 == 0) {
                four.pass(4 * DataPlane.TICK_MILLIS);
            }
        }

        for (NodeId node : four.ids) {
            Hints hints = four.disks.get(node).hints();
            long bytes =
                    hints.counts().keySet().stream().mapToLong(hints::bytes).sum();
            assertTrue(bytes < 3 * limit, node + " has " + bytes + " bytes");
        }
        assertTrue(four.count(MetricEvent.HINT_RETIRED) > 0);
    }

    @Test
    void hints_that_cannot_expire_do_not_hurry_the_delivery_to_other_nodes() {
        MiniCluster four = four(new HintLimits(64, 1_000_000));
        four.control = node -> new NoBackgroundWork();
        four.ids.forEach(four::start);
        List<NodeId> owners = four.owners(KEY);
        owners.subList(1, 3).forEach(four::down);
        MemoryDisk fallback = four.disks.get(four.nonOwner(KEY));
        VersionSet state = Fixture.state(1, "v".repeat(100));
        owners.forEach(owner -> fallback.apply(new Mutation.SetHint(four.ring.partitionOf(KEY), KEY, owner, state)));

        four.pass(5_000);

        assertTrue(four.count(MetricEvent.HINT_BOUND_MET) > 0);
        assertEquals(0, four.count(MetricEvent.HINT_DELIVERED));
    }

    private static final class NoBackgroundWork implements BackgroundAdmission, BackgroundBudget {
        @Override
        public void observe(LatencySignal what, long value, long nowNanos) {}

        @Override
        public BackgroundBudget of(BackgroundWork work) {
            return this;
        }

        @Override
        public boolean isOpen(long nowNanos) {
            return false;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return 1;
        }

        @Override
        public void used(long bytes, long nowNanos) {}
    }

    @Test
    void large_hints_expire_a_few_at_a_time() {
        MiniCluster four = four(new HintLimits(1, AGE_MILLIS));
        four.down(four.owners(KEY).get(2));
        for (int i = 0; i < 40; i++) {
            four.send(four.ids.get(0), four.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v".repeat(100_000)));
        }
        while (four.count(MetricEvent.HINT_RETIRED) == 0) {
            four.pass(DataPlane.TICK_MILLIS);
        }
        assertTrue(
                four.count(MetricEvent.HINT_RETIRED) <= 3L * four.ids.size(),
                four.count(MetricEvent.HINT_RETIRED) + " are in memory at once");
        four.pass(5_000);
        assertEquals(0, four.hints());
    }

    @Test
    void a_hint_expires_only_when_the_other_owners_have_the_write() {
        MiniCluster four = four(new HintLimits(1 << 20, AGE_MILLIS));
        List<NodeId> owners = four.owners(KEY);
        NodeId fallback = four.nonOwner(KEY);
        four.down(owners.get(1));
        four.down(owners.get(2));
        // Only one owner and one fallback store the write.
        four.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        four.pass(2 * AGE_MILLIS);
        assertTrue(four.disks.get(fallback).hints().counts().size() > 0, "another owner is down, too");
        four.heal();
        four.down(owners.get(2));
        four.pass(3 * AGE_MILLIS);
        assertEquals(List.of("v"), texts(four.held(owners.get(1), KEY)));
        assertEquals(0, four.hints());
    }

    /** One event can do both: let older hints for the owner expire, and keep a new one for it. */
    @Test
    void a_hint_written_in_the_same_event_in_which_older_ones_expire_is_kept() {
        for (int offset = 0; offset <= 150; offset += DataPlane.TICK_MILLIS) {
            MiniCluster four = four(new HintLimits(1 << 20, 8_000));
            List<NodeId> owners = four.owners(KEY);
            NodeId fallback = four.nonOwner(KEY);
            four.down(owners.get(2));
            four.put(owners.get(0), KEY, CausalContext.EMPTY, "old");
            assertEquals(List.of("old"), texts(four.disks.get(fallback).hint(KEY, owners.get(2))));
            // The other owners are silent, so the fallback coordinates the write itself when both have timed out.
            four.lost = flight -> flight.from().equals(fallback) || flight.to().equals(fallback);
            four.pass(500 + offset);
            long request = four.send(
                    fallback, with(four.command(KEY, CausalContext.EMPTY, "new"), options(0, 1, false, 10_000)));
            while (four.puts.get(request) == null) {
                four.pass(DataPlane.TICK_MILLIS);
            }
            assertInstanceOf(PutOutcome.Written.class, four.puts.get(request));
            VersionSet kept = four.disks.get(fallback).hints().read(four.ring.partitionOf(KEY), KEY);
            assertTrue(texts(kept).contains("new"), "acknowledged and lost, at offset " + offset);
        }
    }

    @Test
    void no_hint_expires_while_a_second_owner_is_down() {
        MiniCluster cluster = new MiniCluster(
                5, 5, 3, PlaneSettings.builder().hints(new HintLimits(1, 1)).build());
        Key key = Key.of("b", "k");
        cluster.owners(key).subList(1, 3).forEach(cluster::down);
        cluster.send(cluster.owners(key).getFirst(), cluster.command(key, CausalContext.EMPTY, "v"));
        cluster.pass(1_000);

        assertTrue(cluster.count(MetricEvent.HINT_BOUND_MET) > 0);
        assertEquals(0, cluster.count(MetricEvent.HINT_RETIRED));
    }

    @Test
    void a_node_outside_both_rings_passes_its_hints_on_during_a_ring_change() {
        MiniCluster four = four(new HintLimits(1 << 20, 10 * AGE_MILLIS));
        List<NodeId> owners = four.owners(KEY);
        NodeId holder = four.nonOwner(KEY);
        four.down(owners.get(2));
        four.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        Ring without = Claim.change(
                four.ring, owners.stream().map(four.ring.members()::get).toList());
        Ring next = Claim.change(without, without.members().values());
        Proposal waiting = new Proposal(1, owners.get(0), without.version(), next, new TreeSet<>());

        four.setTopology(holder, Topologies.of(1, without, waiting, null, false, new BitSet()));
        four.pass(2 * HintExpiry.OUTSIDE_MILLIS);

        assertEquals(1, four.count(MetricEvent.HINT_RETIRED));
        assertEquals(0, four.hints(owners.get(2)));
    }

    @Test
    void an_excluded_member_keeps_its_hints_until_the_ring_change_has_ended() {
        MiniCluster four = four(new HintLimits(1 << 20, 10 * AGE_MILLIS));
        List<NodeId> owners = four.owners(KEY);
        NodeId holder = four.nonOwner(KEY);
        four.down(owners.get(2));
        four.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        Ring without = Claim.change(
                four.ring, owners.stream().map(four.ring.members()::get).toList());
        Proposal removal = new Proposal(1, owners.get(0), four.ring.version(), without, new TreeSet<>(List.of(holder)));

        four.setTopology(holder, Topologies.of(1, four.ring, removal, Phase.PREPARED, false, new BitSet()));
        four.pass(2 * HintExpiry.OUTSIDE_MILLIS);
        assertEquals(1, four.hints(owners.get(2)));
        assertEquals(0, four.count(MetricEvent.HINT_RETIRED));

        four.setTopology(holder, Topologies.of(2, without, null, null, false, new BitSet()));
        four.pass(HintExpiry.OUTSIDE_MILLIS);
        assertEquals(1, four.count(MetricEvent.HINT_RETIRED));
    }
}
