package dev.gramme.runtime.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.transport.HostAndPort;
import dev.gramme.transport.LinkProbes.Result;
import dev.gramme.transport.LinkProbes.Result.Outcome;
import dev.gramme.transport.PeerStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the rule on every node of a cluster. The answers to a node's probes take a second, so rounds overlap. */
class LargeMessageBlockTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private static final class Cluster {
        final List<LargeMessageBlock> nodes = new ArrayList<>();
        final Map<Integer, Map<NodeId, Result>> rounds = new HashMap<>();
        final Set<Integer> dead = new HashSet<>();
        final Random random;
        /** Whether the connections that one node opens to another lose large messages. */
        BiPredicate<Integer, Integer> loses = (from, to) -> false;

        boolean hasTraffic = true;
        int probes;
        long nowNanos;

        Cluster(int size, long seed) {
            random = new Random(seed);
            IntStream.range(0, size).forEach(n -> nodes.add(new LargeMessageBlock()));
        }

        static NodeId id(int node) {
            return new NodeId("n" + node);
        }

        static int number(NodeId id) {
            return Integer.parseInt(id.name().substring(1));
        }

        List<Integer> running() {
            return IntStream.range(0, nodes.size())
                    .filter(node -> !dead.contains(node))
                    .boxed()
                    .toList();
        }

        List<Integer> unready() {
            return running().stream()
                    .filter(node -> nodes.get(node).problem().isPresent())
                    .toList();
        }

        Cluster run(int seconds) {
            for (int second = 0; second < seconds; second++) {
                nowNanos += SECOND;
                List<Integer> order = new ArrayList<>(running());
                Collections.shuffle(order, random);
                order.forEach(this::step);
            }
            return this;
        }

        private void step(int node) {
            LargeMessageBlock block = nodes.get(node);
            if (rounds.remove(node) instanceof Map<NodeId, Result> results) {
                block.probed(results, nowNanos);
            }
            Map<NodeId, PeerStatus> links = new HashMap<>();
            IntStream.range(0, nodes.size()).filter(peer -> peer != node).forEach(peer -> {
                boolean isStalled = hasTraffic && loses.test(node, peer) && random.nextInt(4) == 0;
                long roundTripNanos = isStalled ? 3 * SECOND : 1;
                HostAndPort address = new HostAndPort("127.0.0.1", 1);
                links.put(
                        id(peer),
                        new PeerStatus(address, !dead.contains(peer), 0, "", roundTripNanos, 1, 0, 0, "", false));
            });
            if (block.sample(links, peer -> !dead.contains(number(peer)), nowNanos)) {
                List<NodeId> peers = new ArrayList<>(links.keySet());
                Collections.shuffle(peers, random);
                Map<NodeId, Result> results = new HashMap<>();
                block.choose(peers).forEach(peer -> results.put(peer, probe(node, number(peer))));
                rounds.put(node, results);
            }
        }

        private Result probe(int from, int to) {
            probes++;
            if (dead.contains(to)) {
                return new Result(Outcome.NO_CONNECTION, "refused", 0, false);
            }
            if (nodes.get(from).hasLost(id(to))) {
                nodes.get(to).lossReported(id(from), nowNanos);
            }
            Outcome outcome = loses.test(from, to) ? Outcome.LARGE_REQUEST_LOST : Outcome.PASSED;
            return new Result(outcome, "", 1, nodes.get(to).servesWithout(id(from), 2));
        }
    }

    private static Cluster withBadNode(int size) {
        Cluster cluster = new Cluster(size, 1);
        cluster.loses = (from, to) -> from == 0 || to == 0;
        return cluster.run(30);
    }

    @Test
    void a_healthy_cluster_does_not_probe_even_if_members_die() {
        Cluster cluster = new Cluster(5, 1).run(30);
        cluster.dead.addAll(List.of(0, 1, 2));

        assertThat(cluster.run(30).probes).isZero();
        assertThat(cluster.unready()).isEmpty();
    }

    @Test
    void only_the_node_behind_the_bad_link_is_unready() {
        assertThat(withBadNode(3).unready()).containsExactly(0);
        assertThat(withBadNode(40).unready()).containsExactly(0);
    }

    @Test
    void it_is_also_unready_if_only_the_connections_of_its_peers_lose_messages() {
        Cluster cluster = new Cluster(3, 1);
        cluster.loses = (from, to) -> to == 0;

        assertThat(cluster.run(30).unready()).containsExactly(0);
    }

    @Test
    void it_stays_unready_without_traffic_and_is_ready_once_the_link_is_repaired() {
        Cluster cluster = withBadNode(3);
        cluster.hasTraffic = false;
        assertThat(cluster.run(120).unready()).containsExactly(0);

        cluster.loses = (from, to) -> false;
        assertThat(cluster.run(20).unready()).isEmpty();
        int probes = cluster.run(30).probes;
        assertThat(cluster.run(30).probes).isEqualTo(probes);
    }

    @Test
    void it_is_ready_again_when_the_others_no_longer_serve() {
        Cluster cluster = withBadNode(3);
        cluster.dead.add(1);

        assertThat(cluster.run(5).unready()).isEmpty();
    }

    @Test
    void one_bad_link_makes_neither_end_unready_even_if_the_other_peers_die() {
        Cluster cluster = new Cluster(5, 1);
        cluster.loses = (from, to) -> from + to == 1;
        assertThat(cluster.run(30).unready()).isEmpty();

        cluster.dead.addAll(List.of(3, 4));
        assertThat(cluster.run(30).unready()).isEmpty();
    }

    @Test
    void several_bad_nodes_make_no_healthy_one_unready_even_if_another_dies() {
        for (int size : List.of(5, 7, 10, 12, 30)) {
            int bad = Math.min(4, (size - 1) / 2);
            Cluster cluster = new Cluster(size, size);
            cluster.loses = (from, to) -> from < bad || to < bad;
            for (int second = 0; second < 120; second++) {
                if (second == 60) {
                    cluster.dead.add(size - 1);
                }
                assertThat(cluster.run(1).unready()).as("of %d", size).allMatch(node -> node < bad);
            }
            assertThat(cluster.unready()).as("of %d", size).hasSize(bad);
        }
    }

    @Test
    void whichever_links_go_bad_some_node_is_always_ready() {
        for (int seed = 0; seed < 300; seed++) {
            Cluster cluster = new Cluster(3 + seed % 4, seed);
            for (int phase = 0; phase < 4; phase++) {
                long half = cluster.random.nextLong();
                long bad = phase == seed % 5 ? -1 : half | cluster.random.nextLong();
                cluster.loses = (from, to) -> (bad >> (8 * from + to) & 1) == 1;
                for (int second = 0; second < 15; second++) {
                    assertThat(cluster.run(1).unready()).as("seed %d", seed).isNotEqualTo(cluster.running());
                }
            }
        }
    }
}
