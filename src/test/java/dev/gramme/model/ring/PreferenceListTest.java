package dev.gramme.model.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.claim.Claim;
import dev.gramme.testing.generators.RandomCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PreferenceListTest {
    @Test
    void owners_that_are_up_come_first_and_each_missing_one_has_a_fallback() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Ring ring = ring(seed, random);
            Set<NodeId> up = new HashSet<>();
            ring.memberIds().stream().filter(n -> random.nextInt(3) > 0).forEach(up::add);
            for (int p = 0; p < ring.partitions(); p++) {
                PreferenceList list = PreferenceList.of(ring.owners(p), ring.walk(p), up::contains);
                List<NodeId> owners = ring.owners(p);
                List<NodeId> asked = new ArrayList<>();
                list.entries().forEach(e -> asked.add(e.node()));
                List<NodeId> upOwners = owners.stream().filter(up::contains).toList();
                assertEquals(upOwners, asked.subList(0, upOwners.size()));
                assertEquals(upOwners.size(), list.primaryCount());
                assertEquals(owners.stream().filter(o -> !up.contains(o)).toList(), list.missing(), "seed " + seed);
                asked.addAll(list.spare());
                assertEquals(
                        ring.walk(p).stream().filter(up::contains).sorted().toList(),
                        asked.stream().sorted().toList());
                assertEquals(Math.min(owners.size(), up.size()), list.entries().size());
                List<NodeId> stoodFor = list.entries().stream()
                        .filter(e -> !e.isPrimary())
                        .map(PreferenceList.Entry::hintFor)
                        .toList();
                assertEquals(list.missing().subList(0, stoodFor.size()), stoodFor);
            }
        }
    }

    @Test
    void a_walk_lists_every_member_once_and_the_owners_first() {
        for (long seed = 0; seed < 200; seed++) {
            Ring ring = ring(seed, new Random(seed));
            for (int p = 0; p < ring.partitions(); p++) {
                List<NodeId> walk = ring.walk(p);
                assertEquals(ring.owners(p), walk.subList(0, ring.owners(p).size()));
                assertEquals(ring.memberIds(), new HashSet<>(walk));
                assertEquals(ring.members().size(), walk.size());
            }
        }
    }

    @Test
    void a_view_caches_each_list_and_sends_only_reads_to_a_full_disk() {
        Ring ring = Claim.first(16, 3, new RandomCluster(1, 4, 1, false).members());
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ring.memberIds().forEach(n -> liveness.put(n, Liveness.UP));
        NodeId full = ring.owners(0).get(0);
        liveness.put(full, new Liveness(Liveness.State.UP, false));
        ClusterView view = Views.of(ring, liveness);
        assertSame(view.forReads(0), view.forReads(0));
        assertSame(view.forWrites(0), view.forWrites(0));
        assertTrue(view.forReads(0).missing().isEmpty());
        assertEquals(List.of(full), view.forWrites(0).missing());
    }

    @Test
    void partitions_with_the_same_owners_share_their_lists() {
        Ring ring = Claim.first(256, 3, new RandomCluster(1, 3, 1, false).members());
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ring.memberIds().forEach(n -> liveness.put(n, Liveness.UP));
        ClusterView view = Views.of(ring, liveness);
        Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int p = 0; p < ring.partitions(); p++) {
            objects.addAll(List.of(ring.owners(p), view.forReads(p), view.forWrites(p)));
        }
        assertEquals(2 * Set.copyOf(ring.owners()).size(), objects.size());
    }

    private static Ring ring(long seed, Random random) {
        RandomCluster clusters =
                new RandomCluster(seed, 1 + random.nextInt(10), 1 + random.nextInt(3), random.nextBoolean());
        return Claim.first(16, 1 + random.nextInt(4), clusters.members());
    }
}
