package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Writes and removes markers in all kinds of bucket during rounds of erasure, while nodes crash, miss writes, and keep
 * or lose hints. No node may ever claim a watermark behind which any node has a marker, and no live one is lost.
 */
class WatermarkSeedsTest {
    private static final int SEEDS = Integer.getInteger("erasure.seeds", 4);
    private static final int FIRST = Integer.getInteger("erasure.first", 1);

    @Test
    void no_watermark_claims_more_than_is_true() {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            assertThat(new Run(seed, Set.of()).falseClaims()).as("seed " + seed).isEmpty();
        }
    }

    @Test
    void rounds_that_skip_the_search_for_remains_are_noticed() {
        assertThat(new Run(1, Set.of(ErasureStep.FORGET)).falseClaims()).isNotEmpty();
    }

    @Test
    void rounds_that_overlook_removed_fields_are_noticed() {
        assertTrue(IntStream.rangeClosed(1, 4).anyMatch(seed -> {
            Run run = new Run(seed, Set.of());
            run.cluster.overlooked = Hold.Cause.REMOVED_FIELDS;
            return !run.falseClaims().isEmpty();
        }));
    }

    private static final class Run {
        private final ErasingCluster cluster = new ErasingCluster(0);
        private final MiniCluster planes = cluster.planes;
        private final Random random;
        private final MarkerClient client;
        private final List<String> falseClaims = new ArrayList<>();

        Run(long seed, Set<ErasureStep> skipped) {
            this.random = new Random(seed);
            cluster.skipped = skipped;
            this.client = new MarkerClient(planes, cluster.markers, random, planes::sleep, List.of());
        }

        List<String> falseClaims() {
            for (int i = 0;
                    i < (cluster.watermark(cluster.node(1)).millis() > 0 ? 1_600 : 16_000) && falseClaims.isEmpty();
                    i++) {
                step();
                cluster.noteFiles();
                check();
            }
            if (falseClaims.isEmpty()) {
                assertThat(cluster.watermark(cluster.node(1)).millis())
                        .as("rounds finish despite the faults")
                        .isPositive();
                eraseAll();
            }
            return falseClaims;
        }

        private void eraseAll() {
            heal();
            long end = planes.wallMillis();
            cluster.pass(25_000);
            cluster.erase();
            check();
            assertThat(cluster.watermark(cluster.node(1)).millis()).isGreaterThan(end);
            client.live.forEach((key, label) -> assertThat(planes.owners(key))
                    .allMatch(owner -> cluster.held(owner).contains(label), label));
            assertThat(planes.ids)
                    .allMatch(node -> planes.reports(node, DataEffect.VersionAltered.class)
                            .isEmpty());
        }

        private void step() {
            NodeId node = cluster.node(1 + random.nextInt(4));
            int dice = random.nextInt(400);
            if (dice < 40) {
                if (!cluster.down.contains(node)) {
                    client.write(node);
                }
            } else if (dice < 42 && cluster.down.isEmpty()) {
                cluster.down.add(node);
                planes.down(node);
            } else if (dice < 50) {
                heal();
            } else if (dice == 50) {
                planes.disks.get(node).hints.clear();
                cluster.restart(node, cluster.watermark(node));
            } else if (dice == 51) {
                cluster.upheavals.merge(node, 1L, Long::sum);
            } else if (dice < 60 && cluster.rounds.get(cluster.node(1)).task() == null) {
                cluster.request();
            } else {
                planes.sleep(30);
                cluster.turn(node);
            }
        }

        private void heal() {
            cluster.down.clear();
            planes.heal();
        }

        private void check() {
            long claimed = planes.ids.stream()
                    .mapToLong(node -> cluster.watermark(node).millis())
                    .max()
                    .orElseThrow();
            cluster.files.forEach((node, labels) -> labels.stream()
                    .filter(label -> client.isRemovedBefore(label, claimed))
                    .forEach(label -> falseClaims.add(node + " has " + label)));
        }
    }
}
