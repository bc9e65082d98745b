package dev.gramme.model.ring.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.ring.RingMember;
import dev.gramme.testing.generators.RandomCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClaimTest {
    private static final int SEEDS = 50;
    private static final int CHANGES = 6;

    /**
     * The rings in the life of one cluster for each seed. They are computed once, because all tests check the same
     * ones.
     */
    private static final List<List<Ring>> HISTORIES =
            LongStream.range(0, SEEDS).mapToObj(ClaimTest::history).toList();

    /** 1 to 100 nodes (mostly few), 1 to 5 zones, weighted or not, Q of 16 to 1024, N of 1 to 5. */
    private static List<Ring> history(long seed) {
        Random random = new Random(seed);
        int nodes = 1 + (seed % 4 == 0 ? random.nextInt(100) : random.nextInt(12));
        RandomCluster clusters = new RandomCluster(seed, nodes, 1 + random.nextInt(5), random.nextBoolean());
        int replicas = random.nextInt(3) == 0 ? 1 + random.nextInt(5) : 3;
        List<Ring> rings = new ArrayList<>();
        rings.add(Claim.first(16 << random.nextInt(7), replicas, clusters.members()));
        for (int i = 0; i < CHANGES; i++) {
            clusters.change();
            rings.add(Claim.change(rings.get(i), clusters.members()));
        }
        return rings;
    }

    @Test
    void owners_are_different_nodes_spread_evenly_over_all_zones() {
        forEveryRing((seed, ring) -> {
            Map<String, Integer> sizes = new TreeMap<>();
            ring.members().values().forEach(m -> sizes.merge(m.zone(), 1, Integer::sum));
            int width = Math.min(ring.replicas(), ring.members().size());
            for (List<NodeId> owners : ring.owners()) {
                assertEquals(width, new HashSet<>(owners).size(), seed);
                assertEquals(width, owners.size(), seed);
                Map<String, Integer> used = new TreeMap<>();
                owners.forEach(o -> used.merge(zone(ring, o), 1, Integer::sum));
                assertEquals(Math.min(width, sizes.size()), used.size(), seed);
                int most = Collections.max(used.values());
                sizes.forEach((zone, size) ->
                        assertTrue(used.getOrDefault(zone, 0) >= Math.min(size, most - 1), seed + " " + used));
            }
        });
    }

    @Test
    void shares_of_equal_nodes_differ_by_one_place_at_most_if_zones_allow() {
        forEveryRing((seed, ring) -> {
            Map<String, List<Integer>> shares = new TreeMap<>();
            ring.members().values().stream()
                    .filter(m -> m.weight() == RingMember.DEFAULT_WEIGHT)
                    .forEach(m -> shares.computeIfAbsent(m.zone(), z -> new ArrayList<>())
                            .add(ring.ownedPartitions(m.id())));
            shares.values().forEach(s -> assertTrue(Collections.max(s) - Collections.min(s) <= 1, seed + " " + s));
        });
        for (int nodes : new int[] {1, 2, 3, 4, 5, 7, 12, 31, 100}) {
            for (int partitions : new int[] {16, 64, 256, 1024}) {
                Ring ring = Claim.first(partitions, 3, equal(nodes, 1));
                double ideal = (double) partitions * Math.min(3, nodes) / nodes;
                ring.members()
                        .keySet()
                        .forEach(n -> assertTrue(Math.abs(ring.ownedPartitions(n) - ideal) < 1, ring + " " + n));
            }
        }
    }

    @Test
    void shares_follow_weights_within_five_percent_or_a_place() {
        double worst = 0;
        for (long seed = 0; seed < 20; seed++) {
            RandomCluster clusters = new RandomCluster(seed, 9 + (int) seed, 1, true);
            Ring ring = Claim.first(1024, 3, clusters.members());
            int total = clusters.members().stream().mapToInt(RingMember::weight).sum();
            for (RingMember member : clusters.members()) {
                double ideal = 3.0 * 1024 * member.weight() / total;
                if (ideal <= 1024) {
                    worst = Math.max(worst, Math.abs(ring.ownedPartitions(member.id()) - ideal) / ideal);
                }
            }
        }
        assertTrue(worst <= 0.05, "worst share is off by " + worst);
    }

    @Test
    void a_very_heavy_node_owns_every_partition_once_and_the_others_share_the_rest() {
        List<RingMember> members = new ArrayList<>(equal(4, 1));
        members.add(new RingMember(new NodeId("giant"), "zone-0", RingMember.MAX_WEIGHT));
        Ring ring = Claim.first(256, 3, members);
        assertEquals(256, ring.ownedPartitions(new NodeId("giant")));
        equal(4, 1).forEach(m -> assertEquals(128, ring.ownedPartitions(m.id())));
    }

    /**
     * The bound is what the nodes gain. With one zone it is met. With several, a place can't always go directly to the
     * node that gains one, and the true minimum is higher: {@link dev.gramme.model.ring.LeastMovementTest} computes
     * that.
     */
    @Test
    void a_change_moves_the_fewest_places_that_its_shares_allow() {
        int moved = 0;
        int least = 0;
        int above = 0;
        double worst = 1;
        for (List<Ring> history : HISTORIES) {
            for (int i = 0; i < CHANGES; i++) {
                RingDiff diff = RingDiff.between(history.get(i), history.get(i + 1));
                int gained = diff.gained().size();
                int bound = diff.leastPossible();
                moved += gained;
                least += bound;
                above += gained > bound * 1.1 + 1 ? 1 : 0;
                worst = Math.max(worst, bound < 20 ? 1 : (double) gained / bound);
                if (zones(diff.from()) == 1 && zones(diff.to()) == 1) {
                    assertEquals(bound, gained, diff.from() + " to " + diff.to());
                }
            }
        }
        String figures = "moved " + moved + ", bound " + least + ", worst ratio " + worst + ", above 1.1: " + above;
        assertTrue(moved <= least * 1.02 && worst <= 1.4 && above * 40 <= SEEDS * CHANGES, figures);
    }

    private static long zones(Ring ring) {
        return ring.members().values().stream().map(RingMember::zone).distinct().count();
    }

    @Test
    void each_node_is_the_first_owner_for_its_share_to_within_one() {
        forEveryRing((seed, ring) -> {
            int width = ring.owners(0).size();
            Map<NodeId, Integer> first = new TreeMap<>();
            ring.owners().forEach(o -> first.merge(o.get(0), 1, Integer::sum));
            ring.memberIds().forEach(n -> {
                double ideal = (double) ring.ownedPartitions(n) / width;
                assertTrue(Math.abs(first.getOrDefault(n, 0) - ideal) < 1, seed + " " + n + " " + first);
            });
        });
    }

    @Test
    void many_nodes_take_over_the_load_of_a_dead_one() {
        for (int zones : new int[] {1, 3}) {
            Ring ring = Claim.first(256, 3, equal(12, zones));
            assertLoadOfTheDeadIsSpread(ring);
            assertLoadOfTheDeadIsSpread(Claim.change(ring, equal(14, zones)));
        }
    }

    /** The first node after the owners, which keeps the hints for the dead one. */
    private static void assertLoadOfTheDeadIsSpread(Ring ring) {
        for (NodeId dead : ring.memberIds()) {
            Map<NodeId, Integer> load = new TreeMap<>();
            IntStream.range(0, ring.partitions())
                    .filter(p -> ring.owns(dead, p))
                    .forEach(p -> load.merge(ring.walk(p).get(3), 1, Integer::sum));
            assertTrue(load.size() >= 7, dead + " is stood in for by " + load);
            int worst = Collections.max(load.values());
            assertTrue(worst * 10 <= ring.ownedPartitions(dead) * 3, dead + " is stood in for by " + load);
        }
    }

    @Test
    void the_order_of_the_members_does_not_matter() {
        for (long seed = 0; seed < 20; seed++) {
            List<RingMember> members = new ArrayList<>(new RandomCluster(seed, 9, 3, true).members());
            Ring ring = Claim.first(128, 3, members);
            Collections.shuffle(members, new Random(seed));
            assertEquals(ring, Claim.first(128, 3, members));
            assertEquals(ring.hash(), Claim.first(128, 3, members).hash());
            members.remove(0);
            Ring next = Claim.change(ring, members);
            Collections.reverse(members);
            assertEquals(next, Claim.change(ring, members));
            assertNotEquals(ring.hash(), next.hash());
        }
    }

    @Test
    void without_a_change_of_the_members_the_owners_stay_the_same() {
        for (List<Ring> history : HISTORIES) {
            Ring ring = history.get(CHANGES);
            Ring next = Claim.change(ring, ring.members().values());
            assertEquals(ring.owners(), next.owners());
            assertEquals(ring.version() + 1, next.version());
        }
    }

    @Test
    void impossible_arguments_are_refused() {
        assertThrows(IllegalArgumentException.class, () -> Claim.first(0, 3, equal(3, 1)));
        assertThrows(IllegalArgumentException.class, () -> Claim.first(256, 0, equal(3, 1)));
        assertThrows(IllegalArgumentException.class, () -> Claim.first(256, 3, List.of()));
        assertThrows(
                IllegalArgumentException.class,
                () -> Claim.first(
                        256, 3, List.of(equal(1, 1).get(0), equal(1, 1).get(0))));
    }

    private interface Check {
        void of(String seed, Ring ring);
    }

    private static void forEveryRing(Check check) {
        for (int seed = 0; seed < SEEDS; seed++) {
            for (Ring ring : HISTORIES.get(seed)) {
                check.of("seed " + seed + " " + ring, ring);
            }
        }
    }

    private static String zone(Ring ring, NodeId node) {
        RingMember member = ring.members().get(node);
        return member == null ? "" : member.zone();
    }

    private static List<RingMember> equal(int nodes, int zones) {
        List<RingMember> members = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            members.add(new RingMember(new NodeId("n" + i), "zone-" + i % zones, RingMember.DEFAULT_WEIGHT));
        }
        return members;
    }
}
