package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.storage.Fixture;
import dev.gramme.testing.Markers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs rounds of erasure over real storage engines. Each seed has every fault once, in a random order, at a random node
 * and in a random step of a round. Whenever the watermark that a node shows changes, and after each restart, the files
 * of all nodes are searched for the markers behind it. The engines' own threads are not seeded.
 */
class WatermarkOnFilesSeedsTest {
    private static final int SEEDS = Integer.getInteger("erasure.seeds", 1);
    private static final int FIRST = Integer.getInteger("erasure.first", 1);

    private enum Fault {
        CRASH,
        OUTAGE_WITH_HINTS,
        LEAVE_AND_JOIN,
        EVICTION,
        RESTORED_DISK
    }

    @TempDir
    private Path directory;

    @Test
    void no_file_has_a_marker_from_behind_the_watermark() throws IOException {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try (Run run = new Run(seed, Set.of())) {
                run.survive(List.of(Fault.values()));
                assertThat(run.falseClaims).as("seed " + seed).isEmpty();
            }
        }
    }

    @Test
    void rounds_that_leave_the_files_alone_are_noticed() throws IOException {
        try (Run run = new Run(1, Set.of(ErasureStep.FILES))) {
            run.survive(List.of(Fault.OUTAGE_WITH_HINTS));
            assertThat(run.falseClaims).isNotEmpty();
        }
    }

    private final class Run implements AutoCloseable {
        private final long seed;
        private final Random random;
        private final Markers markers;
        private final Path root;
        private final EngineCluster cluster;
        private final MiniCluster planes;
        private final TransitionCluster ring;
        private final MarkerClient client;
        private final Set<String> falseClaims = new TreeSet<>();
        private final BucketProperties indexed = BucketProperties.builder("indexed")
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(2, 2)
                .indexes(Indexes.of(List.of(new Index("a", List.of("/a"), 1, true))))
                .time(1)
                .build();
        private long searchedMillis;
        private String doing = "";

        Run(long seed, Set<ErasureStep> skipped) {
            this.seed = seed;
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.markers = new Markers(seed);
            this.root = directory.resolve("seed-" + seed);
            this.cluster = new EngineCluster(root, skipped);
            this.planes = cluster.planes;
            this.ring = new TransitionCluster(planes);
            this.client = new MarkerClient(planes, markers, random, cluster::sleep, List.of("indexed"));
            planes.bucket(indexed);
        }

        void survive(List<Fault> faults) throws IOException {
            List<Fault> shuffled = new ArrayList<>(faults);
            Collections.shuffle(shuffled, random);
            for (Fault fault : shuffled) {
                NodeId node = planes.ids.get(random.nextInt(planes.ids.size()));
                doing = "seed " + seed + ", " + fault + " of " + node;
                write(12);
                inject(fault, node);
                write(2);
                erase();
            }
            eraseAll();
            Set<String> found = new TreeSet<>();
            for (EngineCluster.Node node : cluster.nodes.values()) {
                found.addAll(markers.findIn(node.directory()).keySet());
            }
            assertThat(found).as(doing).isNotEmpty().containsAll(client.live.values());
        }

        private void inject(Fault fault, NodeId node) throws IOException {
            List<NodeId> others =
                    planes.ids.stream().filter(id -> !id.equals(node)).toList();
            Path snapshot = root.resolve("snapshot");
            if (fault == Fault.RESTORED_DISK) {
                Path own = cluster.kill(node);
                Fixture.copy(own, snapshot);
                cluster.start(node, own);
                write(12);
                eraseAll();
            }
            runIntoRound();
            switch (fault) {
                case CRASH -> restart(node, cluster.kill(node));
                case OUTAGE_WITH_HINTS -> {
                    goDown(node);
                    while (others.stream()
                            .allMatch(id -> cluster.nodes
                                    .get(id)
                                    .storage()
                                    .hints()
                                    .counts()
                                    .isEmpty())) {
                        write(1);
                    }
                    write(8);
                    NodeId holder = others.get(random.nextInt(others.size()));
                    restart(holder, cluster.kill(holder));
                    heal();
                }
                case LEAVE_AND_JOIN -> {
                    ring.propose(others);
                    changeRing();
                    erase();
                    runIntoRound();
                    ring.propose(planes.ids);
                    changeRing();
                }
                case EVICTION -> {
                    goDown(node);
                    ring.proposeEviction(others, node);
                    changeRing();
                    write(6);
                    heal();
                    ring.propose(planes.ids);
                    changeRing();
                }
                case RESTORED_DISK -> {
                    cluster.kill(node);
                    restart(node, snapshot);
                }
            }
        }

        private void runIntoRound() throws IOException {
            ErasureStep step = ErasureStep.values()[random.nextInt(ErasureStep.values().length)];
            request();
            runUntil(() -> cluster.nodes.values().stream()
                    .anyMatch(node -> node.rounds().task() instanceof ErasureTask task && task.step() == step));
        }

        private void restart(NodeId node, Path data) throws IOException {
            cluster.start(node, data);
            searchedMillis = 0;
            pass(100);
        }

        private void goDown(NodeId node) {
            cluster.down.add(node);
            planes.down(node);
        }

        private void heal() {
            cluster.down.clear();
            planes.heal();
        }

        private void changeRing() throws IOException {
            ring.setPhaseOfAll(Phase.PREPARED, false);
            write(1);
            ring.setPhaseOfAll(Phase.PREPARED, true);
            write(3);
            pass(2_000);
            ring.setPhaseOfAll(Phase.READY, true);
            write(1);
            ring.settle();
        }

        private void write(int count) throws IOException {
            for (int i = 0; i < count; i++) {
                List<NodeId> serving = ring.settled.memberIds().stream()
                        .filter(id -> !cluster.down.contains(id))
                        .toList();
                client.write(serving.get(random.nextInt(serving.size())));
                pass(100);
            }
        }

        private long request() {
            cluster.nodes.values().forEach(node -> node.rounds().request(planes.wallMillis()));
            return planes.wallMillis();
        }

        private void erase() throws IOException {
            long requested = request();
            runUntil(() -> cluster.nodes.values().stream()
                    .allMatch(node -> node.rounds().report().watermark().roundMillis() >= requested));
        }

        /** Waits for the purges, and deletes quarantined files as an operator would. */
        private void eraseAll() throws IOException {
            long end = planes.wallMillis();
            for (int round = 0; round < 8 && claimedMillis() <= end; round++) {
                pass(4 * EngineCluster.PURGE_AGE_MILLIS);
                for (EngineCluster.Node node : cluster.nodes.values()) {
                    if (node.storage().erasure().hasQuarantine()) {
                        for (Path file : Fixture.files(node.directory().resolve("quarantine"), "")) {
                            Files.delete(file);
                        }
                    }
                }
                erase();
            }
            assertThat(claimedMillis()).as(this::state).isGreaterThan(end);
        }

        private void runUntil(BooleanSupplier condition) throws IOException {
            for (int i = 0; i < 2_000 && !condition.getAsBoolean(); i++) {
                pass(100);
            }
            assertThat(condition.getAsBoolean()).as(this::state).isTrue();
        }

        private String state() {
            return doing + ": " + cluster.status(planes.ids.getFirst());
        }

        private void pass(long millis) throws IOException {
            for (long passed = 0; passed < millis; passed += 100) {
                cluster.sleep(100);
                planes.grantIndexChecks();
                for (NodeId id : planes.ids) {
                    cluster.turn(id);
                }
                search();
            }
        }

        private long claimedMillis() {
            return planes.ids.stream()
                    .mapToLong(id -> cluster.status(id).watermark().millis())
                    .max()
                    .orElseThrow();
        }

        private void search() throws IOException {
            long claimed = claimedMillis();
            if (claimed == searchedMillis) {
                return;
            }
            searchedMillis = claimed;
            for (NodeId id : planes.ids) {
                markers.findIn(cluster.nodes.get(id).directory()).forEach((label, files) -> {
                    if (client.isRemovedBefore(label, claimed)) {
                        falseClaims.add(doing + ": " + id + " has " + label + " in " + files);
                    }
                });
            }
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
