package dev.gramme.protocol.erasure;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.testing.Markers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of erasure over real data planes. A node's files are modelled as every marker that its disk has ever held,
 * until the step that erases them.
 */
final class ErasingCluster {
    static final long PURGE_AGE_MILLIS = 2_000;

    final MiniCluster planes;
    final Markers markers = new Markers(1);
    final Map<NodeId, ErasureRounds> rounds = new HashMap<>();
    final Map<NodeId, Set<String>> files = new HashMap<>();
    final Set<NodeId> down = new HashSet<>();
    final Set<NodeId> withQuarantine = new HashSet<>();
    final Map<NodeId, Long> upheavals = new HashMap<>();

    /** The nodes that can't erase their files. */
    final Map<NodeId, Hold.Cause> stalls = new HashMap<>();

    /** A deliberate bug: nodes report these steps as done without doing them. */
    Set<ErasureStep> skipped = Set.of();

    /** A deliberate bug: nodes overlook the remains of this kind. */
    Hold.@Nullable Cause overlooked;

    /** The bucket properties of the nodes that are ahead of the others. */
    final Map<NodeId, Catalogue> catalogues = new HashMap<>();

    /** How far the time that the rounds see is ahead of that of the data planes. */
    long aheadMillis;

    private final ErasureSchedule schedule;

    ErasingCluster(long afterMillis) {
        this(afterMillis, PURGE_AGE_MILLIS);
    }

    ErasingCluster(long afterMillis, long purgeAgeMillis) {
        this.schedule = new ErasureSchedule(afterMillis, PURGE_AGE_MILLIS);
        this.planes = new MiniCluster(
                4,
                4,
                3,
                PlaneSettings.builder()
                        .purges(PurgeLimits.DEFAULT.withAge(purgeAgeMillis))
                        .build(),
                4);
        for (NodeId node : planes.ids) {
            rounds.put(node, new ErasureRounds(node, schedule, Watermark.first(true)));
            files.put(node, new TreeSet<>());
        }
    }

    NodeId node(int number) {
        return planes.ids.get(number - 1);
    }

    void restart(NodeId node, Watermark saved) {
        planes.start(node);
        planes.announceBuckets();
        rounds.put(node, new ErasureRounds(node, schedule, Watermark.decode(saved.encode())));
    }

    Watermark watermark(NodeId node) {
        return rounds.get(node).report().watermark();
    }

    /** The markers in the node's states and hints. */
    Set<String> held(NodeId node) {
        MemoryDisk disk = planes.disks.get(node);
        ByteWriter all = new ByteWriter(1_024);
        disk.owned.forEach((key, state) -> StateCodec.write(all.bytes(key.name()), state));
        disk.hints
                .values()
                .forEach(hints -> hints.forEach((key, hint) -> StateCodec.write(all.bytes(key.name()), hint.state())));
        return markers.findInPlain(all.toBytes().array());
    }

    void noteFiles() {
        planes.ids.forEach(node -> files.get(node).addAll(held(node)));
    }

    /** Lets one node work on its step, and poll the others. */
    void turn(NodeId node) {
        if (down.contains(node)) {
            return;
        }
        ErasureRounds own = rounds.get(node);
        ErasureTask task = own.task();
        StepProgress progress = planes.erase(
                node, task != null && task.step().isInDataLoops() && !skipped.contains(task.step()) ? task : null);
        own.stalledBy(stalls.get(node));
        if (task != null && !(task.step() == ErasureStep.FILES && stalls.containsKey(node))) {
            if (task.step() == ErasureStep.FILES
                    && own.report().round().progress().left() > 0) {
                files.put(node, held(node));
            }
            List<Hold> noticed = progress.remains().stream()
                    .filter(hold -> hold.cause() != overlooked)
                    .toList();
            own.progressed(new StepProgress(progress.left(), noticed));
        }
        own.polled(answers(), situation(node));
    }

    private SortedMap<NodeId, ErasureReport> answers() {
        SortedMap<NodeId, ErasureReport> answers = new TreeMap<>();
        planes.ids.stream()
                .filter(node -> !down.contains(node))
                .forEach(node -> answers.put(node, rounds.get(node).report()));
        return answers;
    }

    private ErasureRounds.Situation situation(NodeId node) {
        Now now = planes.now(node);
        return new ErasureRounds.Situation(
                planes.view(node),
                catalogues.getOrDefault(node, planes.catalogue()),
                new Now(now.nanos(), now.wallMillis() + aheadMillis, now.latestMillis() + aheadMillis, now.trust()),
                true,
                upheavals.getOrDefault(node, 0L),
                withQuarantine.contains(node));
    }

    ClusterErasure status(NodeId node) {
        return ClusterErasure.of(node, rounds.get(node).report(), answers(), planes.view(node));
    }

    void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            planes.sleep(100);
            noteFiles();
            planes.ids.forEach(this::turn);
        }
    }

    void runUntil(BooleanSupplier condition) {
        for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
            pass(100);
        }
        assertTrue(condition.getAsBoolean(), () -> rounds.get(node(1)).report().toString());
    }

    /** Returns when the round was requested. */
    long request() {
        long millis = planes.wallMillis() + aheadMillis;
        rounds.get(node(1)).request(millis);
        return millis;
    }

    void erase() {
        long requested = request();
        runUntil(() -> planes.ids.stream().allMatch(node -> watermark(node).roundMillis() >= requested));
    }
}
