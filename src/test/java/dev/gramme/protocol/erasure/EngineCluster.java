package dev.gramme.protocol.erasure;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Views;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Four data planes, each on a real storage engine, and their rounds of erasure. Nothing happens until it is called. */
final class EngineCluster implements AutoCloseable {
    static final int PARTITIONS = 4;
    static final long PURGE_AGE_MILLIS = 2_000;

    record Node(Path directory, NodeStorage storage, ErasureRounds rounds, FilePass files) {}

    final MiniCluster planes = new MiniCluster(4, 4, 3, settings().build(), PARTITIONS);
    final Map<NodeId, Node> nodes = new HashMap<>();
    final Set<NodeId> down = new HashSet<>();

    /** A deliberate bug: nodes report these steps as done without doing them. */
    private final Set<ErasureStep> skipped;

    EngineCluster(Path directory, Set<ErasureStep> skipped) {
        this.skipped = skipped;
        planes.log = (id, entry) -> Fixture.persistNow(nodes.get(id).storage, entry.toArray(Mutation[]::new));
        for (NodeId id : planes.ids) {
            var marks = open(id, directory.resolve(id.name())).incompletePartitions();
            IntStream.range(0, PARTITIONS).forEach(each -> marks.markComplete(each, marks.lossOf(each), 1));
            nodes.get(id).storage.checkpoint();
        }
    }

    private static PlaneSettings settings() {
        return PlaneSettings.builder().purges(PurgeLimits.DEFAULT.withAge(PURGE_AGE_MILLIS));
    }

    private NodeStorage open(NodeId id, Path directory) {
        NodeStorage storage =
                NodeStorage.open(Fixture.with(Fixture.settings(directory), "test", id.name(), PARTITIONS, 3));
        Fixture.mergeManually(storage);
        Watermark saved =
                storage.erasure().load() instanceof byte[] bytes ? Watermark.decode(bytes) : Watermark.first(false);
        ErasureRounds rounds = new ErasureRounds(id, new ErasureSchedule(0, 0), saved);
        nodes.put(id, new Node(directory, storage, rounds, new FilePass(storage.erasure(), PARTITIONS)));
        planes.planes.put(
                id,
                new DataPlane(
                        settings().self(id).build(),
                        0,
                        planes.view(id),
                        storage.store(),
                        storage.merkleTrees(),
                        storage.hints(),
                        storage.outboxStore(),
                        storage.dots(),
                        storage.incompletePartitions(),
                        new BackgroundController(BackgroundPace.UNLIMITED)));
        return storage;
    }

    /** Kills the node. Its directory stays as it is until {@link #start}. */
    Path kill(NodeId id) {
        endReads();
        nodes.get(id).storage.crash();
        return nodes.get(id).directory;
    }

    void start(NodeId id, Path directory) {
        open(id, directory);
        planes.announceBuckets();
    }

    void sleep(long millis) {
        for (long passed = 0; passed < millis; passed += DataPlane.TICK_MILLIS) {
            endReads();
            planes.sleep(DataPlane.TICK_MILLIS);
        }
    }

    private void endReads() {
        for (boolean wereAny = true; wereAny; ) {
            wereAny = planes.endReads();
        }
    }

    /** Lets one node work on its step, poll the others, and save its watermark. */
    void turn(NodeId id) throws IOException {
        if (down.contains(id)) {
            return;
        }
        Node node = nodes.get(id);
        ErasureTask task = node.rounds.task();
        boolean isSkipped = task != null && skipped.contains(task.step());
        StepProgress progress =
                planes.erase(id, task != null && task.step().isInDataLoops() && !isSkipped ? task : null);
        if (task != null && task.step() == ErasureStep.FILES && !isSkipped) {
            progress = new StepProgress(node.files.advance(task, planes.nanos()), List.of());
            Fixture.compactWhenBusy(node.storage);
        }
        node.rounds.progressed(progress);
        Watermark before = node.rounds.report().watermark();
        node.rounds.polled(answers(), situation(id));
        if (!node.rounds.report().watermark().equals(before)) {
            node.storage.erasure().save(node.rounds.report().watermark().encode());
        }
    }

    private SortedMap<NodeId, ErasureReport> answers() {
        SortedMap<NodeId, ErasureReport> answers = new TreeMap<>();
        planes.ids.stream()
                .filter(id -> !down.contains(id))
                .forEach(id -> answers.put(id, nodes.get(id).rounds.report()));
        return answers;
    }

    /** A node that has left the ring keeps running. */
    private ClusterView view(NodeId id) {
        ClusterView view = planes.view(id);
        SortedSet<NodeId> nonMembers = new TreeSet<>(planes.ids);
        nonMembers.removeAll(view.topology().members());
        return Views.of(view.topology(), view.liveness(), nonMembers, new TreeMap<>());
    }

    private ErasureRounds.Situation situation(NodeId id) {
        NodeStorage storage = nodes.get(id).storage;
        Ring ring = planes.view(id).topology().settled();
        boolean isIntact = IntStream.range(0, PARTITIONS)
                .noneMatch(each ->
                        ring.owns(id, each) && storage.incompletePartitions().isIncomplete(each));
        return new ErasureRounds.Situation(
                view(id),
                planes.catalogue(),
                planes.now(id),
                isIntact,
                storage.erasure().upheavals(),
                storage.erasure().hasQuarantine());
    }

    ClusterErasure status(NodeId id) {
        return ClusterErasure.of(id, nodes.get(id).rounds.report(), answers(), view(id));
    }

    @Override
    public void close() {
        nodes.values().forEach(node -> node.storage.crash());
    }
}
