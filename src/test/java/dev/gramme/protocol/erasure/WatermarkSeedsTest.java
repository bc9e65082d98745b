package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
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

    private static final class Run {
        private static final List<String> BUCKETS = List.of("lww", "merge", "strong");

        private final ErasingCluster cluster = new ErasingCluster(0);
        private final MiniCluster planes = cluster.planes;
        private final Random random;
        private final Map<Key, String> live = new TreeMap<>();
        private final Map<String, Long> removedMillis = new TreeMap<>();
        private final List<String> falseClaims = new ArrayList<>();
        private int writes;

        Run(long seed, Set<ErasureStep> skipped) {
            this.random = new Random(seed);
            cluster.skipped = skipped;
            planes.bucket("lww", ConflictPolicy.LAST_WRITE_WINS);
            planes.bucket("merge", ConflictPolicy.MERGE);
            planes.bucket("strong", ConflictPolicy.STRONG);
        }

        List<String> falseClaims() {
            for (int i = 0; i < 1_600 && falseClaims.isEmpty(); i++) {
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
            live.forEach((key, label) -> assertThat(planes.owners(key))
                    .allMatch(owner -> cluster.held(owner).contains(label), label));
            assertThat(planes.ids)
                    .allMatch(node -> planes.reports(node, DataEffect.VersionAltered.class)
                            .isEmpty());
        }

        private void step() {
            NodeId node = cluster.node(1 + random.nextInt(4));
            int dice = random.nextInt(400);
            if (dice < 40) {
                write(node);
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

        /** Replaces a key's marker, or removes it. Each key is written by one client, which waits for its answer. */
        private void write(NodeId at) {
            if (cluster.down.contains(at)) {
                return;
            }
            String bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
            Key key = Key.of(bucket, "key " + random.nextInt(4));
            String label = key + ", write " + ++writes;
            boolean isRemoval = random.nextInt(3) == 0;
            Bytes idempotencyKey = Bytes.utf8("write " + writes);
            String change = isRemoval
                    ? "{\"remove\":[\"/a\"],\"set\":{\"/b\":1}}"
                    : "{\"set\":{\"/a\":\"" + cluster.markers.of(label) + "\"}}";
            Content whole =
                    isRemoval ? Content.delete() : Content.value(Bytes.utf8(cluster.markers.of(label)), "text/plain");
            Action action = bucket.equals("merge")
                    ? Change.patch(Bytes.utf8(change)).asPatch(idempotencyKey)
                    : new Action.Put(whole.withIdempotencyKey(idempotencyKey));
            PutCommand command =
                    new PutCommand(key, CausalContext.EMPTY, 0, action, MiniCluster.options(2, 2, true, 1_000));
            if (bucket.equals("strong")) {
                command = command.withMode(Preconditions.NONE);
            } else if (planes.get(at, key, command.options()) instanceof GetOutcome.Read read) {
                command = command.withSeen(read.versions().context());
            } else {
                return;
            }
            long request = planes.send(at, command);
            for (int i = 0; i < 300 && !planes.puts.containsKey(request); i++) {
                planes.sleep(5);
            }
            PutOutcome outcome = planes.puts.get(request);
            String replaced = outcome instanceof PutOutcome.Failed ? null : live.remove(key);
            if (outcome instanceof PutOutcome.Written) {
                Optional.ofNullable(replaced).ifPresent(gone -> removedMillis.put(gone, planes.wallMillis()));
                if (!isRemoval) {
                    live.put(key, label);
                }
            }
        }

        private void check() {
            long claimed = planes.ids.stream()
                    .mapToLong(node -> cluster.watermark(node).millis())
                    .max()
                    .orElseThrow();
            cluster.files.forEach((node, labels) -> labels.stream()
                    .filter(label -> removedMillis.getOrDefault(label, Long.MAX_VALUE) < claimed)
                    .forEach(label -> falseClaims.add(node + " has " + label)));
        }
    }
}
