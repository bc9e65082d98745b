package dev.gramme.sim.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.network.MissedNews;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills a plain bucket, empties it and makes it strong, while one member misses the deletes and the change. That member
 * then takes unordered writes. Steps follow each other by time, so that any fault can come between them.
 */
public final class EmptiedBucket {
    private static final int KEYS = 8;
    private static final long STEP_NANOS = 400 * Timeline.MILLI;
    private static final RequestOptions MAJORITY = RequestOptions.STRICT.withTimeoutMillis(1_000);

    private final SimCluster cluster;
    private final Randomness random;
    private final OnlyUnorderedWritesAreSaved checker;
    private final SimNode absent;
    private final Map<Key, PutOutcome.Written> values = new TreeMap<>();
    private boolean isStrong;
    private int writes;

    private EmptiedBucket(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork("emptied bucket");
        this.checker = new OnlyUnorderedWritesAreSaved(cluster);
        this.absent = random.pick(cluster.nodes());
    }

    /** Does nothing unless the scenario has {@link Feature#EMPTIED_BUCKET}. */
    public static Optional<OnlyUnorderedWritesAreSaved> begin(SimCluster cluster) {
        if (!cluster.scenario().has(Feature.EMPTIED_BUCKET)) {
            return Optional.empty();
        }
        EmptiedBucket bucket = new EmptiedBucket(cluster);
        bucket.schedule();
        return Optional.of(bucket.checker);
    }

    private void schedule() {
        long nanos = random.between(0, cluster.scenario().faultSeconds() * Timeline.SECOND / 2);
        for (Runnable step : List.<Runnable>of(
                this::fill,
                this::empty,
                this::makeStrong,
                this::writeStrays,
                this::writeAgreed,
                this::writeStrays,
                () -> absent.missedNews().end(Bucket.EMPTIED),
                this::writeAgreed)) {
            cluster.timeline().after(nanos, step);
            nanos += STEP_NANOS;
        }
    }

    private void fill() {
        keys().forEach(key -> send(another(), put(key, MAJORITY), written -> values.put(key, written)));
    }

    private void empty() {
        absent.missedNews().set(Bucket.EMPTIED, Set.of(MissedNews.Kind.PLAIN_WRITES, MissedNews.Kind.GOSSIP));
        long beganNanos = cluster.timeline().nowNanos();
        values.forEach((key, value) -> {
            Content delete = Content.delete().withIdempotencyKey(nextName());
            send(another(), new PutCommand(key, value.context(), value.time(), delete, MAJORITY), written -> {
                if (!isStrong) {
                    checker.deleted(key, value.dot(), beganNanos);
                }
            });
        });
    }

    private void makeStrong() {
        isStrong = true;
        if (another() instanceof NodeProcess process) {
            process.post(new ControlEvent.SetBucket(
                    1,
                    BucketProperties.builder(Bucket.EMPTIED)
                            .policy(ConflictPolicy.STRONG)
                            .build()));
        }
    }

    private void writeStrays() {
        long beganNanos = cluster.timeline().nowNanos();
        RequestOptions alone = RequestOptions.DEFAULT.withW(1).withTimeoutMillis(1_000);
        keys().filter(key -> random.chance(0.3))
                .forEach(key -> send(absent.process(), put(key, alone), written -> {
                    if (!absent.buckets().containsKey(Bucket.EMPTIED)) {
                        checker.writtenAlone(key, written.dot(), beganNanos);
                    }
                }));
    }

    private void writeAgreed() {
        if (another() instanceof NodeProcess process
                && cluster.node(process.node()).buckets().containsKey(Bucket.EMPTIED)) {
            keys().filter(key -> random.chance(0.7))
                    .forEach(key -> send(process, put(key, MAJORITY).withMode(Preconditions.NONE), written -> {}));
        }
    }

    private static Stream<Key> keys() {
        return IntStream.range(0, KEYS).mapToObj(number -> Key.of(Bucket.EMPTIED, "k" + number));
    }

    private Bytes nextName() {
        return Bytes.utf8("emptied " + ++writes);
    }

    private PutCommand put(Key key, RequestOptions options) {
        Bytes name = nextName();
        return new PutCommand(
                key, CausalContext.EMPTY, 0, Content.value(name, "text/plain").withIdempotencyKey(name), options);
    }

    private @Nullable NodeProcess another() {
        List<NodeProcess> others = cluster.serving().stream()
                .filter(process -> !process.node().equals(absent.id()))
                .toList();
        return others.isEmpty() ? null : random.pick(others);
    }

    private static void send(@Nullable NodeProcess process, PutCommand put, Consumer<PutOutcome.Written> ifWritten) {
        if (process != null) {
            process.put(put, outcome -> {
                if (outcome instanceof PutOutcome.Written written) {
                    ifWritten.accept(written);
                }
            });
        }
    }
}
